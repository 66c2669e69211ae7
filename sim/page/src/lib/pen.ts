// Drawing on a canvas in the language of the pages: quiet lines, hatching for what is broken or missing,
// text with a halo. Sizes are CSS pixels on every screen.

import { tone } from './tone.ts';

const family = 'Inter, ui-sans-serif, system-ui, "Segoe UI", Roboto, sans-serif';
export const font = (size = 11, weight = 400): string => `${weight} ${size}px ${family}`;
export const bold = font(11, 650);
export const small = font(10.5);

/** A coordinate at which a line of one pixel is sharp. */
export const crisp = (v: number): number => Math.round(v) + .5;

export type Align = 'left' | 'right' | 'center';

export class Pen {
  readonly c: CanvasRenderingContext2D;
  private hatches = new Map<string, CanvasPattern>();
  private widths = new Map<string, number>();

  constructor(readonly canvas: HTMLCanvasElement) {
    const c = canvas.getContext('2d');
    if (!c) throw new Error('this browser has no canvas');
    this.c = c;
  }

  /** Gives the canvas its size and makes it empty. */
  begin(width: number, height: number): void {
    const r = devicePixelRatio || 1, w = Math.round(width * r), h = Math.round(height * r);
    if (this.canvas.width !== w || this.canvas.height !== h) {
      this.canvas.width = w;
      this.canvas.height = h;
      this.canvas.style.height = height + 'px';
    }
    this.c.setTransform(r, 0, 0, r, 0, 0);
    this.c.clearRect(0, 0, width, height);
    this.c.textBaseline = 'middle';
  }

  /** Draws only inside the rectangle. */
  inside(x: number, y: number, w: number, h: number, draw: () => void): void {
    this.c.save();
    this.c.beginPath();
    this.c.rect(x, y, w, h);
    this.c.clip();
    draw();
    this.c.restore();
  }

  text(s: string, x: number, y: number, colour = tone.ink, f = font(), align: Align = 'left'): void {
    this.c.fillStyle = colour;
    this.c.font = f;
    this.c.textAlign = align;
    this.c.fillText(s, x, y);
  }

  /** Text with a halo of paper, for places where lines run below it. */
  label(s: string, x: number, y: number, colour = tone.ink, f = font(), align: Align = 'left', halo = tone.paper): void {
    this.c.font = f;
    this.c.textAlign = align;
    this.c.lineJoin = 'round';
    this.c.strokeStyle = halo;
    this.c.lineWidth = 4;
    this.c.strokeText(s, x, y);
    this.c.fillStyle = colour;
    this.c.fillText(s, x, y);
  }

  width(s: string, f = font()): number {
    const key = f + s;
    let w = this.widths.get(key);
    if (w === undefined) {
      this.c.font = f;
      w = this.c.measureText(s).width;
      this.widths.set(key, w);
    }
    return w;
  }

  /** The text, cut to a width. */
  fit(s: string, most: number, f = font()): string {
    if (this.width(s, f) <= most) return s;
    let end = Math.floor(s.length * most / this.width(s, f));
    while (end > 0 && this.width(s.slice(0, end) + '…', f) > most) end--;
    return s.slice(0, end) + '…';
  }

  rect(x: number, y: number, w: number, h: number, colour: string): void {
    this.c.fillStyle = colour;
    this.c.fillRect(x, y, w, h);
  }

  line(x1: number, y1: number, x2: number, y2: number, colour: string, width = 1, dash: number[] = []): void {
    this.path([[x1, y1], [x2, y2]], colour, width, dash);
  }

  path(points: [number, number][], colour: string, width = 1, dash: number[] = []): void {
    this.trace(points);
    this.c.strokeStyle = colour;
    this.c.lineWidth = width;
    this.c.setLineDash(dash);
    this.c.stroke();
    this.c.setLineDash([]);
  }

  /** Fills the area inside the points. */
  area(points: [number, number][], style: string | CanvasPattern, alpha = 1): void {
    this.trace(points);
    this.c.globalAlpha = alpha;
    this.c.fillStyle = style;
    this.c.fill();
    this.c.globalAlpha = 1;
  }

  private trace(points: [number, number][]): void {
    this.c.beginPath();
    points.forEach(([x, y], i) => i ? this.c.lineTo(x, y) : this.c.moveTo(x, y));
  }

  dot(x: number, y: number, r: number, fill: string, stroke = '', width = 2): void {
    this.c.beginPath();
    this.c.arc(x, y, r, 0, 7);
    this.c.fillStyle = fill;
    this.c.fill();
    if (!stroke) return;
    this.c.strokeStyle = stroke;
    this.c.lineWidth = width;
    this.c.stroke();
  }

  ring(x: number, y: number, r: number, colour: string, width = 1.5): void {
    this.c.beginPath();
    this.c.arc(x, y, r, 0, 7);
    this.c.strokeStyle = colour;
    this.c.lineWidth = width;
    this.c.stroke();
  }

  cross(x: number, y: number, r: number, colour: string, width = 1.5): void {
    this.line(x - r, y - r, x + r, y + r, colour, width);
    this.line(x - r, y + r, x + r, y - r, colour, width);
  }

  /** Slanted lines: what is broken or missing is never told by colour alone. */
  hatch(colour: string, gap = 5): CanvasPattern {
    const key = colour + gap, known = this.hatches.get(key);
    if (known) return known;
    const r = devicePixelRatio || 1, tile = document.createElement('canvas');
    tile.width = tile.height = gap * r;
    const t = tile.getContext('2d')!;
    t.scale(r, r);
    t.strokeStyle = colour;
    t.beginPath();
    for (const d of [-gap, 0, gap]) {
      t.moveTo(d - 1, gap + 1);
      t.lineTo(d + gap + 1, -1);
    }
    t.stroke();
    const p = this.c.createPattern(tile, 'repeat')!;
    p.setTransform(new DOMMatrix().scale(1 / r));
    this.hatches.set(key, p);
    return p;
  }
}
