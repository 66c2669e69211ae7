// The part of the run that is shown, and what the reader has chosen.

import { TimeAxis } from '../lib/axis.ts';
import type { Run } from './run.ts';

export class View {
  readonly axis: TimeAxis;
  /** A second look at the same lanes, a few milliseconds long: steps that decide a failure are often that close. */
  readonly near: TimeAxis;
  closeUp: boolean;
  /** The partition whose offsets are drawn. */
  open: number;
  /** Filters: a partition, a broker, a client or service; -1 for all. */
  only = -1;
  broker = -1;
  client = -1;
  /** The record that is followed, -1 for none. */
  record: number;
  /** The reader has chosen that record. */
  chosen = false;
  /** Where the cursor is held, and where the mouse is. */
  at: number;
  hover: number | null = null;

  constructor(readonly run: Run) {
    const { story } = run.doc, room = run.end * 1.012; // for what happens at the very end
    this.axis = new TimeAxis(room);
    this.near = new TimeAxis(room);
    this.open = story.partition >= 0 ? story.partition : named(run) ?? mostChanged(run);
    this.record = story.record;
    this.at = story.at || run.doc.run.ended || run.end;
    this.axis.show(...causeSpan(run));
    this.near.show(...closeSpan(run, this.at));
    // A loss is an area in the chart, and shows best as a whole.
    this.closeUp = story.tone === 'broken' && !run.tellsLoss && !run.doc.run.outside && !run.hasOperations && this.near.length < this.axis.length / 4;
  }

  /** The instant whose state is shown. */
  get now(): number { return this.hover ?? this.at; }

  /** Is the story about a group of consumers more than about a log? */
  get groupFirst(): boolean { return this.run.doc.story.group >= 0 && !this.run.tellsLoss; }

  /** Puts the cursor at an instant and makes sure that it is in view. */
  hold(t: number): void {
    this.at = Math.min(this.run.end, Math.max(0, t));
    this.hover = null;
    for (const a of [this.axis, this.near]) if (!a.sees(this.at)) a.show(this.at - a.length / 2, this.at + a.length / 2);
  }
}

/** The partition that the story names. */
function named(run: Run): number | undefined {
  const { story } = run.doc, text = [story.headline, ...story.steps.map((s) => s.text)].join(' ');
  return run.parts.find((p) => text.split(/[\s,;:]+|\.(?=\s|$)/).includes(p.name))?.index;
}

function mostChanged(run: Run): number {
  let best = -1;
  for (const p of run.parts) if (!p.internal && !p.quorum && (best < 0 || p.meta.length > run.parts[best].meta.length)) best = p.index;
  return best;
}

/** The stretch that has the steps of the story, with room on both sides. */
export function causeSpan(run: Run): [number, number] {
  const { story, faults } = run.doc, at = story.steps.map((s) => s.at).filter((t) => !run.tellsLoss || t <= story.at); // the final read may be minutes after a loss
  if (story.at) at.push(story.at);
  if (!at.length || run.doc.run.outside) return [0, run.doc.run.ended * 1.1 || Infinity];
  if (at.every((t) => t === at[0])) at.push(...faults.filter((f) => !f.skipped && f.from < at[0]).slice(-2).map((f) => f.from));
  if (story.count) at.push(run.sent.t[story.record], story.until);
  const from = Math.min(...at), to = Math.max(...at);
  const room = Math.max(to - from, 2e4);
  return [from - room * .12, to + room * .12];
}

/** A short stretch around an instant: back to the step before it, if that is close, or else to the last few requests. */
export function closeSpan(run: Run, t: number): [number, number] {
  const { story, requests } = run.doc, [from, to] = causeSpan(run);
  const back = (at: number[]) => at.map((x) => t - x).filter((d) => d > 500).sort((a, b) => a - b);
  const [step = Infinity] = back(story.steps.map((s) => s.at)), asked = back(requests.map((r) => r.t)).filter((d) => d < 2e5);
  const reach = Math.max(2e3, step < (Math.min(to, run.end) - from) / 8 ? step : asked[Math.min(3, asked.length - 1)] ?? 1e4);
  return [t - reach * 1.2, t + reach];
}
