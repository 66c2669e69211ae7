// The lanes. One canvas has the run, another one above it has the cursor, so that moving the mouse draws little.

import type { TimeAxis } from '../lib/axis.ts';
import { crisp, font, Pen } from '../lib/pen.ts';
import { clock, duration } from '../lib/text.ts';
import { tone } from '../lib/tone.ts';
import { embedded, embeddedHeight } from './embedded.ts';
import { broker, controller } from './lanes/brokers.ts';
import { chart } from './lanes/charts.ts';
import { consumer, producer, service } from './lanes/clients.ts';
import { faults, violations, wrongActs } from './lanes/faults.ts';
import { generations, member } from './lanes/groups.ts';
import { marks, offsets } from './lanes/offsets.ts';
import { output } from './lanes/output.ts';
import { more, partition, replica } from './lanes/partitions.ts';
import { requests } from './lanes/requests.ts';
import { steps } from './lanes/steps.ts';
import { trail } from './lanes/trail.ts';
import { settle } from './notes.ts';
import { drawGutter, gutterOf, layout, narrow, top, type Layout } from './rows.ts';
import type { Kind, Row, Scene } from './scene.ts';
import type { View } from './view.ts';

const gap = 18; // between the run and the close-up
/** A hidden frame has no width, and the lanes need more than their gutter. */
const narrowest = 200;

export class Picture {
  private pen: Pen;
  private over: Pen;
  scenes: Scene[] = [];
  shape: Layout = { rows: [], height: 0, gutter: 0 };
  width = 0;

  constructor(private view: View, private stage: HTMLElement, lanes: HTMLCanvasElement, cursor: HTMLCanvasElement) {
    this.pen = new Pen(lanes);
    this.over = new Pen(cursor);
  }

  /** The stretch of time below a place on the lanes. */
  axisAt(x: number) { return this.scenes.find((s) => s.near && x >= s.axis.left - gap / 2)?.axis ?? this.view.axis; }

  draw(): void {
    this.width = Math.max(this.stage.clientWidth, narrowest);
    this.scenes = this.scenesFor(this.width);
    const room = embedded ? embeddedHeight : innerHeight - this.stage.getBoundingClientRect().top - scrollY - 40;
    this.shape = layout(this.view, this.scenes, this.width, room);
    const { rows, height, gutter } = this.shape;
    this.pen.begin(this.width, height);
    for (const r of rows) drawGutter(this.pen, this.view, r, gutter, this.width);
    for (const s of this.scenes) this.paint(s, rows, height);
    this.cursor();
  }

  /** Covers the numbers of the axis that would show beside the cursor's own. */
  private hideTicks(axis: TimeAxis, from: number, to: number): void {
    const { at, digits } = axis.ticks();
    for (const t of at) {
      const half = this.over.width(clock(t, digits)) / 2 + 3, x = axis.x(t);
      if (x + half > from && x - half < to) this.over.rect(x - half, 0, 2 * half, 16, tone.paper);
    }
  }

  private scenesFor(width: number): Scene[] {
    const { view, pen } = this, { axis, near, run } = view, split = view.closeUp && width >= narrow;
    axis.left = gutterOf(pen, view, width);
    axis.right = split ? Math.round(axis.left + (width - axis.left) * .52) : width;
    near.left = axis.right + gap;
    near.right = width;
    const scene = (of: typeof axis, isNear: boolean): Scene => ({ run, view, pen, axis: of, near: isNear, lines: { faults: [], violations: [], requests: [] }, notes: [], posts: [], numbers: [] });
    return split ? [scene(axis, false), scene(near, true)] : [scene(axis, false)];
  }

  private paint(s: Scene, rows: Row[], height: number): void {
    const { axis, pen } = s, width = axis.right - axis.left, { at, digits } = axis.ticks();
    for (const t of at) {
      const half = pen.width(clock(t, digits)) / 2;
      if (axis.x(t) - half > axis.left && axis.x(t) + half < axis.right + 2) pen.text(clock(t, digits), axis.x(t), 8, tone.soft, font(), 'center');
    }
    if (!s.near && this.scenes.length > 1) this.window(s, height);
    pen.inside(axis.left, 0, width, height, () => {
      for (const t of at) pen.line(crisp(axis.x(t)), 36, crisp(axis.x(t)), height, tone.faint);
      for (const r of rows) this.lane(s, r, rows);
      trail(s, rows);
      wrongActs(s, rows);
    });
    const logs = rows.find((r) => r.kind === 'offsets');
    if (logs) marks(s, logs);
    steps(s, rows, height);
    settle(s);
    this.veil(s, height);
  }

