// Lanes for values over time, such as the lag of a consumer.

import { small } from '../../lib/pen.ts';
import { duration, plural } from '../../lib/text.ts';
import { tone } from '../../lib/tone.ts';
import type { Chart } from '../model.ts';
import type { Row, Scene } from '../scene.ts';
import { stairs } from './stairs.ts';

export const chartAt = (c: Chart, t: number): number | undefined => c.values[Math.floor(t / c.step)];

export function chartWords(c: Chart, v: number | undefined): string {
  return v === undefined ? '–' : c.unit === 'time' ? duration(v) : plural(v, c.unit);
}

/** Charts with one title have one scale. */
export function chart(s: Scene, r: Row): void {
  const { run, axis, pen } = s, all = run.doc.charts!, c = all[r.chart], base = r.y + r.h - 1;
  const shown = (of: Chart) => of.values.slice(Math.max(0, Math.floor(axis.from / of.step)), Math.floor(axis.to / of.step) + 1);
  const most = Math.max(0, ...shown(c)), scale = Math.max(1, ...all.filter((o) => o.title === c.title).flatMap(shown));
  pen.line(axis.left, base + .5, axis.right, base + .5, tone.line);
  if (!shown(c).length) return;
  const edge = stairs(axis, c.values.length * c.step, c.values.map((_, i) => i * c.step), c.values, (v) => base - v / scale * (r.h - 4));
  pen.area([[axis.left, base], ...edge, [edge.at(-1)![0], base]], tone.bar, .5);
  pen.path(edge, tone.soft);
  pen.label('at most ' + chartWords(c, most), axis.left + 4, r.y + 8, tone.ink, small);
}
