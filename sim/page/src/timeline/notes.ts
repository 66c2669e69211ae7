// Texts on the lanes. They are placed when all lines are drawn, the most important ones first, so that none covers another
// one, and lines cross a text only where there is no other place for it.

import { font } from '../lib/pen.ts';
import { tone } from '../lib/tone.ts';
import type { Note, Scene } from './scene.ts';

interface Box { x: number; y: number; w: number; h: number }

const high = 11;
const meet = (a: Box, b: Box): boolean => a.x < b.x + b.w && b.x < a.x + a.w && a.y < b.y + b.h && b.y < a.y + a.h;

/** Draws the texts of a scene. */
export function settle(s: Scene): void {
  const { axis, pen, view } = s, taken: Box[] = [], posts = s.posts.map(([x, y, to]) => ({ x: x - 1, y, w: 2, h: to - y }));
  if (axis.sees(view.at)) posts.push({ x: axis.x(view.at) - 2, y: 0, w: 5, h: 1e5 });
  for (const n of s.notes.map((note, i) => ({ note, i })).sort((a, b) => a.note.rank - b.note.rank || a.i - b.i).map((q) => q.note)) {
    const f = n.font ?? font();
    let found: { text: string; box: Box } | undefined;
    for (const text of n.texts) {
      if (!text) continue;
      const w = pen.width(text, f);
      const box = n.rank ? free(s, n, w, [...taken, ...posts]) ?? free(s, n, w, taken) : { x: n.spots[0].x, y: n.spots[0].y - high / 2, w, h: high };
      if (!box) continue;
      found = { text, box };
      break;
    }
    if (!found) continue;
    const { text, box } = found, y = box.y + high / 2;
    taken.push({ ...box, x: box.x - 3, w: box.w + 6 });
    if (n.behind) pen.label(text, box.x, y, n.colour ?? tone.ink, f, 'left', n.behind); else pen.text(text, box.x, y, n.colour ?? tone.ink, f);
  }
}

/** The first place for a text of a width where nothing else is. */
function free({ axis }: Scene, n: Note, w: number, others: Box[]): Box | undefined {
  for (const spot of n.spots) {
    const until = Math.min(spot.until ?? spot.x + w, axis.right);
    for (let x = Math.max(spot.x, spot.until === undefined ? -Infinity : axis.left); x >= axis.left - 1 && x + w <= until + .5;) {
      const box = { x, y: spot.y - high / 2, w, h: high }, hit = others.find((o) => meet(o, box));
      if (!hit) return box;
      x = Math.max(x + 1, hit.x + hit.w + 1);
    }
  }
  return undefined;
}

/** Places to the right and to the left of a point for a text that names it. */
export const beside = (s: Scene, x: number, y: number, text: string, f: string, gap = 6): Note['spots'] => [{ x: x + gap, y }, { x: x - gap - s.pen.width(text, f), y }];
