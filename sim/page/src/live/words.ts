// Short sentences about the parts of a state.

import { duration, listed, number } from '../lib/text.ts';
import type { Group, Member, Node, Partition, Producer, Shared, State } from './protocol.ts';

/** What is said, and how loud: '' is normal and quiet. */
export interface Said { text: string; tone: '' | 'warn' | 'bad' }

const lives: { [state: string]: string } = { stopping: 'shutting down' };
/** The state of a process in words. */
export const life = (state: string): string => lives[state] ?? state;

/** Whether a node cannot reach most of the others. If it lacks only some, those are cut off and not this one. */
export function cutOff(n: Node, s: State): boolean {
  return 2 * s.nodes.filter((o) => n.cutFrom?.includes(o.name)).length > s.nodes.length - 1;
}

/** The state of a broker or controller. */
export function nodeWords(n: Node, s: State): Said {
  const at = s.at, cut = cutOff(n, s);
  if (n.state === 'starting') return { text: 'starting', tone: 'warn' };
  if (n.state !== 'up') {
    const left = n.until && n.until > at ? `, ${duration(n.until - at)} left` : '';
    return { text: `${life(n.state)} for ${duration(at - n.since)}${left}`, tone: 'bad' };
  }
  const wrong = [];
  if (cut) wrong.push('cut off');
  if (n.fenced) wrong.push('fenced');
  wrong.push(...(n.faults ?? []));
  if (wrong.length) return { text: wrong.join(', '), tone: cut ? 'bad' : 'warn' };
  return { text: n.controller ? 'up, active controller' : 'up', tone: '' };
}

/** How a partition does for its producers. */
export function partitionWords(p: Partition, s: State): Said {
  const sends = s.producers.flatMap((c) => c.to.filter((t) => t.partition === p.name));
  const waiting = sends.reduce((n, t) => n + t.waiting, 0), rate = sends.reduce((n, t) => n + t.rate, 0);
  const oldest = Math.min(...sends.map((t) => t.since || Infinity));
  const wait = waiting ? number(waiting) + ' wait: ' : '';
  if (!p.leader) return { text: wait + 'no leader', tone: 'bad' };
  const leader = s.nodes.find((n) => n.name === p.leader);
  if (leader && leader.state !== 'up') return { text: `${wait}${p.leader} is ${life(leader.state)}`, tone: 'bad' };
  if (leader && cutOff(leader, s) && waiting) return { text: `${wait}${p.leader} is cut off`, tone: 'bad' };
  const missing = p.replicas.filter((r) => !r.inSync).map((r) => r.node);
  // Records wait for each other for some milliseconds all the time. That is normal.
  if (waiting && s.at - oldest > 3e5) {
    const slow = p.replicas.filter((r) => r.inSync && r.end <= p.hw && r.end < p.end && r.node !== p.leader).map((r) => r.node);
    return { text: `${number(waiting)} wait${slow.length ? ' for ' + listed(slow) : ''}`, tone: 'warn' };
  }
  if (missing.length) return { text: missing.length > 1 ? `${p.replicas.length - missing.length} of ${p.replicas.length} in sync` : `${missing[0]} not in sync`, tone: 'warn' };
  return { text: rate >= 1 ? `${number(Math.round(rate))} records/s` : p.end ? 'all replicas in sync' : 'empty', tone: '' };
}

/** What a producer does. */
export function producerWords(p: Producer, at: number): Said {
  if (p.state !== 'up') return { text: life(p.state), tone: p.state === 'closed' ? '' : 'bad' };
  const oldest = Math.min(...p.to.map((t) => t.since || Infinity));
  if (p.waiting && at - oldest > 3e5) return { text: `${number(p.waiting)} wait`, tone: at - oldest > 2e6 ? 'bad' : 'warn' };
  if (p.lost) return { text: `${number(p.lost)} of ${number(p.sent)} lost`, tone: 'bad' };
  if (p.error) return { text: p.error, tone: 'bad' };
  const sends = p.to.some((t) => t.rate > 0);
  return { text: p.rate && (sends || !p.sent) ? `${number(Math.round(p.rate))} records/s` : `${number(p.sent)} sent`, tone: '' };
}

/** A producer with acks=0 gets no acknowledgements. */
export const ackedWords = (p: Producer): string => p.configs?.includes('acks=0') ? '–' : number(p.acked);

export const memberWords = (m: Member): string => life(m.state) + (m.outside && m.state !== 'closed' ? ', not in the group' : '');

export const groupKind = (g: Group): string => g.protocol === 'share' ? 'Share group' : 'Consumer group';

/** How many records a group has skipped, or has processed more than once. */
export const total = (g: Group, of: 'skipped' | 'repeated'): number => g.positions.reduce((n, p) => n + (p[of] ?? 0), 0);

/** The offsets of a range of records. */
export const offsets = (r: Shared): string => r.first === r.last ? number(r.first) : `${number(r.first)}–${number(r.last)}`;

/** The records that a share consumer holds. */
export function heldBy(g: Group, name: string): string {
  return g.positions.flatMap((p) => (p.records ?? []).filter((r) => r.holder === name).map((r) => `${p.partition}: ${offsets(r)}`)).join('; ');
}

/** The state of a group. */
export function groupWords(g: Group): Said {
  if (g.state === 'rebalancing' || g.state === 'no coordinator') return { text: g.state, tone: 'warn' };
  if (g.state === 'empty') return { text: 'no members', tone: '' };
  if (g.protocol === 'share') return { text: 'share group', tone: '' };
  return { text: `stable, generation ${g.generation}`, tone: '' };
}

/** How a member of a group does, if something is wrong with it. */
export function memberTrouble(g: Group, name: string): string {
  const m = g.members.find((x) => x.name === name);
  return m && m.state !== 'up' ? life(m.state) : '';
}