  /** Marks what happens after the end of the test or the session. */
  private veil({ axis, pen, run }: Scene, height: number): void {
    const { ended } = run.doc.run, x = Math.max(axis.x(ended), axis.left);
    if (!ended || x >= axis.right) return;
    pen.c.globalAlpha = .55;
    pen.rect(x, top - 4, axis.right - x, height - top + 4, tone.raised);
    pen.c.globalAlpha = 1;
    pen.line(crisp(x), top - 4, crisp(x), height, tone.ink, 1, [4, 3]);
    pen.label(pen.fit(`after ${clock(ended)}: how the run would go on`, axis.right - x - 8), x + 6, height - 6, tone.soft);
  }

  /** Marks the place of the close-up in the run. */
  private window(s: Scene, height: number): void {
    const { near } = this.view, { pen, axis } = s, a = axis.x(near.from), b = axis.x(near.to);
    const from = Math.max(axis.left, a - 2), to = Math.min(axis.right, b + 2);
    if (to > from) pen.rect(from, top - 4, to - from, height - top + 4, tone.raised);
    pen.line(near.left - gap / 2 + .5, 0, near.left - gap / 2 + .5, height, tone.ink);
  }

  private lane(s: Scene, r: Row, rows: Row[]): void {
    const painters: Partial<Record<Kind, (s: Scene, r: Row, rows: Row[]) => void>> = {
      violations, faults, broker, controller, replica, requests, partition, more, producer, consumer, generations, member, service, output, chart, offsets,
    };
    painters[r.kind]?.(s, r, rows);
  }

  cursor(): void {
    const pen = this.over, { height } = this.shape, t = this.view.now;
    pen.begin(this.width, height);
    for (const { axis } of this.scenes) {
      if (!axis.sees(t)) continue;
      const x = axis.x(t), f = font(11, 600), text = clock(t, axis.length < 2e5 ? 6 : 3), w = pen.width(text, f) + 10;
      const at = Math.min(Math.max(x - w / 2, axis.left), axis.right - w);
      pen.rect(Math.round(x), 36, 1, height - 36, tone.b0);
      this.hideTicks(axis, at, at + w);
      pen.rect(at, 0, w, 16, tone.b0);
      pen.text(text, at + 5, 8.5, tone.paper, f);
    }
  }
}

/** The whole run, with the part that is shown. */
export function overview(view: View, canvas: HTMLCanvasElement, split: boolean): void {
  const { run, axis, near } = view, pen = new Pen(canvas), width = canvas.clientWidth, h = 26, { left } = axis, right = axis.right;
  const x = (t: number) => left + t / run.end * (right - left), n = Math.max(1, Math.floor((right - left) / 2));
  const all = new Float64Array(n + 1), bad = new Float64Array(n + 1), { t, fate } = run.sent;
  let most = 1;
  for (let i = 0; i < t.length; i++) {
    const k = Math.floor(t[i] / run.end * n);
    all[k]++;
    if (fate[i] === 1 && run.tellsLoss) bad[k]++;
    most = Math.max(most, all[k]);
  }
  pen.begin(width, h);
  pen.rect(left, 0, right - left, h - 4, tone.raised);
  for (let k = 0; k < n; k++) {
    const v = Math.sqrt(all[k] / most) * (h - 10);
    if (v) pen.rect(left + k * 2, h - 4 - v, 1.4, v, bad[k] ? tone.bad : tone.bar);
  }
  pen.c.globalAlpha = .68;
  pen.rect(left, 0, x(axis.from) - left, h - 4, tone.paper);
  pen.rect(x(axis.to), 0, right - x(axis.to), h - 4, tone.paper);
  pen.c.globalAlpha = 1;
  for (const f of run.doc.faults) if (!f.skipped) pen.rect(x(f.from), 0, 1.5, 6, tone.ink);
  for (const v of run.doc.violations) pen.cross(x(v.at), h - 8, 3, tone.bad, 1.5);
  pen.c.strokeStyle = tone.ink;
  pen.c.strokeRect(x(axis.from) + .5, .5, Math.max(3, Math.min(right, x(axis.to)) - x(axis.from) - 1), h - 5);
  pen.text(width < narrow ? duration(run.end) : 'Whole run, ' + duration(run.end), 0, 11, tone.soft);
  if (split) pen.text(`Close-up: ${duration(near.length)}`, near.left, 11, tone.ink, font(11, 650));
}
