// The side panel: what was true at the cursor.

import { add, byId, el, unbroken, type Child } from '../lib/dom.ts';
import { upTo, valueAt, type Column } from '../lib/series.ts';
import { capital, clock, duration, number } from '../lib/text.ts';
import { brokerVariable } from '../lib/tone.ts';
import type { Event } from './events.ts';
import { chartAt, chartWords } from './lanes/charts.ts';
import { alarming, outputOf, undated } from './lanes/output.ts';
import { requestEnds, requestsOf, requestsTitle } from './lanes/requests.ts';
import { roleOf } from './lanes/partitions.ts';
import { lifeOf } from './record.ts';
import { aboutTxns, committedAt, endAt, leadAt, lives, metaAt, replicaOf, stableAt, unstable, type Part } from './run.ts';
import type { View } from './view.ts';

/** What the panel can ask the page to do. */
export interface PanelActs {
  follow(record: number): void;
  zoomTo(from: number, to: number, at: number): void;
}

/** A link to an instant. */
export const jump = (t: number): string => `#t=${(t / 1e6).toFixed(6)}`;

export function panel(view: View, events: Event[], acts: PanelActs): void {
  const { run } = view, { story } = run.doc, life = view.record >= 0 && record(view, acts), kids: Child[] = [instant(view), view.chosen && life, charts(view)];
  const replicas = replicaTable(view), focused = document.activeElement?.closest('#panel :is(a, button)');
  const asked = requests(view);
  if (run.hasOperations) kids.push(asked);
  if (view.groupFirst) kids.push(members(view));
  kids.push(...output(view));
  if (!view.groupFirst || run.parts[story.partition]?.internal) kids.push(replicas);
  if (run.tellsLoss) kids.push(nodes(view), life, asked); else kids.push(asked, nodes(view));
  if (!kids.includes(replicas) && story.partition >= 0) kids.push(replicas);
  kids.push(life, partitions(view), lately(view, events));
  byId('panel').replaceChildren();
  add(byId('panel'), ...new Set(kids)); // a section stands at its first place
  if (!focused) return;
  const same = [...byId('panel').querySelectorAll<HTMLElement>('a, button')].find((e) => e.isEqualNode(focused));
  (same ?? byId('stage')).focus({ preventScroll: true });
}

const entry = (t: number, text: string, bad = false) =>
  el('li', {}, el('a', { href: jump(t), class: bad ? 'bad' : undefined }, el('time', {}, clock(t)), el('span', {}, unbroken(text))));
const key = (node: number) => el('span', { class: 'key', style: `background:${brokerVariable(node)}` });

function instant(view: View): Child {
  return el('section', { class: 'instant' }, el('span', { class: 'now' }, clock(view.now, 6)), el('span', { class: 'held' }, view.hover === null ? 'cursor held here' : ''));
}

function charts({ run, now }: View): Child {
  if (!run.doc.charts) return null;
  return el('section', { id: 'charts' }, el('table', {}, el('tbody', {}, run.doc.charts.map((c) =>
    el('tr', {}, el('td', {}, c.title), el('td', {}, c.name), el('td', { class: 'num' }, chartWords(c, chartAt(c, now))))))));
}

function nodes(view: View): Child {
  const { run, now } = view, ctl = run.controller(now);
  const row = (node: number, state: string) => el('tr', {}, el('td', {}, run.brokers.includes(node) ? key(node) : '', run.name(node)), el('td', { class: run.life(node, now) === lives.down ? 'bad' : undefined }, state));
  const others = [...run.clients, ...run.services].filter((n) => [lives.down, lives.paused, lives.stopping].includes(run.life(n, now)) || run.cutOff(n, now).length);
  return el('section', {}, el('table', {}, el('tbody', {},
    run.brokers.map((n) => row(n, run.state(n, now) + (ctl === n ? ', active controller' : ''))),
    ctl < 0 && run.doc.controller.length ? el('tr', {}, el('td', {}, 'controller'), el('td', { class: 'bad' }, 'none active')) : null,
    others.map((n) => row(n, run.state(n, now))))));
}

