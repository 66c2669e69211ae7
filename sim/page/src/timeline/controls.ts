// The filters and the search above the lanes.

import { byId, el } from '../lib/dom.ts';
import type { Event } from './events.ts';
import { search, type Hit } from './search.ts';
import { View } from './view.ts';

/** Fills the lists from which a reader chooses what to see. changed is called after each choice. */
export function filters(view: View, changed: () => void): void {
  const { run } = view;
  const fill = (id: string, options: [number, string][], set: (value: number) => void) => {
    const select = byId<HTMLSelectElement>(id);
    select.append(el('option', { value: -1 }, 'all'), ...options.map(([i, name]) => el('option', { value: i }, name)));
    select.parentElement!.hidden = !options.length;
    select.addEventListener('change', () => {
      set(Number(select.value));
      changed();
    });
  };
  fill('f-part', run.parts.map((p) => [p.index, p.name]), (v) => {
    const first = new View(run), gone = run.gone.filter((i) => run.sent.partition[i] === v);
    view.only = v;
    view.open = v < 0 ? first.open : v;
    view.record = v < 0 || run.sent.partition[first.record] === v ? first.record : gone[Math.floor(gone.length * .4)] ?? -1;
  });
  fill('f-broker', run.brokers.map((n) => [n, run.name(n)]), (v) => { view.broker = v; });
  fill('f-client', [...run.clients, ...run.services].map((n) => [n, run.name(n)]), (v) => { view.client = v; });
}

/** Searches as the reader types; Enter goes to the next hit, with Shift to the one before. */
export function finder(view: View, events: Event[], go: (hit: Hit) => void): void {
  const find = byId<HTMLInputElement>('find'), found = byId('found');
  let hits: Hit[] = [], at = 0;
  const show = () => {
    const hit = hits[at];
    find.classList.toggle('none', find.value.trim() !== '' && !hit);
    found.textContent = hit ? `${at + 1} of ${hits.length}` : find.value.trim() ? 'nothing found' : '';
    if (hit) go(hit);
  };
  find.addEventListener('input', () => {
    hits = search(view, events, find.value);
    at = 0;
    show();
  });
  find.addEventListener('keydown', (e) => {
    if (e.key !== 'Enter' || !hits.length) return;
    at = (at + (e.shiftKey ? -1 : 1) + hits.length) % hits.length;
    show();
  });
}
