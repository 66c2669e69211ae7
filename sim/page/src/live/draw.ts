// The map on its canvas: the logs of all replicas, and the lines between nodes. Names and buttons are elements
// above the canvas.

import { bold, crisp, font, type Pen } from '../lib/pen.ts';
import { number } from '../lib/text.ts';
import { brokerColour, tone } from '../lib/tone.ts';
import { offsetX, sharedHeight, type Column, type Layout, type Row } from './layout.ts';
import type { Position, Replica, State } from './protocol.ts';
import { followerX, inletX } from './route.ts';
import type { Traffic } from './traffic.ts';
import { cutOff } from './words.ts';

/** Draws everything that changes only with the state. */
export function drawMap(pen: Pen, l: Layout, s: State, keys: boolean, traffic: Traffic): void {
  pen.begin(l.width, l.height);
  for (const r of l.rows) {
    pen.line(0, crisp(r.y), l.width, crisp(r.y), tone.line);
    if (r.node.state !== 'up') pen.area(box(l.left, r.y + 1, l.width - l.left, r.h - 1), pen.hatch(tone.bad), .2);
    else if (r.node.fenced || cutOff(r.node, s)) pen.area(box(l.left, r.y + 1, l.width - l.left, r.h - 1), pen.hatch(tone.warn, 9), .25);
  }
  pen.line(0, crisp(l.floor), l.width, crisp(l.floor), tone.line);
  const same = keys ? sameStart(s) : 0;
  l.chips.forEach((_, i) => sendLines(pen, l, s, i));
  for (const c of l.columns) {
    followerLines(pen, l, c);
    for (const r of l.rows) {
      const replica = c.partition.replicas.find((x) => x.node === r.node.name);
      if (replica) log(pen, l, c, r, replica, keys, same);
    }
  }
  for (const b of l.bands) {
    if (b.y > l.floor) pen.line(0, crisp(b.y), l.width, crisp(b.y), tone.faint);
    for (const p of b.group.positions) {
      const c = l.columns.find((x) => x.partition.name === p.partition);
      if (!c || p.offset < 0) continue;
      if (b.group.protocol === 'share') {
        shared(pen, c, b.marks + 1, p);
        continue;
      }
      const from = l.rows.find((r) => r.node.name === traffic.reads.get(`${p.partition} ${p.owner}`));
      if (from && p.owner) pen.path([[inletX(c), from.log + from.logHeight / 2], [inletX(c), b.marks + 4], [offsetX(c, p.offset) + 5, b.marks + 4]], tone.line);
      reader(pen, c, b.marks, p.offset, p.committed);
    }
  }
}

const box = (x: number, y: number, w: number, h: number): [number, number][] => [[x, y], [x + w, y], [x + w, y + h], [x, y + h]];

/** From a producer to the columns that it writes to. */
function sendLines(pen: Pen, l: Layout, s: State, producer: number): void {
  const chip = l.chips[producer], y = crisp(l.bus(producer)), from = crisp(chip.x + 8);
  const crowded = l.crowded ? tone.line : tone.bar;
  let left = from, right = from;
  for (const t of chip.producer.to) {
    const c = l.columns.find((x) => x.partition.name === t.partition);
    if (!c || !(t.rate || t.waiting)) continue;
    const row = l.rows.find((r) => r.node.name === c.partition.leader), x = crisp(inletX(c));
    // Records that got no result for half a second are worth a look.
    const stuck = t.waiting > 0 && s.at - (t.since || s.at) > 5e5;
    const dead = stuck && (!row || row.node.state !== 'up' || cutOff(row.node, s));
    const colour = dead ? tone.bad : stuck ? tone.warn : crowded, end = row ? row.log + row.logHeight / 2 : l.heads + 30;
    pen.path([[x, y], [x, end], ...(row ? [[offsetX(c, c.partition.end) + 3, end] as [number, number]] : [])], colour, 1, dead ? [2, 3] : []);
    left = Math.min(left, x);
    right = Math.max(right, x);
  }
  if (left < right) {
    pen.line(from, chip.y + chip.h, from, y, crowded);
    pen.line(left, y, right, y, crowded);
  }
}