/** A value, and what it becomes within the next millisecond: an append may end just after the act that it explains. */
function soon(times: Column, values: Column, t: number): string {
  const now = valueAt(times, values, t), next = valueAt(times, values, t + 1000);
  return next === now ? number(now) : `${number(now)} → ${number(next)}`;
}

/** Replica by replica: the numbers that most rules on logs compare. */
function replicaTable(view: View): HTMLElement | null {
  const { run, now } = view, p = run.parts[view.open], meta = p && metaAt(p, now);
  if (!p || !meta || run.doc.run.outside) return null;
  const knows = p.logs.some((l) => l.knownT.length);
  const rows = p.replicas.map((node) => {
    const log = replicaOf(p, node), role = meta.l === node ? 'leader' : p.quorum ? 'follower' : roleOf(meta, node);
    const known = log && meta.l !== node ? valueAt(log.knownT, log.knownV, now) : -1, tooFar = log && known > Math.max(endAt(log, now), endAt(log, now + 1000));
    return el('tr', { class: meta.l === node ? 'focus' : undefined }, el('td', {}, key(node), run.name(node)), el('td', {}, role),
      el('td', { class: 'num' }, log ? soon(log.highT, log.highV, now) : '–'), el('td', { class: 'num' }, log ? soon(log.endT, log.endV, now) : '–'),
      knows ? el('td', { class: tooFar ? 'num bad' : 'num' }, known < 0 ? '–' : number(known)) : null);
  });
  const leader = meta.l < 0 ? 'leader' : run.name(meta.l);
  return el('section', { id: 'replicas' }, el('h2', {}, p.name), el('table', {},
    el('thead', {}, el('tr', {}, el('th', {}), el('th', {}), el('th', { class: 'num' }, 'High watermark'), el('th', { class: 'num' }, 'Log end'),
      knows ? el('th', { class: 'num', title: 'The offset of the last Fetch that the leader has recorded for this follower' }, `Log end known to ${leader}`) : null)), el('tbody', {}, rows)),
    misled(view, p).map((fact) => el('div', { class: 'bad' }, unbroken(fact))),
    known(view, p).map((fact) => el('div', { class: 'soft' }, unbroken(fact))));
}

/** Followers of which the leader has recorded more than their logs have, and the requests that it counted. */
function misled(view: View, p: Part): string[] {
  const { run, now } = view, lead = metaAt(p, now)?.l ?? -1;
  return lead < 0 ? [] : p.logs.flatMap((log) => {
    const end = Math.max(endAt(log, now), endAt(log, now + 1000)), i = upTo(log.knownT, now), offset = log.knownV[i];
    if (log.node === lead || i < 0 || offset <= end) return [];
    const asked = run.doc.requests.find((q) => q.from === log.node && q.to === lead && q.api === 'Fetch' && Math.abs(q.t - log.knownT[i]) < 1000 && q.s.startsWith(`from offset ${offset},`));
    const answer = asked?.result && !/^records? /.test(asked.result) ? ` ${run.name(lead)} answered it with: ${asked.result.split(', ')[0]}.` : '';
    return [`${run.name(lead)} counts ${run.name(log.node)} as having all records below offset ${number(offset)}, because of its Fetch at ${clock(log.knownT[i])}.${answer} The log of ${run.name(log.node)} ends at ${number(end)}.`];
  });
}

