// What the programs of a machine have printed: a tick for each line, and its text where there is room.

import { small } from '../../lib/pen.ts';
import { upTo } from '../../lib/series.ts';
import { tone } from '../../lib/tone.ts';
import type { Run } from '../run.ts';
import type { Row, Scene } from '../scene.ts';

/** The lines of a machine, as columns. */
export interface Output { t: number[]; s: string[] }

const outputs = new WeakMap<Run, Map<number, Output>>();

/** The output of the machines that have any, by node. */
export function outputOf(run: Run): Map<number, Output> {
  const known = outputs.get(run);
  if (known) return known;
  const all = new Map<number, Output>();
  for (const line of run.doc.output ?? []) {
    const own = all.get(line.n) ?? { t: [], s: [] };
    own.t.push(line.t);
    own.s.push(line.s);
    all.set(line.n, own);
  }
  outputs.set(run, all);
  return all;
}

/** Does a line tell of an error? Many programs write all their lines to standard error, so the stream does not say. */
export const alarming = (text: string): boolean => /\b(ERROR|FATAL|SEVERE|PANIC|Traceback|panic:)|\w(Exception|Error)\b/.test(text);

/** A line without the date and time at its beginning, which the axis shows. */
export const undated = (text: string): string => text.replace(/^\[?(\d{4}[-/]\d\d[-/]\d\d[ T])?\d\d:\d\d:\d\d([.,]\d+)?(Z| UTC)?\]?\s+/, '');

/** A text needs so many pixels before the next line. */
const leastRoom = 44;

export function output(s: Scene, r: Row): void {
  const { axis, pen } = s, { t, s: texts } = outputOf(s.run).get(r.node)!, last = upTo(t, axis.to);
  for (let i = upTo(t, axis.from - 1) + 1; i <= last;) {
    // Lines at one pixel share a tick. The first error speaks for them, or else the last line.
    const x = axis.x(t[i]), next = Math.max(i, upTo(t, axis.t(x + 1))) + 1, error = texts.slice(i, next).find(alarming);
    const until = (next <= last ? axis.x(t[next]) : axis.right) - 3, colour = error ? tone.bad : tone.soft;
    pen.rect(x, r.y + 2, 1, r.h - 4, colour);
    if (until - x >= leastRoom) {
      const text = pen.fit(undated(error ?? texts[next - 1]), until - x - 4, small);
      s.notes.push({ texts: [text], spots: [{ x: x + 4, y: r.y + r.h / 2 }], rank: 6, font: small, colour, behind: tone.paper });
    }
    i = next;
  }
}
