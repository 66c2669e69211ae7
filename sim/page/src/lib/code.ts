// Excerpts of source. Those of one fact and file that overlap or touch become one listing.

import type { Code, Excerpt } from '../timeline/model.ts';
import { add, el } from './dom.ts';
import { plural, stop } from './text.ts';

/** Consecutive lines of a file. Each of its excerpts marks one. */
export interface Listing { first: number; lines: string[]; excerpts: Excerpt[] }

/** The listings are in the order of their first excerpts, because the first one is nearest to the cause. */
export function merge(excerpts: Excerpt[]): Listing[] {
  const all: Listing[] = [], last = new Map<string | undefined, Listing>();
  for (const x of [...excerpts].sort((a, b) => a.first - b.first)) {
    const { file, first, lines = [] } = x, to = last.get(file);
    if (to && lines.length && first <= to.first + to.lines.length) {
      lines.forEach((text, i) => to.lines[first - to.first + i] = text);
      to.excerpts.push(x);
      continue;
    }
    all.push({ first, lines: [...lines], excerpts: [x] });
    if (file && lines.length) last.set(file, all.at(-1)!);
  }
  const byRank = (a: Excerpt, b: Excerpt) => excerpts.indexOf(a) - excerpts.indexOf(b);
  for (const l of all) l.excerpts.sort(byRank);
  return all.sort((a, b) => byRank(a.excerpts[0], b.excerpts[0]));
}

/** The rest of a wrapped line is indented further than its beginning. */
function hanging(text: string): HTMLElement {
  const depth = Math.min(text.search(/\S|$/) + 2, 18);
  return el('span', { style: `padding-left: ${depth}ch; text-indent: -${depth}ch` }, text);
}

function listing({ first, lines, excerpts }: Listing): HTMLElement {
  const indent = Math.min(...lines.filter((text) => text.trim()).map((text) => text.search(/\S/)));
  const rows = lines.map((text, i) => el(excerpts.some((x) => x.line === first + i) ? 'mark' : 'span', { 'data-line': first + i }, hanging(text.slice(indent))));
  return el('figure', { 'data-main': excerpts[0].line }, el('figcaption', {}, [...new Set(excerpts.map((x) => x.title))].join('  ·  ')),
    rows.length ? el('pre', { class: 'lines', tabindex: 0 }, rows) : null);
}

/** A sentence shares its cell with its first listing, so no layout can put it above the code of another fact. */
function cellsOf({ text, excerpts }: Code): HTMLElement[] {
  const figures = merge(excerpts).map(listing);
  if (!text) return figures;
  return [el('div', {}, el('p', { class: 'fact' }, el('b', {}, 'In the code: '), stop(text)), figures.slice(0, 1)), ...figures.slice(1)];
}

/** Fills an element with facts about the code, and with their source. A button shows the listings after the first few. */
export function showCode(to: HTMLElement, facts: Code[], most = Infinity): void {
  to.replaceChildren();
  if (!facts.length) return;
  const cells = facts.map(cellsOf), byRank = [...cells.flatMap((c) => c.slice(0, 1)), ...cells.flatMap((c) => c.slice(1))];
  const later = byRank.filter((c) => c.querySelector('figcaption')).slice(most);
  const box = el('div', { class: 'listings' }, cells.flat().filter((c) => !later.includes(c)));
  add(to, box);
  for (const figure of box.querySelectorAll('figure')) { // a style may limit the height
    const mark = figure.querySelector<HTMLElement>(`mark[data-line="${figure.dataset.main}"]`), lines = mark?.parentElement;
    if (lines) lines.scrollTop = mark.offsetTop - (lines.clientHeight - mark.offsetHeight) / 2;
  }
  if (!later.length) return;
  const more = el('button', { type: 'button', class: 'link', click: () => {
    to.classList.add('all');
    box.replaceChildren(...cells.flat());
    more.remove();
  } }, `Show ${plural(later.length, 'more excerpt')}`);
  add(to, more);
}
