// What a reader does, as "do" lines of the plan without their time. sim/cluster/plan/action_verbs.go has the syntax.

import type { Group, Node, State } from './protocol.ts';
import { cutOff } from './words.ts';

/** The value of a setting. Go reads the escapes of JSON, too. */
export function quoted(value: string): string {
  return /^[\w.,:;@/+*-]+$/.test(value) ? value : JSON.stringify(value.toWellFormed?.() ?? value);
}

/** The settings as words, without those that are empty. */
function settings(list: { [key: string]: string | number }): string {
  return Object.entries(list).map(([k, v]) => v === '' ? '' : ` ${k}=${quoted(String(v))}`).join('');
}

export const send = (producer: string, topic: string, key: string, value: string, partition = '', count = 1): string =>
  `send ${producer} ${topic}${settings({ partition, key, value, count: count > 1 ? count : '' })}`;

/** What can be done to a node or client now. */
export interface Deed { word: string; line: string; hint: string }

export function nodeDeeds(n: Node, s: State): Deed[] {
  const deeds: Deed[] = [];
  if (n.state === 'down') return [{ word: 'Start', line: `start ${n.name}`, hint: 'Start the process again' }];
  if (n.state === 'paused') deeds.push({ word: 'Resume', line: `resume ${n.name}`, hint: 'The process continues' });
  deeds.push({ word: 'Kill', line: `kill ${n.name}`, hint: 'kill -9: the process ends at once' });
  if (n.state === 'up') deeds.push({ word: 'Pause', line: `pause ${n.name}`, hint: 'The process stands still, as in a long garbage collection' });
  deeds.push(cutOff(n, s)
    ? { word: 'Reconnect', line: `heal ${n.name} | rest`, hint: 'The network works again' }
    : { word: 'Cut off', line: `cut ${n.name} | rest`, hint: 'Network partition: it cannot reach the other brokers and controllers, but clients still reach it' });
  deeds.push({ word: 'Unplug', line: `power ${n.name}`, hint: 'Power failure: data that were not yet synced to the disk are lost' });
  return deeds;
}

export function clientDeeds(c: { name: string; state: string }): Deed[] {
  if (c.state === 'down' || c.state === 'closed') return [{ word: 'Start', line: `start ${c.name}`, hint: 'Start the process again' }];
  return [
    { word: 'Close', line: `close ${c.name}`, hint: 'close(): it sends what it has, and leaves its group' },
    { word: 'Kill', line: `kill ${c.name}`, hint: 'kill -9: it tells nobody that it ends' },
    c.state === 'paused'
      ? { word: 'Resume', line: `resume ${c.name}`, hint: 'The process continues' }
      : { word: 'Pause', line: `pause ${c.name}`, hint: 'The process stands still, as in a long garbage collection' },
  ];
}

/** A name that no client has: base-1, base-2 and so on. */
function free(base: string, s: State): string {
  const taken = new Set([...s.producers.map((p) => p.name), ...s.groups.flatMap((g) => g.members.map((m) => m.name))]);
  for (let i = 1; ; i++) if (!taken.has(`${base}-${i}`)) return `${base}-${i}`;
}

/** The configs of a client for a copy of it. */
function copied(configs: string[], ...omitted: string[]): { [key: string]: string } {
  const pairs = configs.map((c) => [c.slice(0, c.indexOf('=')), c.slice(c.indexOf('=') + 1)]);
  return Object.fromEntries(pairs.filter(([key]) => key !== 'client.id' && !omitted.includes(key)));
}

/** A copy of a producer, perhaps with other acks. Kafka's client decides about idempotence by those. */
export function addProducer(s: State, like = s.producers.at(-1), acks = '', rate = like?.rate || 5): { name: string; line: string } {
  const name = free(like?.name.replace(/-\d+$/, '') ?? 'producer', s), configs = copied(like?.configs ?? [], ...acks ? ['acks', 'enable.idempotence'] : []);
  return { name, line: `producer ${name}${settings({ topic: like?.topic || s.topics[0] || '', rate, ...configs, ...acks && { acks } })}` };
}

/** Stalls only the heartbeats of a broker or a consumer, for longer than its session. */
export const stallHeartbeats = (name: string): Deed =>
  ({ word: 'Stall heartbeats', line: `hold heartbeat from ${name} for 60s`, hint: 'Its heartbeats are held for 60 s, while all its other requests pass' });

/** A name that no group has. */
function freeGroup(wish: string, s: State): string {
  for (let i = 0; ; i++) if (!s.groups.some((g) => g.name === (i ? `group-${i}` : wish))) return i ? `group-${i}` : wish;
}

/** Another consumer of a group, with the configs of its other members. Without a group it is the first of a new one. */
export function addConsumer(s: State, g?: Group, shares = g?.protocol === 'share'): { name: string; line: string } {
  const group = g?.name ?? freeGroup(shares ? 'shipping' : 'billing', s);
  const like = g?.members.findLast((m) => m.configs?.length)?.configs ?? [];
  const topics = [...new Set(g?.positions.map((p) => s.partitions.find((q) => q.name === p.partition)?.topic ?? ''))].filter(Boolean);
  const configs: { [key: string]: string } = { 'group.id': group, topics: topics.join(',') || s.topics[0] || '' };
  Object.assign(configs, like.length ? copied(like, 'group.instance.id') : shares ? slowShare : { 'auto.offset.reset': 'earliest' });
  const name = free(group, s);
  return { name, line: `${shares ? 'share-consumer' : 'consumer'} ${name}${settings(configs)}` };
}

/** A share consumer that holds few records, for long enough to be seen. */
const slowShare = { time: '300ms', 'max.poll.records': '2', 'share.acquire.mode': 'record_limit' };

/** How a share consumer acknowledges its next records. */
export function shareDeeds(name: string): Deed[] {
  return [
    { word: 'Accept', line: `set ${name} fails=none`, hint: 'Its work succeeds: the records are not delivered again' },
    { word: 'Release', line: `set ${name} fails=all on.failure=release`, hint: 'Its work fails: the records are delivered again, up to the limit of deliveries' },
    { word: 'Reject', line: `set ${name} fails=all on.failure=reject`, hint: 'Its work fails for good: the records are archived' },
  ];
}

/** One more partition for a topic. */
export function extend(s: State, topic: string): string {
  return `extend ${topic} partitions=${s.partitions.filter((p) => p.topic === topic).length + 1}`;
}
