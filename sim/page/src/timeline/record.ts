// The life of one record: every step with its instant, from the clients and from the logs.

import { upTo } from '../lib/series.ts';
import { number } from '../lib/text.ts';
import { acknowledged, leadAt, lost, metaAt, type Part, type Replica, type Run } from './run.ts';

export interface Moment {
  t: number;
  text: string;
  /** Where the lanes show it: with the client that did it, or in the chart of offsets. */
  lane: 'client' | 'log' | 'committed' | 'gone';
  node: number;
  bad?: boolean;
}

const known = new WeakMap<Run, Map<number, Moment[]>>();
export function lifeOf(run: Run, i: number): Moment[] {
  const all = known.get(run) ?? new Map<number, Moment[]>(), life = all.get(i) ?? findLife(run, i);
  known.set(run, all.set(i, life));
  return life;
}

function findLife(run: Run, i: number): Moment[] {
  const s = run.sent, p = run.parts[s.partition[i]], offset = s.offset[i], client = s.client[i];
  const life: Moment[] = [{ t: s.t[i], text: `${run.name(client)} sends it to ${run.partName(s.partition[i])}`, lane: 'client', node: client }];
  if (s.took[i] >= 0) {
    const how = ['has no answer', 'receives the acknowledgement', 'is told that it failed', 'does not know whether it was stored', 'has sent it, and waits for no response (acks=0)'][s.outcome[i]];
    const acks = run.doc.nodes[client].acks;
    life.push({ t: s.t[i] + s.took[i], text: `${run.name(client)} ${how}${s.outcome[i] === acknowledged && acks ? ` (acks=${acks})` : ''}`, lane: 'client', node: client });
  }
  if (p && offset >= 0) inLogs(run, i, p, life);
  for (const e of run.doc.effects) if (e.record === i) life.push({ t: e.t, text: e.n < 0 ? e.s : `${run.name(e.n)}: ${e.s}`, lane: 'client', node: e.n, bad: e.wrong });
  const { story } = run.doc, lead = p?.leads[run.doc.sends.lostBy?.[i] ?? -1];
  if (lead) life.push({ t: lead[0], text: `it is lost: ${run.name(lead[1])} becomes leader without it`, lane: 'gone', node: lead[1], bad: true });
  else if (s.fate[i] === lost) life.push({ t: run.end, text: 'it is lost: the final read lacks it', lane: 'client', node: -1, bad: true });
  else if (story.tone === 'broken' && story.record === i) life.push({ t: story.at, text: story.headline, lane: 'client', node: -1, bad: true });
  if (p && offset >= 0) atReaders(run, i, Math.min(run.end, ...life.filter((m) => m.lane === 'gone').map((m) => m.t)), life);
  return life.sort((a, b) => a.t - b.t);
}

function inLogs(run: Run, i: number, p: Part, life: Moment[]): void {
  const s = run.sent, offset = s.offset[i], isLost = s.fate[i] === lost;
  const until = isLost && s.took[i] >= 0 ? s.t[i] + s.took[i] : run.end;
  for (const log of p.logs) {
    const t = appended(log, offset, s.t[i], until);
    if (t < 0) continue;
    const leads = metaAt(p, t)?.l === log.node || leadAt(p, t)?.[1] === log.node;
    life.push({ t, text: `${run.name(log.node)} appends it at offset ${number(offset)}${leads ? ', as leader' : ''}`, lane: 'log', node: log.node });
    if (leads) {
      const high = log.highT.findIndex((at, j) => at >= t && log.highV[j] > offset);
      if (high >= 0 && log.highT[high] <= until) life.push({ t: log.highT[high], text: 'the high watermark passes it: it is committed', lane: 'committed', node: -1 });
    }
    const cut = isLost && p.truncated.find((c) => c[1] === log.node && c[0] > t && c[3] <= offset);
    if (cut) life.push({ t: cut[0], text: `${run.name(log.node)} truncates it`, lane: 'gone', node: log.node, bad: true });
  }
}

/** When a log first went past an offset after an instant, -1 if it did not. */
function appended(log: Replica, offset: number, since: number, until: number): number {
  for (let j = Math.max(0, upTo(log.endT, since)); j < log.endT.length && log.endT[j] <= until; j++) {
    if (log.endT[j] >= since && log.endV[j] > offset && (j === 0 || log.endV[j - 1] <= offset)) return log.endT[j];
  }
  return -1;
}

/** Who read the record until it was gone, how often, and when a group committed past it. */
function atReaders(run: Run, i: number, gone: number, life: Moment[]): void {
  const { reads: r, commits: c, sent: s } = run, part = s.partition[i], offset = s.offset[i], groups = new Set<string>();
  const again = new Set(r.again);
  for (let j = Math.max(0, upTo(r.t, s.t[i])); j < r.t.length && r.t[j] <= gone; j++) {
    if (r.partition[j] !== part || r.offset[j] > offset || r.offset[j] + r.count[j] <= offset || r.t[j] < s.t[i]) continue;
    life.push({ t: r.t[j], text: `${run.name(r.client[j])} receives it${again.has(j) ? ' again' : ''}`, lane: 'client', node: r.client[j], bad: again.has(j) });
  }
  for (let j = Math.max(0, upTo(c.t, s.t[i])); j < c.t.length && c.t[j] <= gone; j++) {
    const group = run.doc.nodes[c.client[j]]?.group ?? '';
    if (c.partition[j] !== part || c.offset[j] <= offset || c.outcome[j] !== acknowledged || c.t[j] < s.t[i] || groups.has(group)) continue;
    groups.add(group);
    life.push({ t: c.t[j], text: `${run.name(c.client[j])} commits offset ${number(c.offset[j])}, past it`, lane: 'client', node: c.client[j] });
  }
}
