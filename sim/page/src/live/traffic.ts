// Requests and responses on their way, as dots on the lines of the map.

import { font, type Pen } from '../lib/pen.ts';
import { brokerColour, tone } from '../lib/tone.ts';
import type { Layout } from './layout.ts';
import type { Moving, State } from './protocol.ts';
import { along, route } from './route.ts';

/** At normal speed a request takes a millisecond. It is shown for this time, in ms, so that eyes can follow it. */
const shortest = 260;
const most = 160;

/** Some readers do not want movement. They see only what does not arrive. */
const calm = matchMedia('(prefers-reduced-motion: reduce)');

interface Dot { m: Moving; start: number; end: number }

export class Traffic {
  /** The follower in its rack from which a consumer got its latest records of a partition; '' for the leader. */
  readonly reads = new Map<string, string>();
  private dots = new Map<number, Dot>();
  private state?: State;

  /** Takes the requests and responses of a new state. now is the time of the browser in ms. */
  update(s: State, now: number): void {
    // After a step back in time the numbers may belong to other requests.
    if (this.state && s.at < this.state.at) for (const known of [this.dots, this.reads]) known.clear();
    this.state = s;
    const pace = (s.pace || s.speed || 1) * 1e3; // µs of virtual time in a ms
    const present = new Set<number>();
    for (const m of s.moving) {
      if (m.what === 'deliver') this.reads.set(`${m.partition} ${m.to}`, s.partitions.some((p) => p.name === m.partition && p.leader === m.from) ? '' : m.from);
      present.add(m.id);
      const known = this.dots.get(m.id);
      if (known && known.m.arrives === m.arrives) continue;
      const start = known?.start ?? now + Math.min(0, (m.sent - s.at) / pace);
      if (!known && this.dots.size >= most) continue;
      this.dots.set(m.id, { m, start, end: m.arrives ? Math.max(start + shortest, now + (m.arrives - s.at) / pace) : Infinity });
    }
    for (const [id, d] of this.dots) if (now > d.end || (!present.has(id) && (s.speed === 0 || d.end === Infinity))) this.dots.delete(id);
  }

  /** Whether another frame would differ from this one. */
  get busy(): boolean { return this.dots.size > 0 && this.state?.speed !== 0; }

  draw(pen: Pen, l: Layout, now: number): void {
    pen.begin(l.width, l.height);
    const s = this.state;
    if (!s) return;
    const lost = new Map<string, number>();
    for (const [id, d] of this.dots) {
      if (now > d.end) {
        this.dots.delete(id);
        continue;
      }
      const way = route(l, d.m);
      if (!way) continue;
      if (d.end === Infinity) {
        // What has no time of arrival queues up before its destination.
        const key = `${d.m.to} ${d.m.partition}`, place = lost.get(key) ?? 0;
        lost.set(key, place + 1);
        const whole = way.slice(1).reduce((sum, p, i) => sum + Math.abs(p[0] - way[i][0]) + Math.abs(p[1] - way[i][1]), 0);
        const [x, y] = along(way, 1 - (12 + place * 8) / whole);
        if (place < 12) this.square(pen, x, y, 5, tone.paper, tone.bad);
        continue;
      }
      if (calm.matches && s.speed !== 0) continue;
      const exact = s.speed === 0 && s.at >= d.m.sent;
      if (exact && d.m.arrives <= s.at) continue;
      const [x, y] = along(way, exact ? (s.at - d.m.sent) / Math.max(1, d.m.arrives - d.m.sent) : (now - d.start) / (d.end - d.start));
      this.one(pen, l, s, d.m, x, y);
    }
  }

  private one(pen: Pen, l: Layout, s: State, m: Moving, x: number, y: number): void {
    const size = (m.records ?? 1) > 4 ? 7 : 5;
    switch (m.what) {
      case 'ack': return this.square(pen, x, y, 4, tone.paper, tone.ink);
      case 'refuse': return pen.cross(x, y, 3.5, tone.bad, 2);
      case 'heartbeat': return this.square(pen, x, y, 3, tone.soft, '');
      case 'replicate': this.square(pen, x, y, size - 1, brokerColour(l.rows.findIndex((r) => r.node.name === m.from)), ''); break;
      default: this.square(pen, x, y, size, tone.ink, '');
    }
    // In slow motion there is time to read.
    if (m.text && s.speed <= .1 && (m.what === 'produce' || m.what === 'deliver')) pen.label([...m.text].slice(0, 18).join(''), x + 7, y, tone.ink, font(10.5, 600));
  }

  private square(pen: Pen, x: number, y: number, size: number, fill: string, stroke: string): void {
    pen.rect(x - size / 2, y - size / 2, size, size, fill);
    if (!stroke) return;
    pen.c.strokeStyle = stroke;
    pen.c.lineWidth = 1;
    pen.c.strokeRect(x - size / 2, y - size / 2, size, size);
  }
}
