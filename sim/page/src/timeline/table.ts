// The same content as text: for screen readers, for searching, for copying into an issue.

import { add, byId, el, type Child } from '../lib/dom.ts';
import { clock, number, plural } from '../lib/text.ts';
import type { Event } from './events.ts';
import { requestsTitle, requestWords } from './lanes/requests.ts';
import { jump } from './panel.ts';
import { acknowledged, lost } from './run.ts';
import type { View } from './view.ts';

/** So many rows are there at first; a button adds the others. */
const first = 400;

export function table(view: View, events: Event[], rows = first): void {
  const { run } = view, { doc } = run, shown = events.filter((e) => passes(view, e)), box = byId('table');
  box.replaceChildren();
  add(box,
    el('h2', {}, 'The run as text'),
    el('p', {}, `${plural(shown.length, 'change')} of state, in order.`),
    grid(['Instant', 'What', 'Event'], shown.slice(0, rows).map((e) => [el('a', { href: jump(e.t) }, clock(e.t, 6)), e.what, e.text + stepOf(view, e) + (doc.run.ended && e.t > doc.run.ended ? ' (after the end)' : '')]), shown.map((e) => e.bad)),
    shown.length > rows ? el('button', { type: 'button', class: 'link', click: () => table(view, events, Infinity) }, `Show all ${number(shown.length)}`) : null,
    doc.requests.length ? el('h2', {}, requestsTitle(run)) : null,
    doc.requests.length ? grid(['Instant', 'Request and response', 'Fields'], doc.requests.map((q) => [el('a', { href: jump(q.t) }, clock(q.t, 6)), requestWords(run, q), q.s]), doc.requests.map((q) => q.wrong === true)) : null,
    run.sent.t.length ? el('h2', {}, 'What producers sent') : null,
    run.sent.t.length && grid(['Producer', 'Partition', 'Sent', 'Acknowledged', 'Lost', 'Lost offsets'], sends(view)),
    doc.effects.length ? fold(`${plural(doc.effects.length, 'service output')}`, lines(view, doc.effects)) : null,
    doc.violations.length ? fold(`${plural(doc.violations.length, 'violation')} that checkers reported`, el('ol', {}, doc.violations.map((v) => el('li', {}, `${v.rule} at ${clock(v.at, 6)}: ${v.reason}`)))) : null,
    doc.allowed.length ? fold('Losses that Kafka allows', el('ul', {}, doc.allowed.map((s) => el('li', {}, s)))) : null,
    doc.output ? fold(`${plural(doc.output.length, 'line')} that programs printed`, lines(view, doc.output)) : null,
    doc.log.length ? fold(`${plural(doc.log.length, 'line')} that brokers logged`, lines(view, doc.log)) : null,
    doc.run.replay ? el('h2', { id: 'repeat' }, 'Repeat this run') : null,
    doc.run.replay ? el('pre', {}, doc.run.replay) : null,
    fold(doc.run.outside ? 'The report' : 'The plan', el('pre', {}, doc.run.plan)));
}

/** Do the filters let an event pass? */
export function passes({ run, only, broker, client }: View, e: Event): boolean {
  const isBroker = run.brokers.includes(e.node);
  return (only < 0 || e.part < 0 || e.part === only) && (broker < 0 || e.node < 0 || !isBroker || e.node === broker) && (client < 0 || e.node < 0 || isBroker || e.node === client);
}

function stepOf(view: View, e: Event): string {
  const i = view.run.doc.story.steps.findIndex((s) => s.at === e.t && (e.part < 0 || s.partition < 0 || e.part === s.partition) && (e.node < 0 || s.node < 0 || e.node === s.node));
  return i < 0 ? '' : ` (step ${i + 1})`;
}

function grid(heads: string[], rows: Child[][], bad: (boolean | undefined)[] = []): HTMLElement {
  return el('table', {}, el('thead', {}, el('tr', {}, heads.map((h) => el('th', { scope: 'col' }, h)))),
    el('tbody', {}, rows.map((r, i) => el('tr', { class: bad[i] ? 'bad' : undefined }, r.map((c) => el('td', {}, c))))));
}

const fold = (title: string, ...kids: Child[]) => el('details', {}, el('summary', {}, title), ...kids);
const lines = (view: View, list: { t: number; n: number; s: string }[]) => el('pre', {}, list.map((l) => `${clock(l.t, 6)}  ${view.run.name(l.n)}  ${l.s}`).join('\n'));

/** Totals for each producer and partition. */
function sends(view: View): string[][] {
  const { run, only, client } = view, s = run.sent, totals = new Map<string, { client: number; part: number; sent: number; acked: number; lost: number; from: number; to: number }>();
  for (let i = 0; i < s.t.length; i++) {
    const key = s.client[i] + '/' + s.partition[i];
    let v = totals.get(key);
    if (!v) totals.set(key, v = { client: s.client[i], part: s.partition[i], sent: 0, acked: 0, lost: 0, from: Infinity, to: -1 });
    v.sent++;
    if (s.outcome[i] === acknowledged) v.acked++;
    if (s.fate[i] !== lost) continue;
    v.lost++;
    if (s.offset[i] < 0) continue; // it has never reached a log
    v.from = Math.min(v.from, s.offset[i]);
    v.to = Math.max(v.to, s.offset[i]);
  }
  return [...totals.values()].filter((v) => (only < 0 || v.part === only) && (client < 0 || v.client === client)).sort((a, b) => a.client - b.client || a.part - b.part)
    .map((v) => [run.name(v.client), v.part < 0 ? '–' : run.partName(v.part), number(v.sent), number(v.acked), number(v.lost), v.to >= 0 ? `${number(v.from)} to ${number(v.to)}` : '–']);
}
