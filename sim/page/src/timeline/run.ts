// The run as the page uses it: columns unpacked, and what was true at an instant.

import { lastAt, sums, upTo, valueAt } from '../lib/series.ts';
import type { Doc, Meta, Partition, PartTxn } from './model.ts';

/** One copy of a partition: its log end and its own high watermark, as steps. */
export interface Replica {
  node: number;
  endT: Float64Array;
  endV: Float64Array;
  highT: Float64Array;
  highV: Float64Array;
  /** The fetch offset that the leader has recorded for it. */
  knownT: Float64Array;
  knownV: Float64Array;
}

export interface Part extends Omit<Partition, 'logs'> {
  index: number;
  logs: Replica[];
  /** Below which offset records were committed, as steps. A new leader learns it late; that does not lower it. */
  committedT: number[];
  committedV: number[];
}

export interface Records {
  t: Float64Array;
  client: number[];
  partition: number[];
  offset: Float64Array;
}
export interface Sent extends Records {
  took: number[];
  outcome: number[];
  fate: number[];
  instance: Float64Array;
  counter: Float64Array;
  key: number[];
  value: number[];
}

export const lost = 1; // a fate
export const acknowledged = 1; // an outcome
const [down, up, paused, stopping, finished] = [0, 1, 2, 3, 4];
export const lives = { down, up, paused, stopping, finished };
const lifeWords = ['down', 'up', 'paused', 'stopping', 'finished'];

export class Run {
  readonly end: number;
  readonly parts: Part[];
  readonly sent: Sent;
  readonly reads: Records & { count: number[]; again: number[] };
  readonly commits: Records & { outcome: number[] };
  /** Indexes of nodes by what they are. */
  readonly brokers: number[] = [];
  readonly clients: number[] = [];
  readonly services: number[] = [];
  /** Indexes of the records that were lost without an error. */
  readonly gone: number[] = [];

  constructor(readonly doc: Doc) {
    for (const key of ['violations', 'allowed', 'faults', 'cuts', 'controller', 'partitions', 'groups', 'txns', 'disks', 'effects', 'requests', 'log'] as const) {
      (doc as unknown as Record<string, unknown[]>)[key] ??= []; // Go writes a list without elements as null
    }
    this.end = doc.run.end;
    doc.nodes.forEach((n, i) => {
      (n.kind === 'broker' || n.kind === 'controller' ? this.brokers : n.kind === 'service' ? this.services : this.clients).push(i);
    });
    const { sends: s, reads: r, commits: c } = doc;
    const offsets = { t: sums(s.t), offset: sums(s.offset) };
    this.sent = { ...s, ...offsets, instance: sums(s.instance), counter: sums(s.counter), key: s.key ?? [], value: s.value ?? [] };
    this.reads = { ...r, t: sums(r.t), offset: sums(r.offset), again: r.again ?? [] };
    this.commits = { ...c, t: sums(c.t), offset: sums(c.offset) };
    for (let i = 0; i < s.t.length; i++) if (s.fate[i] === lost) this.gone.push(i);
    this.parts = doc.partitions.map(part);
  }

  name(node: number): string { return node < 0 ? 'unknown' : this.doc.nodes[node].name; }
  names(nodes: readonly number[]): string { return nodes.map((n) => this.name(n)).join(', '); }
  partName(part: number): string { return part < 0 ? 'a partition' : this.parts[part].name; }

  life(node: number, t: number): number { return lastAt(this.doc.nodes[node].life, t, first)?.[1] ?? up; }
  fenced(node: number, t: number): boolean { return lastAt(this.doc.nodes[node].fence ?? [], t, first)?.[1] === 1; }

  /** The nodes from which a node is cut off, in one direction or in both. */
  cutOff(node: number, t: number): number[] {
    const from = new Set<number>();
    for (const [since, until, a, b] of this.doc.cuts) {
      if (since <= t && until > t && (a === node || b === node)) from.add(a === node ? b : a);
    }
    return [...from].filter((n) => n >= 0);
  }

  /** What a node is doing, in words. */
  state(node: number, t: number): string {
    const life = this.life(node, t), cut = this.cutOff(node, t);
    if (life !== up) return lifeWords[life];
    if (cut.length) return 'up, cut off from ' + this.names(cut);
    if (this.doc.run.outside && this.brokers.includes(node)) return this.fenced(node, t) ? 'not in the metadata' : 'in the metadata';
    return this.doc.nodes[node].kind === 'broker' && this.fenced(node, t) ? 'up, fenced' : 'up';
  }

  /** The active controller, or -1. */
  controller(t: number): number { return lastAt(this.doc.controller, t, first)?.[1] ?? -1; }

