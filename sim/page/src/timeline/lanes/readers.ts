// Who of a group read the open partition, how far, and what came while nobody did.

import { bold, font, small } from '../../lib/pen.ts';
import { upTo } from '../../lib/series.ts';
import { duration, plural } from '../../lib/text.ts';
import { tone } from '../../lib/tone.ts';
import { beside } from '../notes.ts';
import { acknowledged, endAt, metaAt, replicaOf, type Part } from '../run.ts';
import type { Row, Scene } from '../scene.ts';
import { stairs } from './stairs.ts';

type Height = (offset: number) => number;

/** The stretches in which a member of the story's group had the partition: from, until, client. */
function terms(s: Scene, p: Part): [number, number, number][] {
  const { story, groups } = s.run.doc;
  return (groups[story.group]?.owned ?? []).filter((o) => o[3] === p.index).map((o): [number, number, number] => [o[0], o[1], o[2]]).sort((a, b) => a[0] - b[0]);
}

/** What came while nobody read: the area between what was read and the log end. */
export function backlog(s: Scene, r: Row, p: Part, y: Height): void {
  const { run, axis, pen } = s, { reads } = run, owned = terms(s, p);
  owned.forEach(([since], i) => {
    const free = Math.max(0, ...owned.slice(0, i).map((o) => o[1]));
    if (!i || since - free < 2e5 || axis.x(since) < axis.left || axis.x(free) > axis.right) return;
    let read = 0;
    for (let j = upTo(reads.t, free); j >= 0 && !read; j--) if (reads.partition[j] === p.index) read = reads.offset[j] + reads.count[j];
    const log = replicaOf(p, metaAt(p, free)?.l ?? -1) ?? p.logs[0], came = endAt(log, since) - read;
    if (came <= 0) return;
    const above = Array.from(log.endV, (v) => Math.max(read, v)), edge = stairs(axis, since, log.endT, above, y, read).filter(([x]) => x >= axis.x(free));
    const left = Math.max(axis.left, axis.x(free)), begun = Math.max(read, endAt(log, Math.max(free, axis.from)));
    const shape: [number, number][] = [[left, y(read)], [left, y(begun)], ...edge, [Math.min(axis.right, axis.x(since)), y(read)]];
    pen.area(shape, tone.paper);
    pen.area(shape, pen.hatch(tone.warn, 6), .6);
    const f = font(12, 650), right = Math.min(axis.right, axis.x(since)) - 10;
    const texts = [`nobody reads for ${duration(since - free)}, ${plural(came, 'record waits', 'records wait')}`, `${plural(came, 'record waits', 'records wait')}`].filter((q) => right - pen.width(q, f) > left);
    if (texts.length) s.notes.push({ texts, spots: [.3, .6, .1].map((h) => ({ x: right - pen.width(texts[0], f), y: Math.min(r.y + r.h - 8, Math.max(r.y + 8, y(read + came * h))), until: right })), rank: 3, colour: tone.warn, font: f, behind: tone.paper });
  });
}

/** What each reader got, what it got again, and what the group committed. */
export function readers(s: Scene, r: Row, p: Part, y: Height): void {
  const { run, axis, pen } = s, { reads } = run;
  for (const [since, until, node] of terms(s, p)) {
    let last: [number, number] | null = null;
    for (let i = Math.max(0, upTo(reads.t, Math.max(since, axis.from))); i < reads.t.length && reads.t[i] <= Math.min(until, axis.to); i++) {
      if (reads.partition[i] !== p.index || reads.client[i] !== node || reads.t[i] < axis.from) continue;
      const x = axis.x(reads.t[i]), top = y(reads.offset[i] + reads.count[i]);
      if (reads.count[i] > 1) pen.rect(x - .6, top, 1.2, y(reads.offset[i] + 1) - top, tone.ink);
      pen.rect(x - 1.2, top - 1.2, 2.4, 2.4, tone.ink);
      last = [x, top];
    }
    if (!last) continue;
    const text = 'read by ' + run.name(node), w = pen.width(text, bold);
    const x = Math.max(axis.left + 6, Math.min(last[0], axis.right - 6) - w), right = axis.right - 4;
    s.notes.push({ texts: [text], spots: [17, -14, 30, -27, 43].map((by) => ({ x, y: last![1] + by, until: Math.min(right, x + w + 40) })).filter((q) => q.y > r.y + 6 && q.y < r.y + r.h - 5), rank: 3, font: bold, behind: tone.paper });
  }
  twice(s, p, y);
  committedBy(s, r, p, y);
}

function twice(s: Scene, p: Part, y: Height): void {
  const { run, axis, pen } = s, { reads } = run, again = reads.again.filter((i) => reads.partition[i] === p.index && axis.sees(reads.t[i]));
  for (const i of again) for (const at of [reads.offset[i] + 1, reads.offset[i] + reads.count[i]]) pen.ring(axis.x(reads.t[i]), y(at), 4, tone.bad);
  const i = again.at(-1);
  if (i === undefined) return;
  const text = plural(again.reduce((n, q) => n + reads.count[q], 0), 'record') + ' processed twice', x = axis.x(reads.t[i]), at = y(reads.offset[i] + 1) + 4;
  s.notes.push({ texts: [text], spots: [0, 14, -14].flatMap((by) => beside(s, x, at + by, text, bold, 9)), rank: 2, colour: tone.bad, font: bold, behind: tone.paper });
}

function committedBy(s: Scene, r: Row, p: Part, y: Height): void {
  const { run, axis, pen } = s, { commits: c } = run, t: number[] = [], v: number[] = [];
  for (let i = 0; i < c.t.length; i++) if (c.partition[i] === p.index && c.outcome[i] === acknowledged) {
    t.push(c.t[i]);
    v.push(c.offset[i]);
  }
  if (!t.length) return;
  pen.path(stairs(axis, run.end, t, v, y), tone.soft, 1, [3, 2]);
  const name = run.doc.groups[run.doc.story.group]?.name, spots = [];
  for (const part of [.3, .5, .1, .7]) {
    const x = axis.left + (axis.right - axis.left) * part, i = upTo(t, axis.t(x));
    if (i >= 0) for (const by of [9, -9]) spots.push({ x, y: y(v[i]) + by });
  }
  const inside = spots.filter((q) => q.y > r.y + 5 && q.y < r.y + r.h - 5);
  if (name && axis.right - axis.left > 300) s.notes.push({ texts: ['committed by ' + name], spots: inside, rank: 5, colour: tone.soft, font: small, behind: tone.paper });
}
