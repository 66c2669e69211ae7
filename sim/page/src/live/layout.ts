// Where everything stands on the map: brokers are rows, partitions are columns, producers stand above them and
// consumer groups below. Offsets go to the right, and an offset has the same place on every broker.

import type { Group, Member, Node, Partition, Producer, State } from './protocol.ts';

/** What the map has room for. */
export interface View {
  width: number;
  /** The height that fits in the window. The map may need more. */
  height: number;
  /** The partition that the reader has opened: it gets more room than the others. */
  open?: string;
  /** Cells have room for the keys of records. */
  keys: boolean;
}

export interface Chip { producer: Producer; x: number; y: number; w: number; h: number }

export interface Column {
  partition: Partition;
  x: number;
  w: number;
  /** Width of the logs. To the right of it run the lines to other nodes. */
  room: number;
  cell: number;
  /** The first offset that is shown. */
  from: number;
  /** There is room for words below the logs. */
  words: boolean;
}

export interface Row { node: Node; y: number; h: number; log: number; logHeight: number }

/** Neighbouring partitions with the same owner. */
export interface Share { owner: string; partitions: string[]; x: number; w: number; lag: number; skipped: number; words: boolean }

export interface Band {
  group: Group;
  y: number;
  h: number;
  /** Height of the triangles that show how far the group has read. */
  marks: number;
  shares: Share[];
  idle: Member[];
}

export interface Layout {
  width: number;
  height: number;
  /** Width of the names to the left, 0 on a narrow screen, where names have lines of their own. */
  left: number;
  chips: Chip[];
  /** Height of the line on which the records of a producer go to their columns. */
  bus: (producer: number) => number;
  heads: number;
  /** Columns are too narrow for the names of partitions: topics have their names once. */
  crowded: boolean;
  columns: Column[];
  rows: Row[];
  bands: Band[];
  /** End of the last row. */
  floor: number;
}

const names = 162;
const title = 22;
/** Height of the records of a share group. */
export const sharedHeight = 16;

export function layout(s: State, v: View): Layout {
  const small = v.width < 600, left = small ? 0 : names, line = small ? title : 0;
  const brokers = s.nodes;
  const chips = chipsOf(s.producers, left, line, v.width, small);
  const lanes = Math.min(6, s.producers.length), above = chips.length ? chips[chips.length - 1].y + chips[0].h : line + (small ? 8 : 30);
  const { columns, crowded } = columnsOf(s.partitions, left, v, small);
  const heads = above + 8 + lanes * 3, top = heads + 38;

  const bandHeight = (g: Group) => (small ? 66 : 52) + (g.protocol === 'share' ? sharedHeight : idleOf(g).length ? 20 : 0);
  const below = s.groups.reduce((sum, g) => sum + bandHeight(g), 0) + 26;
  const least = small ? 70 : brokers.length > 6 ? 40 : 48, most = small ? 84 : 136;
  const h = Math.floor(Math.min(most, Math.max(least, (v.height - top - below) / Math.max(1, brokers.length))));
  const logHeight = h < 70 ? 16 : 24;
  const rows = brokers.map((node, i) => {
    const y = top + i * h;
    return { node, y, h, logHeight, log: small ? y + 30 : Math.round(y + (h - logHeight) / 2 - (h < 70 ? 4 : 2)) };
  });

  const floor = top + h * brokers.length;
  let y = floor;
  const bands = s.groups.map((group) => {
    const band = { group, y, h: bandHeight(group), marks: y + (small ? title : 3), shares: sharesOf(group, columns, crowded), idle: idleOf(group) };
    y += band.h;
    return band;
  });
  return { width: v.width, height: y + 26, left, chips, heads, crowded, columns, rows, bands, floor, bus: (i) => above + 5 + (i % 6) * 3 };
}

