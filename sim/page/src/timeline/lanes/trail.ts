// The chosen record through all lanes.

import { font } from '../../lib/pen.ts';
import { number } from '../../lib/text.ts';
import { brokerColour, tone } from '../../lib/tone.ts';
import { lifeOf, type Moment } from '../record.ts';
import { clientRow, type Row, type Scene } from '../scene.ts';
import { heightOf } from './offsets.ts';

export function trail(s: Scene, rows: Row[]): void {
  const { run, view, axis, pen } = s, i = view.record, part = run.sent.partition[i];
  if (i < 0) return;
  const chart = rows.find((r) => r.kind === 'offsets' && r.part === part), offset = run.sent.offset[i], life = lifeOf(run, i);
  const place = chart && offset >= 0 ? heightOf(s, chart, offset) : null;
  const points: { m: Moment; x: number; y: number; row: Row }[] = [];
  for (const m of life) {
    const row = m.lane === 'client' ? clientRow(rows, m.node) : chart;
    if (row && (row !== chart || place)) points.push({ m, x: axis.x(m.t), y: row === chart ? place!.y : row.y + (row.kind === 'producer' ? row.h - 1 : 7), row });
  }
  // From the producer to the log; then from the log, in which it lies, to whoever hears of it.
  const put = points.find((q) => q.m.lane === 'log');
  if (place && put) for (const q of points) {
    if (q.row !== chart) pen.line(q.x, q.y, q === points[0] ? put.x : q.x, place.y, tone.ink, 1, [3, 2]);
  }
  if (place?.inside) inChart(s, points.filter((q) => q.row === chart), place.y, life.some((m) => m.lane === 'gone'));
  for (const { m, x, y, row } of points) {
    if (row === chart) continue;
    pen.rect(x - 2.5, y - 2.5, 5, 5, m.bad ? tone.bad : tone.ink);
    for (const by of [-2, 2]) s.posts.push([x + by, y - 3, y + 3]);
  }
}

/** The record lies at its offset from the first append until it is gone. */
function inChart(s: Scene, points: { m: Moment; x: number }[], y: number, gone: boolean): void {
  const { run, view, axis, pen } = s, i = view.record, put = points.find((q) => q.m.lane === 'log');
  if (!put) return;
  const end = gone ? points.filter((q) => q.m.lane === 'gone').at(0)!.x : axis.x(Math.min(run.end, axis.to));
  pen.line(put.x, y, end, y, tone.ink, 1.5);
  let free = -Infinity;
  for (const { m, x } of points) {
    if (m.lane === 'gone' || x - free < 9) continue; // the same place at this scale
    pen.dot(x, y, 4, tone.paper, m.node < 0 ? tone.ink : brokerColour(m.node));
    const text = m.lane === 'committed' ? 'committed' : run.name(m.node), f = font(10.5, 600);
    const w = pen.width(text, f);
    if (x - free > w + 6) s.notes.push({ texts: [text], spots: [-12, 12].map((by) => ({ x: x - w / 2, y: y + by })), rank: 5, font: f, behind: tone.paper });
    free = x;
  }
  if (gone) pen.cross(end, y, 4.5, tone.bad, 2);
  const text = run.doc.values ? run.recordName(i) : `${run.recordName(i)}, offset ${number(run.sent.offset[i])}`, from = Math.max(put.x, axis.left);
  if (end - from > pen.width(text) + 20) s.notes.push({ texts: [text], spots: [11, -11, 23, -23].map((by) => ({ x: from + 9, y: y + by, until: Math.min(end, axis.right) - 4 })), rank: 4, behind: tone.paper });
}
