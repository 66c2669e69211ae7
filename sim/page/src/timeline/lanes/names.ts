// Names on the lines of the chart: there is no legend.

import { bold, font } from '../../lib/pen.ts';
import { number } from '../../lib/text.ts';
import { brokerColour, tone } from '../../lib/tone.ts';
import { endAt, highAt, leadAt, type Part } from '../run.ts';
import type { Row, Scene } from '../scene.ts';

/** Names the log ends, at the instant in view at which they are furthest apart. */
export function lineNames(s: Scene, r: Row, p: Part, y: (v: number) => number): void {
  const { axis, pen, run, view } = s, logs = p.logs.filter((l) => view.broker < 0 || l.node === view.broker);
  let best: { t: number; at: { node: number; y: number }[] } | null = null, score = -1;
  for (let i = 3; i < 57; i++) {
    const t = axis.from + axis.length * i / 60, x = axis.x(t);
    if (x > axis.right - 130 || x < axis.left + 20 || t > run.end) continue;
    const at = logs.map((l) => ({ node: l.node, y: y(endAt(l, t)) })).sort((a, b) => a.y - b.y);
    const apart = at.reduce((sum, q, j) => sum + (j ? Math.min(q.y - at[j - 1].y, 40) : 0), 0);
    if (apart > score + 6) [score, best] = [apart, { t, at }];
  }
  if (!best) return;
  const lines: { y: number; nodes: number[] }[] = [];
  for (const q of best.at) {
    const last = lines.at(-1);
    if (last && q.y - last.y < 13) last.nodes.push(q.node); else lines.push({ y: q.y, nodes: [q.node] });
  }
  lines.forEach((line, i) => {
    const low = line.y > r.y + r.h + 2, at = low ? r.y + r.h - 7 : Math.max(r.y + 6, line.y - 9);
    let x = low ? axis.left + 8 : axis.x(best!.t);
    line.nodes.sort((a, b) => a - b).forEach((node, k) => {
      const last = k === line.nodes.length - 1, log = logs.find((l) => l.node === node);
      const text = run.name(node) + (!last ? ', ' : low ? ` further down, at ${number(endAt(log, best!.t))}` : i ? '' : p.quorum ? ' synced' : ' log end');
      s.notes.push({ texts: [text], spots: [{ x, y: at }], rank: 0, colour: brokerColour(node), font: bold, behind: tone.paper });
      x += pen.width(text, bold);
    });
  });
}

/**
 * In the close-up: what stands at each offset when the cursor is held there. These are the numbers that a rule
 * compares, such as a log end, a high watermark and the start of a leader epoch.
 */
export function valueNames(s: Scene, r: Row, p: Part, y: (v: number) => number): void {
  const { axis, pen, run, view } = s, t = (axis.sees(view.at) ? view.at : axis.to) + axis.length / 50, at = new Map<number, string[]>();
  const put = (v: number, text: string) => at.set(v, [...(at.get(v) ?? []), text]);
  const grouped = (value: (i: number) => number, what: string) => {
    const by = new Map<number, string[]>();
    p.logs.forEach((l, i) => by.set(value(i), [...(by.get(value(i)) ?? []), run.name(l.node)]));
    for (const [v, names] of by) put(v, `${names.join(', ')} ${what}`);
  };
  grouped((i) => endAt(p.logs[i], t), p.quorum ? 'synced' : 'log end');
  if (!p.quorum) grouped((i) => highAt(p.logs[i], t), 'high watermark');
  const lead = leadAt(p, t);
  if (lead && lead[3] > 0) put(lead[3], `epoch ${lead[2]} begins`);
  // They stand right of the cursor, with the values that hold just after it.
  const f = font(10.5, 600), from = Math.min(axis.x(t) + 4, axis.left + (axis.right - axis.left) * .6), room = axis.right - from - 2;
  let free = -Infinity;
  for (const [v, texts] of [...at].sort((a, b) => b[0] - a[0])) {
    const line = y(v);
    if (line < r.y - 2 || line > r.y + r.h + 2) continue;
    const rows: string[] = [];
    for (const text of [number(v) + '  ' + texts[0], ...texts.slice(1)]) {
      const joined = rows.length ? rows.at(-1) + ' · ' + text : text;
      if (rows.length && pen.width(joined, f) < room) rows[rows.length - 1] = joined; else rows.push(text);
    }
    const x = Math.max(axis.left + 2, Math.min(from, axis.right - 2 - Math.max(...rows.map((q) => pen.width(q, f)))));
    let top = Math.max(line - 8 - (rows.length - 1) * 12, free, r.y + 7);
    for (const text of rows) {
      s.notes.push({ texts: [text], spots: [{ x, y: top }], rank: 0, font: f, behind: tone.paper });
      top += 12;
    }
    free = top + 1;
  }
}