/** What the rule of the story may compare besides: epochs, the ELR, transactions. */
function known(view: View, p: Part): string[] {
  const { run, now } = view, meta = metaAt(p, now), lead = leadAt(p, now), facts = [];
  if (lead) facts.push(`leader epoch ${lead[2]} begins at offset ${number(lead[3])}`);
  if (p.minISR) facts.push(`min.insync.replicas is ${p.minISR}`);
  const out = facts.length ? [capital(facts.join('; ')) + '.'] : [];
  if (meta?.r?.length) out.push(`ELR (may become leader without being in the ISR): ${run.names(meta.r)}.`);
  if (run.concerns(/epoch cache/i)) for (const node of p.replicas) {
    const cache = (p.caches ?? []).filter((c) => c.n === node && c.t <= now).at(-1);
    if (cache) out.push(`Leader epoch cache of ${run.name(node)}: ${cache.e.map(([epoch, start]) => `epoch ${epoch} from offset ${number(start)}`).join(', ') || 'empty'}.`);
  }
  if (!p.txns?.length || !run.concerns(aboutTxns)) return out;
  out.push(`Last stable offset: ${number(stableAt(p, now))}.`);
  for (const x of unstable(p, now)) {
    const marker = x.to >= 0 && x.to <= now ? `its ${x.committed ? 'commit' : 'abort'} marker at offset ${number(x.marker)} is above the high watermark` : 'it is open';
    out.push(`Transaction of ${x.client < 0 ? `producer id ${x.producer}` : run.name(x.client)} from offset ${number(x.first)} on: ${marker}.`);
  }
  return out;
}

/** The group of the story: its generation, and what each member owns. */
function members(view: View): Child {
  const { run, now } = view, g = run.doc.groups[run.doc.story.group];
  if (!g) return null;
  const generation = (g.generations ?? []).filter((x) => x.t <= now).at(-1), of = generation?.members ?? [];
  const gone = new Set((g.gone ?? []).filter((x) => x.s !== 'replaced' && x.t <= now && x.t > (generation?.t ?? 0)).map((x) => x.n));
  const all = [...new Set([...of, ...run.clients.concat(run.services).filter((n) => run.doc.nodes[n].group === g.name)])].filter((n) => n >= 0).sort((a, b) => a - b);
  return el('section', { id: 'members' }, el('h2', {}, `Group ${g.name}`, generation ? `, generation ${generation.n}` : ''), el('table', {}, el('tbody', {}, all.map((node) => {
    const times = of.filter((n) => n === node).length, own = run.owned(node, now).map((p) => run.partName(p)).join(', ');
    const role = gone.has(node) ? 'removed' : times > 1 ? `${times} members` : times || !g.generations?.length ? '' : 'not a member';
    const life = run.life(node, now), does = life === lives.down ? 'down' : life === lives.finished ? 'finished' : 'owns ' + (own || 'nothing');
    return el('tr', {}, el('td', {}, run.name(node)), el('td', { class: role || does === 'down' ? 'bad' : undefined }, [role, does].filter(Boolean).join(', ')));
  }))));
}

/** The last lines of each machine up to the cursor. A machine that is chosen above gets more of them. */
function output({ run, now, client }: View): Child[] {
  const machines = [...outputOf(run)].filter(([node]) => client < 0 || node === client).sort(([a], [b]) => a - b), most = client < 0 ? 3 : 20;
  return machines.map(([node, { t, s }]) => {
    const end = upTo(t, now) + 1, from = Math.max(0, end - most);
    return el('section', { class: client < 0 ? 'output brief' : 'output' }, el('h2', {}, `Output of ${run.name(node)}`),
      end ? null : el('div', { class: 'soft' }, 'nothing until here'),
      el('ol', { class: 'life' }, s.slice(from, end).map((text, i) => el('li', {},
        el('a', { href: jump(t[from + i]), title: text, class: alarming(text) ? 'bad' : undefined }, el('time', {}, clock(t[from + i])), el('span', {}, undated(text)))))));
  });
}