/** From the leader of a partition to its followers. */
function followerLines(pen: Pen, l: Layout, c: Column): void {
  const p = c.partition, lead = l.rows.findIndex((r) => r.node.name === p.leader);
  if (lead < 0 || l.rows[lead].node.state !== 'up') return;
  const from = l.rows[lead], x = crisp(followerX(c)), colour = brokerColour(lead), y = from.log + from.logHeight / 2 + (c.words ? 5 : 0);
  for (const r of p.replicas) {
    const row = l.rows.find((q) => q.node.name === r.node);
    if (!row || row === from) continue;
    const cut = row.node.state !== 'up' || row.node.cutFrom?.includes(p.leader) || from.node.cutFrom?.includes(r.node), to = row.log + row.logHeight / 2;
    pen.c.globalAlpha = cut ? .5 : c.words ? .8 : .5;
    pen.path([[offsetX(c, p.end) + 3, y], [x, y], [x, to], [offsetX(c, r.end) + 3, to]], colour, 1, cut ? [2, 3] : []);
    pen.c.globalAlpha = 1;
  }
}

/** The log of one replica: full cells are committed, outlined ones are not. */
function log(pen: Pen, l: Layout, c: Column, row: Row, r: Replica, keys: boolean, same: number): void {
  const p = c.partition, y = row.log, h = row.logHeight, colour = brokerColour(l.rows.indexOf(row));
  const leads = p.leader === r.node, wide = c.cell > 20 && keys;
  pen.c.globalAlpha = row.node.state === 'up' ? 1 : .45;
  const first = Math.max(c.from, p.start), committed = Math.max(first, Math.min(p.hw, r.end));
  pen.c.globalAlpha = (leads ? .95 : .42) * (row.node.state === 'up' ? 1 : .45);
  cells(c, first, committed, (x, w) => pen.rect(x, y, w, h, colour));
  pen.c.globalAlpha = row.node.state === 'up' ? 1 : .45;
  pen.c.strokeStyle = colour;
  pen.c.lineWidth = 1;
  cells(c, committed, r.end, (x, w) => {
    pen.rect(x, y, w, h, tone.paper);
    if (w > 2.5) pen.c.strokeRect(x + .5, y + .5, w - 1, h - 1); else pen.line(x + .5, y, x + .5, y + h, colour);
  });
  // An empty log is a line. A triangle points to one that ends before the offsets that are shown.
  if (r.end <= first && r.end > p.start) pen.area([[c.x, y + h / 2], [c.x + 6, y + h / 2 - 5], [c.x + 6, y + h / 2 + 5]], colour);
  else if (r.end <= first) pen.line(c.x + .5, y, c.x + .5, y + h, colour);
  if (wide) keysOf(pen, c, row, r, leads, same);
  if (leads && !c.words) pen.rect(c.x, y + h + 2, Math.max(4, offsetX(c, r.end) - c.x), 2, colour);
  pen.c.globalAlpha = 1;

  if (p.hw > 0 && r.end >= p.hw) pen.line(offsetX(c, p.hw) - .5, y - (leads ? 8 : 4), offsetX(c, p.hw) - .5, y + h + 3, tone.ink, 1.5);
  if (c.words) wordsOf(pen, c, row, r, leads);
}

/** The places of the records from one offset to another. Where they are too narrow to be seen, there is one place for all. */
function cells(c: Column, from: number, to: number, draw: (x: number, width: number) => void): void {
  if (from >= to) return;
  if (c.cell < 2) return draw(offsetX(c, from), Math.max(1, offsetX(c, to) - offsetX(c, from)));
  const gap = c.cell > 5 ? 1.5 : c.cell > 3.5 ? 1 : .6;
  for (let o = from; o < to; o++) draw(offsetX(c, o), c.cell - gap);
}

function keysOf(pen: Pen, c: Column, row: Row, r: Replica, leads: boolean, same: number): void {
  for (const x of c.partition.records) {
    if (x.offset < c.from || x.offset >= r.end || !(x.key || x.control)) continue;
    const committed = x.offset < c.partition.hw;
    pen.text(short(pen, x.control ?? x.key ?? '', c.cell - 2.5, same), offsetX(c, x.offset) + (c.cell - 1.5) / 2, row.log + row.logHeight / 2 + .5,
      leads && committed ? tone.paper : tone.ink, font(10, 600), 'center');
  }
}

