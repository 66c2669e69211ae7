// What a lane is drawn with: a stretch of time on a part of the canvas. With the close-up there are two of them.

import type { TimeAxis } from '../lib/axis.ts';
import { font, type Pen } from '../lib/pen.ts';
import { tone } from '../lib/tone.ts';
import type { Run } from './run.ts';
import type { View } from './view.ts';

export type Kind = 'head' | 'more' | 'violations' | 'faults' | 'broker' | 'controller' | 'offsets' | 'replica' | 'requests' | 'partition' | 'producer' | 'consumer' | 'generations' | 'member' | 'service' | 'output' | 'chart';

export interface Row {
  kind: Kind;
  y: number;
  h: number;
  title: string;
  node: number;
  part: number;
  group: number;
  chart: number;
  text: string;
}

export interface Note {
  /** What it says: the first text that fits. */
  texts: string[];
  /** Where it may begin, at the height of its middle. With until it may move to the right as long as it ends before that. */
  spots: { x: number; y: number; until?: number }[];
  /** The lower, the more important: 0 stands where it is. */
  rank: number;
  colour?: string;
  font?: string;
  /** The colour behind the letters; none for a text on a coloured bar. */
  behind?: string;
}

export interface Scene {
  run: Run;
  view: View;
  pen: Pen;
  axis: TimeAxis;
  /** Is this the close-up? */
  near: boolean;
  /** In which line of its lane each fault, violation and request stands; -1 if it is not shown. */
  lines: { faults: number[]; violations: number[]; requests: number[] };
  /** The height of an offset in the chart. */
  offsetY?: (offset: number) => number;
  /** The offsets that are written beside the chart. */
  marks?: number[];
  /** The texts on the lanes, see notes.ts. */
  notes: Note[];
  /** Upright lines that texts avoid: x, from y, to y. */
  posts: [number, number, number][];
  /** Where the numbers of the steps stand: x, and the index of the step. */
  numbers: [number, number][];
}

/** How a stretch of a lane looks: what is as it should be is quiet. */
export type Look = 'full' | 'quiet' | 'hollow' | 'hatched' | 'gone';

/** A stretch of a lane with its name inside: the first of the names that fits. */
export function bar(s: Scene, r: { y: number; h: number }, from: number, to: number, look: Look, colour: string, names: string[] = []): void {
  const { axis, pen } = s, x = Math.max(axis.x(from), axis.left - 2), w = Math.min(axis.x(to), axis.right + 2) - x, y = r.y + 1, h = r.h - 2;
  if (to <= from || w <= 0) return;
  if (look === 'full') pen.rect(x, y, Math.max(w - .5, 1), h, colour);
  else if (look === 'quiet') {
    pen.c.globalAlpha = .2;
    pen.rect(x, y, Math.max(w - 1, 1), h, colour);
    pen.c.globalAlpha = 1;
    pen.rect(x, y + h - 2, Math.max(w - 1, 1), 2, colour);
  } else {
    pen.rect(x, y, w, h, tone.paper);
    if (look !== 'hollow') {
      pen.c.globalAlpha = look === 'gone' ? .7 : 1;
      pen.c.fillStyle = pen.hatch(look === 'gone' ? tone.bad : colour, 4);
      pen.c.fillRect(x, y, Math.max(w, 1), h);
      pen.c.globalAlpha = 1;
    }
    if (look !== 'gone') {
      pen.c.strokeStyle = colour;
      pen.c.lineWidth = 1;
      pen.c.strokeRect(x + .5, y + .5, Math.max(w - 1, 1), h - 1);
    }
  }
  const left = Math.max(x, axis.left) + 6, behind = look === 'hatched' || look === 'gone' ? tone.paper : undefined;
  if (names.length) s.notes.push({
    texts: names, spots: [{ x: left, y: r.y + r.h / 2 + .5, until: Math.min(x + w, axis.right) - 5 }], rank: 4, font: font(10.5, 500), behind,
    colour: look === 'full' ? tone.paper : look === 'gone' ? tone.bad : tone.ink,
  });
}

/** Puts things that would touch each other into different lines, the first ones on top; -1 for those without room. */
export function pack(things: ({ x: number; w: number } | null)[], most: number): number[] {
  const lines: { x: number; w: number }[][] = [];
  return things.map((q) => {
    if (!q) return -1;
    let line = lines.findIndex((l) => l.every((o) => q.x > o.x + o.w + 8 || o.x > q.x + q.w + 8));
    if (line < 0) line = lines.length;
    if (line >= most) return -1;
    (lines[line] ??= []).push(q);
    return line;
  });
}

export const linesOf = (places: number[]): number => Math.max(0, ...places.map((p) => p + 1));

/** Has the row of a node in a lane that shows what clients do. */
export const clientRow = (rows: Row[], node: number): Row | undefined =>
  rows.find((r) => r.node === node && ['producer', 'consumer', 'member', 'service'].includes(r.kind));
