// The chart of the open partition: how far each copy was, and what was committed.

import { bold, font, small } from '../../lib/pen.ts';
import { upTo, valueAt, type Column } from '../../lib/series.ts';
import { number, plural } from '../../lib/text.ts';
import { brokerColour, tone } from '../../lib/tone.ts';
import type { Story } from '../model.ts';
import { aboutTxns, committedAt, replicaOf, stableAt, type Part } from '../run.ts';
import type { Row, Scene } from '../scene.ts';
import { lineNames, valueNames } from './names.ts';
import { backlog, readers } from './readers.ts';
import { stairs } from './stairs.ts';

type Loss = Pick<Story, 'from' | 'to' | 'holder' | 'until' | 'count'>;

const dashes = [[], [7, 3], [2, 2.5], [9, 3, 2, 3]];

export function offsets(s: Scene, r: Row): void {
  const { run, axis, pen, view } = s, p = run.parts[r.part], read = view.groupFirst && !p.internal, { story } = run.doc;
  const lost = story.count && story.partition === p.index ? story : null, [low, high] = range(s, p, lost);
  const above = 24, below = 20, y = (v: number) => r.y + r.h - below - (v - low) / (high - low) * (r.h - above - below);
  s.offsetY = y;
  const close = s.near || axis.length < 1e5;
  pen.inside(axis.left, r.y - 2, axis.right - axis.left, r.h + 4, () => {
    const edge = stairs(axis, run.end, p.committedT, p.committedV, y);
    pen.area([[axis.left, r.y + r.h], ...edge, [edge.at(-1)![0], r.y + r.h]], tone.fill);
    if (lost) lostArea(s, p, lost, y);
    if (read) backlog(s, r, p, y);
    p.logs.forEach((log, i) => {
      if (view.broker >= 0 && view.broker !== log.node) return;
      const colour = brokerColour(log.node);
      if (close && !p.quorum) pen.path(stairs(axis, run.end, log.highT, log.highV, y), colour, 1, [1, 2]);
      pen.path(stairs(axis, run.end, log.endT, log.endV, y), colour, 1.75, dashes[i % 4]);
    });
    if (run.concerns(aboutTxns)) stable(s, r, p, y);
    if (read) readers(s, r, p, y);
    if (story.partition === p.index && story.offset >= low && story.offset <= high && !lost) {
      const at = Math.round(y(story.offset)) + .5, texts = [`offset ${number(story.offset)}`], x = axis.right - 4 - pen.width(texts[0], small);
      pen.line(axis.left, at, axis.right, at, tone.bad, 1, [4, 3]);
      s.notes.push({ texts, spots: [x, axis.left + 4, (x + axis.left) / 2].flatMap((left) => [{ x: left, y: at + 8 }, { x: left, y: at - 8 }]), rank: 4, colour: tone.bad, font: small, behind: tone.paper });
    }
  });
  if (close) valueNames(s, r, p, y);
  if (!s.near) {
    if (!read) committedName(s, r, p, y);
    if (!read && !close) lineNames(s, r, p, y);
    const between = lost && lost.from >= low && lost.to <= high ? [lost.from, lost.to] : story.partition === p.index && story.offset > low && story.offset < high ? [story.offset, high] : [high];
    s.marks = [low, ...between];
  }
  if (lost) lossName(s, lost, y);
}

/** Up to where a consumer with read_committed may read. */
function stable(s: Scene, r: Row, p: Part, y: (v: number) => number): void {
  if (!p.txns?.length) return;
  const { axis, run, pen } = s, at = [...p.committedT, ...p.txns.flatMap((x) => [x.from, x.to])].filter((t) => t >= 0).sort((a, b) => a - b), values = at.map((t) => stableAt(p, t));
  pen.path(stairs(axis, run.end, at, values, y), tone.warn, 2, [1, 2]);
  const text = 'last stable offset', spots = [.1, .3, .5, .7].flatMap((part) => {
    const x = axis.left + (axis.right - axis.left) * part, v = y(stableAt(p, axis.t(x)));
    return [{ x, y: v + 10 }, { x, y: v - 10 }];
  }).filter((q) => q.y > r.y + 6 && q.y < r.y + r.h - 6);
  s.notes.push({ texts: [text], spots, rank: 2, colour: tone.warn, font: bold, behind: tone.paper });
}

