// The state in words.

import { capital, listed, number, plural } from '../lib/text.ts';
import type { Blob, Broker, Health, State } from './model.ts';
import type { Rule } from './server.ts';

export const node = (id: number): string => 'n' + id;

/** An error of the server as a sentence. */
export const sentence = (text: string): string => (text.startsWith('simrun') ? text : capital(text)) + '.';

export function bytes(n: number): string {
  const unit = Math.min(Math.floor(Math.log10(Math.max(n, 1)) / 3), 4);
  return unit ? `${(n / 1000 ** unit).toFixed(1)} ${' kMGT'[unit]}B` : `${n} B`;
}

/** A timestamp in local time. A producer may send any number. */
export function timestamp(ms: number): { day: string; time: string } {
  const d = new Date(ms), two = (n: number) => String(n).padStart(2, '0');
  if (ms < 0 || !(d.getFullYear() <= 9999)) return { day: '', time: ms === -1 ? 'none' : String(ms) };
  return {
    day: `${d.getFullYear()}-${two(d.getMonth() + 1)}-${two(d.getDate())}`,
    time: `${two(d.getHours())}:${two(d.getMinutes())}:${two(d.getSeconds())}.${String(d.getMilliseconds()).padStart(3, '0')}`,
  };
}

/** A text in which the characters that reorder others are written as codes. */
export const visible = (text: string): string => text.replace(/[\u202a-\u202e\u2066-\u2069]/g, (c) => `<U+${c.charCodeAt(0).toString(16).toUpperCase()}>`);

/** Binary data as lines with the position, 16 bytes, and those that are ASCII. */
export function hexDump(b: Blob): string {
  return (b.text.match(/.{1,32}/g) ?? []).map((line, i) => {
    const pairs = line.match(/../g)!, letters = pairs.map((p) => parseInt(p, 16)).map((c) => c >= 32 && c < 127 ? String.fromCharCode(c) : '.');
    return `${(i * 16).toString(16).padStart(4, '0')}  ${pairs.join(' ').padEnd(47)}  ${letters.join('')}`;
  }).join('\n');
}

/** The actions of the active faults of a broker. */
export const faultsOf = (b: Broker, s: State): string[] => s.faults.filter((f) => f.brokers?.includes(b.id)).map((f) => f.action);

/** What is wrong with a broker, most important first. */
export function troubles(b: Broker, s: State): string[] {
  if (b.state === 'down') return ['down'];
  const faults = faultsOf(b, s);
  return [b.state !== 'up' && b.state, faults.includes('cut') && 'cut off', faults.includes('slow') && 'slow'].filter((w) => w !== false);
}

export function healthWords(h: Health): { tone: string; text: string } {
  if (h.unavailable) return { tone: 'bad', text: `${number(h.unavailable)} unavailable` };
  return h.underReplicated ? { tone: 'warn', text: `${number(h.underReplicated)} under-replicated` } : { tone: 'soft', text: 'in sync' };
}

export function headline(s: State): { tone: string; mark: string; text: string } {
  const byTrouble = new Map<string, string[]>(), { unavailable, underReplicated } = s.health, is = (n: number) => n === 1 ? 'is' : 'are';
  for (const b of s.brokers) {
    const [what] = troubles(b, s);
    if (what) byTrouble.set(what, [...byTrouble.get(what) ?? [], node(b.id)]);
  }
  const parts = [...byTrouble].map(([what, names]) => `${names.length > 3 ? plural(names.length, 'broker') : listed(names)} ${is(names.length)} ${what}.`);
  if (unavailable) parts.push(`${plural(unavailable, 'partition')} ${is(unavailable)} unavailable.`);
  else if (underReplicated) parts.push(`${plural(underReplicated, 'partition')} ${is(underReplicated)} under-replicated.`);
  if (!parts.length) return { tone: 'kept', mark: '✓ Healthy', text: s.brokers.length === 1 ? 'The broker is up.' : `All ${s.brokers.length} brokers are up and in sync.` };
  return { tone: unavailable ? '' : 'waiting', mark: !unavailable ? '△ Degraded' : unavailable < s.health.partitions ? '✕ Partly unavailable' : '✕ Unavailable', text: parts.join(' ') };
}

export function ruleWords(r: Rule): { effect: string; scope: string; count: string } {
  const effects = [r.error && `fails with ${r.error}`, r.delay && `is delayed by ${r.delay}`, r.throttle && `is throttled for ${r.throttle}`];
  const scope = [r.topic && `topic ${r.topic}`, r.partitions && `partition ${r.partitions.join(', ')}`, r.group && `group ${r.group}`, r.client && `client ${r.client}`,
    r.brokers && `at ${r.brokers.map(node).join(', ')}`, r.probability && `probability ${r.probability}`];
  return {
    effect: listed(effects.filter((e) => !!e) as string[]), scope: scope.filter(Boolean).join(' · '),
    count: r.times ? `applied ${number(r.applied)} of ${plural(r.times, 'time')}` : `applied ${plural(r.applied, 'time')}`,
  };
}
