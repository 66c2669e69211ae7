// Lanes for producers, consumers and users' services.

import { bold, crisp, font, small } from '../../lib/pen.ts';
import { duration } from '../../lib/text.ts';
import { tone } from '../../lib/tone.ts';
import type { Effect } from '../model.ts';
import { beside } from '../notes.ts';
import { acknowledged, lives, lost, pieces, type Run } from '../run.ts';
import { bar, type Row, type Scene } from '../scene.ts';

/** Fewer records than this are drawn one by one. */
const few = 160;

const indexes = new WeakMap<Run, Map<number, number[]>>();
/** The records of a producer, in the order in which it sent them. */
function sentBy(run: Run, node: number): number[] {
  let all = indexes.get(run);
  if (!all) {
    indexes.set(run, all = new Map());
    for (let i = 0; i < run.sent.t.length; i++) {
      const of = all.get(run.sent.client[i]);
      if (of) of.push(i); else all.set(run.sent.client[i], [i]);
    }
  }
  return all.get(node) ?? [];
}

export function producer(s: Scene, r: Row): void {
  const { run, view, axis } = s, { sent } = run;
  const mine = sentBy(run, r.node).filter((i) => view.only < 0 || sent.partition[i] === view.only);
  const shown = mine.filter((i) => sent.t[i] <= axis.to && (sent.took[i] < 0 || sent.t[i] + sent.took[i] >= axis.from));
  if (shown.length < few) single(s, r, shown); else columns(s, r, shown);
  transactions(s, r.node, r.y + r.h);
  const answers = mine.filter((i) => sent.outcome[i] === acknowledged).map((i) => sent.t[i] + sent.took[i]);
  gaps(s, r, answers.sort((a, b) => a - b), 'no acknowledgement');
}

/** Each record from its sending to its answer. */
function single(s: Scene, r: Row, shown: number[]): void {
  const { run, axis, pen } = s, { sent } = run;
  shown.forEach((i, k) => {
    const y = r.y + 6 + (k % 7) * 4.5, a = axis.x(sent.t[i]), b = sent.took[i] < 0 ? axis.right : axis.x(sent.t[i] + sent.took[i]);
    const colour = sent.fate[i] === lost ? tone.bad : tone.soft;
    pen.line(a, y, Math.max(b, a + 1), y, colour, 1, sent.took[i] < 0 ? [2, 2] : []);
    if (sent.fate[i] === lost || sent.outcome[i] === 2) pen.cross(b, y, 2.2, colour, 1.2);
    else if (sent.outcome[i] === acknowledged) pen.dot(b, y, 1.8, colour);
  });
}

/** How many records were sent, a column for every few pixels. */
function columns(s: Scene, r: Row, shown: number[]): void {
  const { run, axis, pen } = s, { sent } = run, wide = 4, n = Math.ceil((axis.right - axis.left) / wide);
  const kept = new Float64Array(n), gone = new Float64Array(n), base = r.y + r.h - 1;
  let most = 1;
  for (const i of shown) {
    const k = Math.floor((axis.x(sent.t[i]) - axis.left) / wide);
    if (k < 0 || k >= n) continue;
    (sent.fate[i] === lost ? gone : kept)[k]++;
    most = Math.max(most, kept[k] + gone[k]);
  }
  for (let k = 0; k < n; k++) {
    const x = axis.left + k * wide, all = (kept[k] + gone[k]) / most * (r.h - 15), bad = gone[k] ? Math.max(2, all * gone[k] / (kept[k] + gone[k])) : 0;
    pen.rect(x, base - all, wide - 1, all - bad, tone.bar);
    pen.rect(x, base - bad, wide - 1, bad, tone.bad);
  }
  pen.line(axis.left, base + .5, axis.right, base + .5, tone.line);
}

/** The transactions of a client, hatched if they were not committed. */
export function transactions(s: Scene, node: number, y: number): void {
  for (const x of s.run.doc.txns) {
    if (x.client !== node) continue;
    const good = x.result === 'committed';
    bar(s, { y, h: 6 }, x.from, x.to, good ? 'quiet' : 'hatched', good ? tone.bar : tone.warn);
  }
}

