// Small parts of the tables.

import type { ComponentChildren } from 'preact';
import { number } from '../lib/text.ts';
import { brokerVariable } from '../lib/tone.ts';
import type { Page } from './model.ts';
import { change, type Route } from './route.ts';
import { node } from './words.ts';

/** The colour of a broker. Ids usually begin with 1. */
export const colour = (id: number): string => brokerVariable(id + 5);

export const Node = ({ id }: { id: number }) => <span class="whole"><i class="key" style={{ background: colour(id) }} />{node(id)}</span>;

/** A number that may be unknown, or only a lower limit. */
export const amount = (n: number | null | undefined, partial = false): string => n === null || n === undefined ? '–' : (partial ? '≥ ' : '') + number(n);

/** A heading, with controls at its right side. */
export const Title = ({ name, children }: { name: string; children?: ComponentChildren }) => <div class="title"><h2>{name}</h2>{children}</div>;

/** Buttons for the pages of a list. name is the parameter for the index of its first entry. */
export function Pager({ page, name }: { page: Page; name: keyof Route }) {
  if (page.total <= page.size && !page.from) return null;
  const end = Math.min(page.from + page.size, page.total), last = Math.floor((page.total - 1) / page.size) * page.size;
  const step = (label: string, sign: string, from: number, possible: boolean) =>
    <button type="button" aria-label={`${label} page of ${name}`} disabled={!possible} onClick={() => change({ [name]: from }, true)}>{sign}</button>;
  return <div class="quick">
    <span class="soft">{number(page.from + 1)}–{number(end)} of {number(page.total)}</span>
    {step('First', '«', 0, page.from > 0)}{step('Previous', '‹', Math.max(page.from - page.size, 0), page.from > 0)}
    {step('Next', '›', end, end < page.total)}{step('Last', '»', last, end < page.total)}
  </div>;
}

/** A table. A heading that begins with # is that of numbers. One that ends with ? is left out on a narrow screen. */
export function Table({ id, head, children }: { id: string; head: string[]; children: ComponentChildren }) {
  return <div class="scrolls"><table id={id}>
    <thead><tr>{head.map((h) => <th key={h} scope="col" class={(h.startsWith('#') ? 'num' : '') + (h.endsWith('?') ? ' wide' : '')}>{h.replace(/^#|\?$/g, '')}</th>)}</tr></thead>
    <tbody>{children}</tbody>
  </table></div>;
}

/** Calls f with the fields of a form when it is submitted. */
export const submit = (f: (fields: { [name: string]: string }, form: HTMLFormElement) => void) => (e: Event) => {
  e.preventDefault();
  const form = e.currentTarget as HTMLFormElement;
  f(Object.fromEntries(new FormData(form)) as { [name: string]: string }, form);
};