/** The offsets that the chart shows: of all replicas, or only of those that move, if those that rest would flatten them. */
function range(s: Scene, p: Part, lost: Loss | null): [number, number] {
  const { axis, view, run } = s, ends = p.logs.map((l) => extent(l.endT, l.endV, axis.from, axis.to));
  const all = union(ends), moving = ends.filter(([a, b]) => b > a);
  let [low, high] = all;
  if (moving.length && !lost) {
    const [a, b] = union(moving);
    if (high - low > 12 * (b - a)) [low, high] = [a, b];
  }
  if (view.groupFirst && !p.internal) {
    const { commits: c } = run;
    for (let i = Math.max(0, upTo(c.t, axis.from)); i < c.t.length && c.t[i] <= axis.to; i++) if (c.partition[i] === p.index && c.offset[i] > 0) low = Math.min(low, c.offset[i]);
  }
  if (p.txns?.length && run.concerns(aboutTxns)) low = Math.min(low, stableAt(p, run.doc.story.at));
  if (s.near || axis.length < 1e5) for (const l of p.logs) {
    const [a, b] = extent(l.highT, l.highV, axis.from, axis.to);
    if (a >= low - 3 * (high - low + 5) && !p.quorum) [low, high] = [Math.min(low, a), Math.max(high, b)];
  }
  return high > low ? [low, high] : [Math.max(0, low - 1), low + 1];
}

function extent(times: Column, values: Column, from: number, to: number): [number, number] {
  let low = valueAt(times, values, from), high = low;
  for (let i = Math.max(upTo(times, from), 0); i < times.length && times[i] <= to; i++) {
    low = Math.min(low, values[i]);
    high = Math.max(high, values[i]);
  }
  return [low, high];
}
const union = (list: [number, number][]): [number, number] => [Math.min(...list.map((e) => e[0])), Math.max(...list.map((e) => e[1]))];

/** What was lost, as an area: its height is the number of records, its length the time until they were gone. */
function lostArea(s: Scene, p: Part, lost: Loss, y: (v: number) => number): void {
  const { axis, pen } = s, log = replicaOf(p, lost.holder);
  if (!log) return;
  const capped = Array.from(log.endV, (v) => Math.min(Math.max(v, lost.from), lost.to));
  const edge = stairs(axis, lost.until, log.endT, capped, y, lost.from), right = axis.x(Math.min(lost.until, axis.to));
  if (right < axis.left) return;
  const shape: [number, number][] = [[axis.left, y(lost.from)], ...edge, [right, y(lost.from)]];
  pen.area(shape, tone.badsoft);
  pen.area(shape, pen.hatch(tone.bad, 6), .45);
}

function lossName(s: Scene, lost: Loss, y: (v: number) => number): void {
  const { axis, pen, run } = s, x = Math.min(axis.x(lost.until) - 10, axis.right - 8), f = font(12, 650);
  const since = run.gone.find((i) => run.sent.partition[i] === s.view.open);
  const room = x - Math.max(axis.left, since === undefined ? 0 : axis.x(run.sent.t[since]));
  const text = [`${plural(lost.count, 'acknowledged record')} lost`, `${number(lost.count)} lost`].find((q) => pen.width(q, f) < room);
  if (text) s.notes.push({ texts: [text], spots: [{ x: x - pen.width(text, f), y: Math.min(y(lost.from) - 26, y(lost.from + (lost.to - lost.from) * .25)) }], rank: 0, colour: tone.bad, font: f, behind: tone.paper });
}

/** Offsets beside the chart. */
export function marks(s: Scene, r: Row): void {
  const { pen, axis } = s, y = s.offsetY!;
  let free = Infinity;
  for (const v of s.marks ?? []) {
    const at = y(v);
    if (at > free - 11) continue;
    pen.text(number(v), axis.left - 8, Math.min(at, r.y + r.h - 6), tone.soft, small, 'right');
    pen.line(axis.left - 5, Math.round(at) + .5, axis.left, Math.round(at) + .5, tone.soft);
    free = at;
  }
}

function committedName(s: Scene, r: Row, p: Part, y: (v: number) => number): void {
  const { axis, pen } = s, text = 'committed: below the high watermark', w = pen.width(text, small);
  const high = (x: number) => r.y + r.h - y(committedAt(p, axis.t(x)));
  if (axis.right - axis.left < 440) return;
  for (let x = axis.left + 10; x < axis.right - w; x += 12) {
    if (high(x) < 34 || high(x + w) < 34) continue;
    s.notes.push({ texts: [text], spots: [{ x, y: r.y + r.h - 9 }], rank: 8, colour: tone.soft, font: small, behind: tone.fill });
    return;
  }
}

/** Where a record stands in the chart: its offset, or the border if that is out of view. */
export function heightOf(s: Scene, r: Row, offset: number): { y: number; inside: boolean } {
  const exact = s.offsetY!(offset + .5);
  return { y: Math.min(Math.max(exact, r.y), r.y + r.h), inside: exact >= r.y && exact <= r.y + r.h };
}