/** Requests around the violation, with their responses. */
function requests(view: View): Child {
  const { run } = view, all = requestsOf(view);
  if (!all.length) return null;
  // The last ones before the wrong act, two after it, and the wrong ones wherever they are.
  const act = all.findLastIndex((q) => q.t <= run.doc.story.at), shown = all.filter((q, i) => q.wrong || run.hasOperations || (i > act - 4 && i <= act + 2));
  return el('section', { id: 'requests' }, el('h2', {}, requestsTitle(run)), el('ol', { class: 'life' }, shown.map((q) =>
    el('li', {}, el('a', { href: jump(q.t), class: q.wrong ? 'bad' : undefined }, el('time', {}, clock(q.t)), el('span', {},
      el('b', {}, `${q.wrong ? '✕ ' : ''}${requestEnds(run, q)} ${q.api}`), q.s ? ' ' + q.s : '', el('br'), q.took < 0 ? 'no response' : `answer after ${duration(q.took)}${q.result ? ': ' + q.result : ''}`))))));
}

function partitions(view: View): Child {
  const { run, now } = view, shown = run.parts.filter((p) => !p.quorum && !p.internal && (view.only < 0 || p.index === view.only)).slice(0, 20);
  if (!shown.length) return null;
  const row = (p: Part) => {
    const m = metaAt(p, now);
    if (!m || m.d) return el('tr', {}, el('td', {}, p.name), el('td', { colspan: 4 }, m ? 'deleted' : 'not there yet'));
    return el('tr', { class: p.index === view.open ? 'focus' : undefined }, el('td', {}, p.name),
      el('td', { class: m.l < 0 ? 'bad' : undefined }, m.l < 0 ? 'none' : run.name(m.l)),
      el('td', {}, m.i.length >= p.replicas.length ? `all ${m.i.length}` : run.names(m.i) || 'nobody'),
      run.doc.run.outside ? null : [el('td', { class: 'num' }, number(committedAt(p, now))), el('td', { class: 'num' }, m.l < 0 ? '–' : number(endAt(replicaOf(p, m.l), now)))]);
  };
  const heads = [['', ''], ['Leader', ''], ['In sync', ''], ['Committed', 'num'], ['Log end', 'num']].slice(0, run.doc.run.outside ? 3 : 5);
  return el('section', {}, el('table', {}, el('thead', {}, el('tr', {}, heads.map(([h, c]) => el('th', { class: c }, h)))), el('tbody', {}, shown.map(row))));
}

function record(view: View, acts: PanelActs): Child {
  const { run, record: i } = view, { sent, gone } = run, place = gone.indexOf(i);
  const next = (d: number) => () => acts.follow(place >= 0 ? gone[(place + d + gone.length) % gone.length] : Math.min(sent.t.length - 1, Math.max(0, i + d)));
  const near = () => {
    const w = Math.max(sent.took[i], 2000);
    acts.zoomTo(sent.t[i] - w * .5, sent.t[i] + w * 1.7, sent.t[i]);
  };
  const content = Object.entries(run.content(i)).filter(([, v]) => v !== undefined).map(([name, v]) => `${name} ${v}`);
  return el('section', { id: 'record' },
    el('span', { class: 'walk' }, el('button', { type: 'button', id: 'previous', click: next(-1), 'aria-label': 'Previous record' }, '‹'),
      place >= 0 ? `${number(place + 1)} of ${number(gone.length)} lost` : '', el('button', { type: 'button', id: 'next', click: next(1), 'aria-label': 'Next record' }, '›')),
    el('h2', {}, run.doc.values ? run.recordName(i) : capital(run.recordName(i)), ' ', el('button', { type: 'button', id: 'near', class: 'link', click: near }, 'zoom to it')),
    content.length ? el('div', { class: 'soft' }, content.join(', ')) : null,
    el('ol', { class: 'life' }, lifeOf(run, i).map((m) => entry(m.t, m.text, m.bad))));
}

function lately(view: View, events: Event[]): Child {
  const until = events.findLastIndex((e) => e.t <= view.now), near = events.slice(Math.max(0, until - 4), until + 1).reverse();
  return el('section', {}, el('h2', {}, 'Last events until here'), el('ol', { class: 'life' }, near.map((e) => entry(e.t, e.what.startsWith('rule') ? `${e.what} is broken` : e.text, e.bad))));
}