  /** The partitions that a member of a group owns at an instant. */
  owned(node: number, t: number): number[] {
    return this.doc.groups.flatMap((g) => g.owned ?? []).filter((o) => o[2] === node && o[0] <= t && o[1] > t).map((o) => o[3]);
  }

  /** Is the story about records that were lost? */
  get tellsLoss(): boolean {
    const { tone, count, record } = this.doc.story;
    return tone === 'allowed' || count > 0 || this.sent.fate[record] === lost;
  }

  /** Whether the requests are the conflicting operations of a history that is not linearizable. */
  get hasOperations(): boolean { return this.doc.requests[0]?.to < 0; }

  /** Does the story speak of something? Then the page shows its values. */
  concerns(what: RegExp): boolean {
    const { headline, name, promise, should, steps } = this.doc.story;
    return [headline, name, promise, should, ...steps.map((s) => s.text)].some((text) => text && what.test(text));
  }

  /** Do the steps of the story or a violation name this node? */
  involves(node: number): boolean {
    return this.doc.story.steps.some((s) => s.node === node) || this.doc.violations.some((v) => v.client === node || v.node === node);
  }

  /** The key and the value of a record, where they are known. */
  content(i: number): { key?: string; value?: string } {
    const { keys, values } = this.doc;
    return { key: keys?.[this.sent.key[i]], value: values?.[this.sent.value[i]] };
  }

  /** The name that a record has everywhere: 1/417. */
  recordName(i: number): string {
    const { partition, offset, instance, counter } = this.sent;
    if (this.doc.values && offset[i] >= 0) return `${this.partName(partition[i])}@${offset[i]}`; // as tests of services say it
    return `record ${instance[i]}/${counter[i]}`;
  }
}

const first = (x: readonly number[]): number => x[0];

/** The metadata of a partition that holds at an instant. */
export const metaAt = (p: Part, t: number): Meta | undefined => lastAt(p.meta, t, (m) => m.t);
/** Is a process there that could do something? */
export const runs = (life: number): boolean => life !== down && life !== finished;
export const replicaOf = (p: Part, node: number): Replica | undefined => p.logs[p.replicas.indexOf(node)];
export const endAt = (r: Replica | undefined, t: number): number => r ? valueAt(r.endT, r.endV, t) : 0;
export const highAt = (r: Replica | undefined, t: number): number => r ? valueAt(r.highT, r.highV, t) : 0;
export const committedAt = (p: Part, t: number): number => valueAt(p.committedT, p.committedV, t);
/** The words of stories for which transactions matter. */
export const aboutTxns = /transaction|stable|read_committed/i;

/** Transactions that hold the last stable offset back: they are open, or their marker is not committed yet. */
export const unstable = (p: Part, t: number): PartTxn[] => (p.txns ?? []).filter((x) => x.from <= t && (x.to < 0 || x.to > t || x.marker >= committedAt(p, t)));
export const stableAt = (p: Part, t: number): number => Math.min(committedAt(p, t), ...unstable(p, t).map((x) => x.first));
/** The last leader that took over until then, with epoch and start offset of the epoch. */
export const leadAt = (p: Part, t: number) => lastAt(p.leads, t, first);

/** Pieces of a life, or of another list of changes: from, until, state. */
export function pieces(changes: readonly (readonly number[])[] | undefined, end: number): [number, number, number][] {
  return (changes ?? []).map((x, i, all) => [x[0], i + 1 < all.length ? all[i + 1][0] : end, x[1]]);
}

function part(p: Partition, index: number): Part {
  const logs = p.logs.map((l, r) => ({ node: p.replicas[r], endT: sums(l.et), endV: sums(l.ev), highT: sums(l.ht), highV: sums(l.hv), knownT: sums(l.kt ?? []), knownV: sums(l.kv ?? []) }));
  for (const m of p.meta ??= []) m.i ??= [];
  p.leads ??= [];
  p.truncated ??= [];
  return { ...p, index, logs, ...committed(p.leads, logs) };
}

/** Joins the high watermarks of those who led. It falls only when a new leader does not have what was committed. */
function committed(leads: Partition['leads'], logs: Replica[]) {
  const committedT: number[] = [], committedV: number[] = [];
  let now = 0;
  const set = (t: number, v: number) => {
    if (v === now) return;
    committedT.push(t);
    committedV.push(now = v);
  };
  leads.forEach(([since, node, , end, high], i) => {
    set(since, Math.min(Math.max(now, high), end));
    const until = leads[i + 1]?.[0] ?? Infinity, r = logs.find((l) => l.node === node);
    for (let j = r ? upTo(r.highT, since) + 1 : 0; r && j < r.highT.length && r.highT[j] < until; j++) set(r.highT[j], Math.max(now, r.highV[j]));
  });
  return { committedT, committedV };
}
