// Lanes for the nodes of the cluster: who was up, paused, cut off or out of service, and which one controlled.

import { font } from '../../lib/pen.ts';
import { brokerColour, tone } from '../../lib/tone.ts';
import { beside } from '../notes.ts';
import { lives, pieces } from '../run.ts';
import { bar, type Row, type Scene } from '../scene.ts';

export function broker(s: Scene, r: Row): void {
  const { run, axis, pen } = s, node = run.doc.nodes[r.node], colour = brokerColour(r.node), mid = r.y + r.h / 2;
  for (const [from, to, life] of pieces(node.life, run.end)) {
    if (life === lives.down) bar(s, r, from, to, 'gone', colour, ['down']);
    else if (life === lives.paused) bar(s, r, from, to, 'hatched', colour, ['paused']);
    else if (life === lives.stopping) bar(s, r, from, to, 'hollow', colour, ['stopping']);
    else serving(s, r, from, to, colour);
  }
  cuts(s, r, colour);
  for (const d of new Map(run.doc.disks.filter((x) => x.n === r.node && axis.sees(x.t)).map((x) => [x.t + x.what, x])).values()) { // once for all partitions
    pen.cross(axis.x(d.t), mid, 3.5, tone.bad, 2);
    const text = d.what === 'lost' ? 'unsynced data lost' : `disk ${d.what}`;
    s.notes.push({ texts: [text], spots: beside(s, axis.x(d.t), mid, text, font(), 7), rank: 2, colour: tone.bad, behind: tone.paper });
  }
  if (run.concerns(/unclean/i)) for (const [t, clean] of node.joins?.slice(1) ?? []) if (axis.sees(t) && !clean) {
    const texts = ['registered after an unclean shutdown', 'unclean shutdown'];
    pen.rect(axis.x(t) - 1, r.y - 1, 2, r.h + 2, tone.ink);
    s.notes.push({ texts, spots: [{ x: axis.x(t) + 5, y: mid }, { x: axis.x(t) - 6 - pen.width(texts[0]), y: mid }], rank: 2, behind: tone.paper });
  }
  for (const [t, life] of node.life) if (life === lives.down && t > 0 && axis.sees(t)) pen.cross(axis.x(t), mid, 4, tone.bad, 2);
}

/** A process that runs, with the stretches in which the controller has it fenced. */
function serving(s: Scene, r: Row, from: number, to: number, colour: string): void {
  const { run, axis, pen } = s, fence = run.doc.nodes[r.node].fence;
  for (const [a, b, fenced] of fence?.length ? pieces(fence, run.end) : [[from, to, 0]]) {
    const since = Math.max(from, a), until = Math.min(to, b);
    if (until <= since) continue;
    if (fenced) bar(s, r, since, until, 'hollow', colour, run.doc.run.outside ? ['not in the metadata', 'missing'] : ['up, fenced: may lead nothing', 'up, fenced', 'fenced']);
    else pen.rect(axis.x(since), r.y + r.h / 2 - 2, axis.x(until) - axis.x(since), 4, colour);
  }
}

/** Nodes that cannot reach several others, or their only one. */
function cuts(s: Scene, r: Row, colour: string): void {
  const { run } = s, by = new Map<string, Set<number>>();
  for (const [from, to, a, b] of run.doc.cuts) {
    if (a !== r.node && b !== r.node) continue;
    const key = `${from}/${to}`, others = by.get(key) ?? new Set();
    by.set(key, others.add(a === r.node ? b : a));
  }
  for (const [key, others] of by) {
    if (others.size < 2 && !others.has(-1) && run.brokers.length > 2) continue;
    const [from, to] = key.split('/').map(Number);
    bar(s, r, from, to, 'hatched', colour, others.has(-1) ? ['cut off from all'] : [`cut off from ${run.names([...others])}`, 'cut off']);
  }
}

export function controller(s: Scene, r: Row): void {
  for (const [from, to, node] of pieces(s.run.doc.controller, s.run.end)) {
    if (node < 0) bar(s, r, from, to, 'gone', tone.bad, ['none active', 'none']);
    else bar(s, r, from, to, 'quiet', brokerColour(node), [s.run.name(node)]);
  }
}
