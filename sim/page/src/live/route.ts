// The lines on which requests and responses travel. They have right angles, and those of one kind share a lane.

import { offsetX, type Column, type Layout } from './layout.ts';
import type { Moving } from './protocol.ts';

export type Point = [number, number];

/** The lane of a column between its producers and its leader. */
export const inletX = (c: Column): number => c.x + c.room + (c.words ? Math.min(9, (c.w - c.room) / 2) : (c.w - c.room) * .4);
/** The lane of a column between its leader and its followers. */
export const followerX = (c: Column): number => c.x + c.w - 2;

/** The way of a request or response, or nothing if an end of it is not on the map. */
export function route(l: Layout, m: Moving): Point[] | undefined {
  if (m.what === 'heartbeat') return beat(l, m);
  const c = l.columns.find((x) => x.partition.name === m.partition);
  if (!c) return undefined;
  switch (m.what) {
    case 'produce': return fromProducer(l, c, m.from, m.to);
    case 'ack':
    case 'refuse': return fromProducer(l, c, m.to, m.from)?.reverse();
    case 'replicate': {
      const from = logEnd(l, c, m.from), to = logEnd(l, c, m.to);
      return from && to && [from, [followerX(c), from[1]], [followerX(c), to[1]], to];
    }
    case 'deliver': {
      const from = logEnd(l, c, m.from), band = l.bands.find((b) => b.group.members.some((x) => x.name === m.to));
      const p = band?.group.positions.find((x) => x.partition === m.partition);
      return from && band && [from, [inletX(c), from[1]], [inletX(c), band.marks + 4], [offsetX(c, p?.offset ?? 0) + 5, band.marks + 4]];
    }
    default: return undefined;
  }
}

function fromProducer(l: Layout, c: Column, producer: string, broker: string): Point[] | undefined {
  const i = l.chips.findIndex((x) => x.producer.name === producer), to = logEnd(l, c, broker), x = inletX(c);
  if (i < 0 || !to) return undefined;
  const chip = l.chips[i];
  return [[chip.x + 8, chip.y + chip.h], [chip.x + 8, l.bus(i)], [x, l.bus(i)], [x, to[1]], to];
}

function logEnd(l: Layout, c: Column, broker: string): Point | undefined {
  const row = l.rows.find((r) => r.node.name === broker), r = c.partition.replicas.find((x) => x.node === broker);
  return row && [offsetX(c, r?.end ?? 0) + 3, row.log + row.logHeight / 2];
}

/** Heartbeats of brokers go to the active controller on the left edge. */
function beat(l: Layout, m: Moving): Point[] | undefined {
  const from = l.rows.find((r) => r.node.name === m.from), to = l.rows.find((r) => r.node.name === m.to);
  return from && to && from !== to ? [[2, from.y + 24], [2, to.y + 24]] : undefined;
}

/** The point after a part of a way, from 0 to 1. */
export function along(way: Point[], part: number): Point {
  const lengths = way.slice(1).map((p, i) => Math.abs(p[0] - way[i][0]) + Math.abs(p[1] - way[i][1]));
  let left = lengths.reduce((a, b) => a + b, 0) * Math.min(1, Math.max(0, part));
  for (let i = 0; i < lengths.length; i++) {
    if (left <= lengths[i] && lengths[i] > 0) {
      const k = left / lengths[i];
      return [way[i][0] + (way[i + 1][0] - way[i][0]) * k, way[i][1] + (way[i + 1][1] - way[i][1]) * k];
    }
    left -= lengths[i];
  }
  return way[way.length - 1];
}
