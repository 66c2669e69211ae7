// Elements. Whatever comes from a run goes in as text: nothing here takes markup.

export type Child = Node | string | number | null | undefined | false;
type Attribute = string | number | boolean | undefined | ((e: Event) => void);

/** An element that the page has by design. */
export function byId<E extends HTMLElement = HTMLElement>(id: string): E {
  const e = document.getElementById(id);
  if (!e) throw new Error(`the page has no #${id}`);
  return e as E;
}

/**
 * A new element with attributes and children. An attribute whose value is a function listens to the
 * event of that name, as in { click: () => go() }; one that is false or undefined is left out.
 */
export function el<K extends keyof HTMLElementTagNameMap>(tag: K, attributes: Record<string, Attribute> = {}, ...children: (Child | Child[])[]): HTMLElementTagNameMap[K] {
  const e = document.createElement(tag);
  set(e, attributes);
  add(e, ...children);
  return e;
}

/** Like el, for the elements of a drawing. */
export function svg<K extends keyof SVGElementTagNameMap>(tag: K, attributes: Record<string, Attribute> = {}, ...children: (Child | Child[])[]): SVGElementTagNameMap[K] {
  const e = document.createElementNS('http://www.w3.org/2000/svg', tag);
  set(e, attributes);
  add(e, ...children);
  return e;
}

/** Appends children; strings and numbers become text nodes. */
export function add(to: Element, ...children: (Child | Child[])[]): void {
  for (const c of children.flat()) {
    if (c === null || c === undefined || c === false || c === '') continue;
    to.append(typeof c === 'number' ? String(c) : c);
  }
}

/** A text in which no line ends inside a name such as orders-0. */
export function unbroken(text: string): Child[] {
  return text.split(/(\S*\w-\w\S*)/).map((part, i) => i % 2 && part.length < 25 ? el('span', { class: 'whole' }, part) : part);
}

function set(e: Element, attributes: Record<string, Attribute>): void {
  for (const [name, value] of Object.entries(attributes)) {
    if (typeof value === 'function') e.addEventListener(name, value);
    else if (value !== false && value !== undefined) e.setAttribute(name, value === true ? '' : String(value));
  }
}