/** How long nothing happened, as a measure above the columns. */
function gaps(s: Scene, r: Row, at: ArrayLike<number>, what: string): void {
  const { axis, pen } = s, y = r.y + 6;
  for (let i = 1; i < at.length; i++) {
    const long = at[i] - at[i - 1];
    if (long < 8e5) continue;
    const a = axis.x(at[i - 1]), b = axis.x(at[i]), from = Math.max(a, axis.left), to = Math.min(b, axis.right);
    if (to <= from) continue;
    const text = [`${what} for ${duration(long)}`, duration(long)].find((q) => pen.width(q) + 14 < to - from);
    pen.line(a, crisp(y), b, crisp(y), tone.soft);
    for (const x of [a, b]) pen.line(crisp(x), y - 3, crisp(x), y + 4, tone.soft);
    if (!text) continue;
    const mid = (from + to) / 2, w = pen.width(text) + 8;
    pen.rect(mid - w / 2, y - 6, w, 13, tone.paper);
    pen.text(text, mid, y + .5, tone.soft, font(), 'center');
  }
}

/** A consumer that is in no group. */
export function consumer(s: Scene, r: Row): void {
  const { run, view, axis, pen } = s, { reads } = run, wide = 3, n = Math.ceil((axis.right - axis.left) / wide);
  const got = new Float64Array(n), base = r.y + r.h - 1, at: number[] = [];
  let most = 1;
  for (let i = 0; i < reads.t.length; i++) {
    if (reads.client[i] !== r.node || (view.only >= 0 && reads.partition[i] !== view.only)) continue;
    at.push(reads.t[i]);
    const k = Math.floor((axis.x(reads.t[i]) - axis.left) / wide);
    if (k >= 0 && k < n) most = Math.max(most, got[k] += reads.count[i]);
  }
  for (let k = 0; k < n; k++) {
    const h = Math.sqrt(got[k] / most) * (r.h - 12);
    if (got[k]) pen.rect(axis.left + k * wide, base - h, wide - 1, h, tone.bar);
  }
  pen.line(axis.left, base + .5, axis.right, base + .5, tone.line);
  gaps(s, r, at, 'nothing read');
}

/** A process outside the cluster: its life, and what it did in the outside world. */
export function service(s: Scene, r: Row): void {
  alive(s, r.node, r.y + 7);
  effects(s, r.node, r.y + 14);
  deaths(s, r.node, r.y + 7);
}

/** What a service did in the outside world, in a line of its own: with words where there is room. */
export function effects(s: Scene, node: number, y: number): void {
  const { run, axis, pen } = s, mine = run.doc.effects.filter((e) => e.n === node && axis.sees(e.t));
  const put = (e: Effect, next: number) => {
    const x = axis.x(e.t), about = e.wrong || (e.record >= 0 && e.record === run.doc.story.record), f = about ? bold : small;
    if (!about && x + 10 + pen.width(e.s, f) > next) return; // it would cover the next one
    s.notes.push({ texts: [e.s], spots: about ? beside(s, x, y + 5, e.s, f) : [{ x: x + 6, y: y + 5 }], rank: e.wrong ? 1 : about ? 2 : 7, colour: e.wrong ? tone.bad : about ? tone.ink : tone.soft, font: f, behind: tone.paper });
  };
  for (const e of mine) if (!e.wrong) pen.rect(axis.x(e.t) - .6, y + 1, 1.2, 7, tone.ink);
  mine.forEach((e, i) => {
    if (e.wrong) pen.cross(axis.x(e.t), y + 5, 4, tone.bad, 2);
    if (e.wrong || e.record === run.doc.story.record || mine.length < 30) put(e, mine[i + 1] ? axis.x(mine[i + 1].t) : axis.right);
  });
}

/** When a client's process was there. */
export function alive(s: Scene, node: number, y: number): void {
  const { run, axis, pen } = s;
  for (const [from, to, life] of pieces(run.doc.nodes[node].life, run.end)) {
    const a = Math.max(axis.x(from), axis.left), b = Math.min(axis.x(to), axis.right);
    if (b <= a) continue;
    if (life === lives.up || life === lives.stopping) pen.rect(a, y - .5, b - a, 1, tone.bar);
    if (life === lives.paused) bar(s, { y: y - 7, h: 14 }, from, to, 'hatched', tone.soft, ['paused']);
    if (life === lives.down) pen.line(a, y, b, y, tone.bad, 1, [2, 3]);
  }
}

/** The ends of a client's process: drawn last, over what it did until then. */
export function deaths(s: Scene, node: number, y: number): void {
  const { run, axis, pen } = s;
  for (const [from, to, life] of pieces(run.doc.nodes[node].life, run.end)) {
    if (life !== lives.down || from <= 0 || to < axis.from || from > axis.to) continue;
    const x = Math.max(axis.x(from), axis.left);
    if (Math.min(axis.x(to), axis.right) - x > 44) s.notes.push({ texts: ['down'], spots: [{ x: x + 10, y, until: Math.min(axis.x(to), axis.right) }], rank: 3, colour: tone.bad, behind: tone.paper });
    if (axis.sees(from)) pen.cross(x, y, 4, tone.bad, 2);
  }
}