/** A key in a width. If all keys begin with the same letters, the end of a long one tells more. */
function short(pen: Pen, key: string, width: number, same: number): string {
  if (same < 2 || pen.width(key, font(10, 600)) <= width) return fit(pen, key, width);
  let end = [...key.slice(-20)];
  while (end.length > 1 && pen.width('…' + end.join(''), font(10, 600)) > width) end = end.slice(1);
  return '…' + end.join('');
}

/** How many letters all keys begin with. */
function sameStart(s: State): number {
  const keys = s.partitions.flatMap((p) => p.records.flatMap((r) => r.key ?? [])), first = keys[0] ?? '';
  let n = first.length;
  for (const k of keys) if (k !== first) while (!k.startsWith(first.slice(0, n))) n--;
  return n < first.length ? n : 0;
}

/** The text, or its beginning, in a width. */
export function fit(pen: Pen, s: string, width: number, f = font(10, 600)): string {
  if (pen.width(s, f) <= width) return s;
  const letters = [...s.slice(0, 40)];
  while (letters.length > 1 && pen.width(letters.join('') + '…', f) > width) letters.pop();
  return letters.join('') + (width > 30 ? '…' : '');
}

/** The words below a log, and the high watermark above that of the leader. */
function wordsOf(pen: Pen, c: Column, row: Row, r: Replica, leads: boolean): void {
  const p = c.partition, y = row.log + row.logHeight + 10, behind = p.end - r.end, room = c.room;
  if (leads) pen.label(room > 84 ? `leader, epoch ${p.epoch}` : 'leader', c.x, y, tone.ink, bold);
  else if (r.leads && row.node.state === 'up') pen.label('acts as leader', c.x, y, tone.bad, bold);
  else if (r.inSync) pen.label('in sync', c.x, y, tone.soft);
  else pen.label(behind > 0 && room > 124 ? `out of sync, ${number(behind)} behind` : 'out of sync', c.x, y, tone.warn, bold);
  const wide = leads ? 96 : r.inSync ? 60 : 140;
  if (room - wide > 20 && r.end > 0) pen.label(number(r.end), c.x + room, y, tone.soft, font(), 'right');
  if (leads && row.h >= 84 && room > 110 && p.hw > 0) {
    const x = offsetX(c, p.hw) + 1, s = `high watermark ${number(p.hw)}`, left = x - c.x < pen.width(s);
    pen.label(s, left ? c.x : x, row.log - 14, tone.soft, font(), left ? 'left' : 'right');
  }
}

/** Where a group reads: a triangle at its position, and a line back to what it has committed. */
function reader(pen: Pen, c: Column, y: number, offset: number, committed: number): void {
  const x = offsetX(c, offset), from = offsetX(c, Math.max(0, committed));
  if (committed < offset && x - from > 1) {
    pen.line(from, y + 6.5, x, y + 6.5, tone.ink, 1, [2, 2]);
    pen.line(from, y + 3, from, y + 10, tone.ink);
  }
  pen.area([[x - 4.5, y + 8], [x, y], [x + 4.5, y + 8]], tone.ink);
}

/** The records of a share group. One that is held has the number of its holder; ×2 is a second delivery. */
function shared(pen: Pen, c: Column, y: number, p: Position): void {
  const h = sharedHeight, first = Math.max(c.from, c.partition.start);
  cells(c, first, Math.min(p.offset, c.partition.hw), (x, w) => pen.rect(x, y, w, h, tone.faint));
  for (const r of p.records ?? []) {
    const again = r.deliveries > 1 ? `×${r.deliveries}` : '', number = r.holder?.match(/\d+$/)?.[0] ?? '';
    cells(c, Math.max(first, r.first), r.last + 1, (x, w) => {
      const word = (text: string, colour: string) => { if (pen.width(text, font(10, 600)) < w) pen.text(text, x + w / 2, y + h / 2 + .5, colour, font(10, 600), 'center'); };
      switch (r.state) {
        case 'acquired':
          pen.rect(x, y, w, h, again ? tone.warn : tone.ink);
          return word(w > 20 ? number + again : number, tone.paper);
        case 'acknowledged': return pen.rect(x, y, w, h, tone.faint);
        case 'available':
          if (!r.deliveries) return;
          pen.path([...box(x + .5, y + .5, w - 1, h - 1), [x + .5, y + .5]], tone.warn);
          return word(`×${r.deliveries}`, tone.warn);
        default:
          pen.rect(x, y, w, h, tone.bad);
          return word('✕', tone.paper);
      }
    });
  }
}