function chipsOf(producers: Producer[], left: number, line: number, width: number, small: boolean): Chip[] {
  const least = small ? 84 : 118, gap = 8, perRow = Math.max(1, Math.floor((width - left + gap) / (least + gap)));
  const n = Math.min(perRow, Math.max(producers.length, small ? 2 : 4)), w = (width - left + gap) / n - gap, h = 34;
  return producers.map((producer, i) => ({ producer, x: left + (i % n) * (w + gap), y: line + Math.floor(i / n) * (h + 4), w, h }));
}

/** Columns with the same width, as long as each has room for its name. Otherwise the open one gets more. */
function columnsOf(partitions: Partition[], left: number, v: View, small: boolean): { columns: Column[]; crowded: boolean } {
  const n = partitions.length, wide = v.width - left, named = small ? 80 : 104;
  let gap = small ? 8 : 20;
  let even = (wide - gap * (n - 1)) / n;
  const crowded = even < named;
  if (crowded) {
    gap = small || n > 12 ? 4 : 8;
    even = (wide - gap * (n - 1)) / n;
  }
  const opened = crowded ? partitions.findIndex((p) => p.name === v.open) : -1;
  const big = Math.max(even, Math.min(190, wide * (small ? .34 : .25)));
  const rest = opened < 0 ? even : (wide - gap * (n - 1) - big) / (n - 1);
  let x = left;
  const columns = partitions.map((partition, i) => {
    const w = Math.min(i === opened ? big : rest, 420), roomy = w >= 60;
    const room = w - (w >= named && !small ? 22 : roomy ? 12 : Math.min(9, w / 3));
    // A key needs 29 pixels; without keys a cell is as narrow as it can be and still be seen. When many records
    // wait for replicas, all of them are shown.
    const last = Math.max(partition.end, ...partition.replicas.map((r) => r.end)), open = last - partition.hw;
    const count = Math.max(2, Math.floor(room / (roomy && v.keys ? 29 : roomy ? 6 : 3)), Math.min(Math.ceil(open * 1.25), room * 4));
    const column = { partition, x, w, room, cell: room / count, from: Math.max(0, last - count), words: roomy };
    x += w + gap;
    return column;
  });
  return { columns, crowded };
}

/** Consumers that own nothing. During a rebalance that is only notable for those outside the group. */
function idleOf(g: Group): Member[] {
  return g.members.filter((m) => g.protocol !== 'share' && m.state !== 'closed' && !m.partitions.length && (m.outside || g.state === 'stable'));
}

function sharesOf(g: Group, columns: Column[], crowded: boolean): Share[] {
  const shares: Share[] = [];
  if (g.protocol === 'share') return shares;
  let before = -2;
  columns.forEach((c, i) => {
    const p = g.positions.find((q) => q.partition === c.partition.name);
    if (!p) return;
    const last = shares[shares.length - 1];
    if (last && before === i - 1 && last.owner === p.owner && crowded) {
      last.w = c.x + c.w - last.x;
      last.partitions.push(p.partition);
      last.lag += p.lag;
      last.skipped += p.skipped ?? 0;
      last.words ||= last.w > 60;
    } else {
      shares.push({ owner: p.owner, partitions: [p.partition], x: c.x, w: c.w, lag: p.lag, skipped: p.skipped ?? 0, words: c.w > 60 });
    }
    before = i;
  });
  return shares;
}

/** The place of an offset in a column. Offsets outside of what is shown are at its edge. */
export function offsetX(c: Column, offset: number): number {
  return c.x + Math.min(Math.max(0, offset - c.from) * c.cell, c.room);
}

/** The record under a point of the map, if there is one. */
export function recordAt(l: Layout, x: number, y: number): { column: Column; row: Row; offset: number } | undefined {
  const column = l.columns.find((c) => x >= c.x && x < c.x + c.room);
  const row = l.rows.find((r) => y >= r.log - 4 && y <= r.log + r.logHeight + 4);
  const replica = column?.partition.replicas.find((r) => r.node === row?.node.name);
  if (!column || !row || !replica) return undefined;
  const offset = Math.floor(column.from + (x - column.x) / column.cell);
  return offset >= column.partition.start && offset < replica.end ? { column, row, offset } : undefined;
}
