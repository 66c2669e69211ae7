// A stretch of time on a width of pixels.

/** The shortest stretch that can be shown, in microseconds. */
const shortest = 200;

export class TimeAxis {
  from = 0;
  to: number;
  /** Where the axis begins and ends on the drawing, in pixels. */
  left = 0;
  right = 1;

  /** An axis for a run that ends at the given instant. */
  constructor(public end: number) { this.to = end; }

  x(t: number): number { return this.left + (t - this.from) / this.length * (this.right - this.left); }
  t(x: number): number { return this.from + (x - this.left) / (this.right - this.left) * this.length; }
  get length(): number { return this.to - this.from; }
  sees(t: number): boolean { return t >= this.from && t <= this.to; }

  /** Shows this stretch, as far as the run has it. */
  show(from: number, to: number): void {
    const length = Math.min(this.end, Math.max(shortest, to - from));
    this.from = Math.min(Math.max(0, from), this.end - length);
    this.to = this.from + length;
  }
  /** Makes the stretch longer or shorter; the given instant keeps its place. */
  zoom(by: number, at = (this.from + this.to) / 2): void { this.show(at - (at - this.from) * by, at + (this.to - at) * by); }
  move(by: number): void { this.show(this.from + by, this.to + by); }

  /** Round instants that stand at least so many pixels apart, and how many digits their text needs. */
  ticks(apart = 84): { at: number[]; digits: number } {
    const step = roundStep(this.length / Math.max(1, this.right - this.left) * apart);
    const at = [];
    for (let t = Math.ceil(this.from / step) * step; t <= this.to; t += step) at.push(t);
    return { at, digits: Math.max(0, 6 - Math.floor(Math.log10(step))) };
  }
}

/** The smallest of 1, 2, 5, 10, 20 and so on that is at least this long. */
function roundStep(least: number): number {
  for (let s = 1; ; s *= 10) for (const m of [1, 2, 5]) if (s * m >= least) return s * m;
}
