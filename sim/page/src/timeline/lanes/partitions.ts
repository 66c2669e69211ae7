// Lanes for partitions: who led, and which replicas were in sync.

import { font, small } from '../../lib/pen.ts';
import { brokerColour, tone } from '../../lib/tone.ts';
import type { Meta } from '../model.ts';
import { beside } from '../notes.ts';
import type { Part, Run } from '../run.ts';
import { bar, type Row, type Scene } from '../scene.ts';

/** A partition in one line. */
export function partition(s: Scene, r: Row): void {
  const { run } = s, p = run.parts[r.part];
  p.meta.forEach((m, i) => {
    const until = p.meta[i + 1]?.t ?? run.end;
    if (m.d) return;
    if (m.l < 0) bar(s, r, m.t, until, 'gone', tone.bad, ['no leader', 'none']);
    else bar(s, r, m.t, until, 'quiet', brokerColour(m.l), [`${run.name(m.l)}, ${inSync(run, p, m.i)}`, run.name(m.l)]);
  });
}

function inSync(run: Run, p: Part, isr: number[]): string {
  if (isr.length >= p.replicas.length) return 'all in sync';
  return isr.length > 1 ? 'in sync: ' + isr.map((n) => run.name(n)).join(' ') : 'alone in sync';
}

/** One replica of the open partition. */
export function replica(s: Scene, r: Row): void {
  const { run, axis, pen } = s, p = run.parts[r.part], colour = brokerColour(r.node), mid = Math.round(r.y + r.h / 2);
  for (const q of roles(run, p, r.node)) {
    const x = Math.max(axis.x(q.from), axis.left), w = Math.min(axis.x(q.to), axis.right) - x;
    if (w <= 0) continue;
    if (q.leads) {
      bar(s, r, q.from, q.to, 'full', colour, [q.text, 'leader']);
      continue;
    }
    const text = pen.width(q.text, small), room = w > text + 16 ? text + 8 : 0;
    if (room) s.notes.push({ texts: [q.text], spots: [{ x: x + 3, y: mid }], rank: 0, colour: tone.soft, font: small, behind: tone.paper });
    if (q.synced) pen.rect(x + room, mid - 1, w - room, 2, colour);
    else pen.line(x + room, mid + .5, x + w, mid + .5, tone.bar, 1, [1, 3]);
  }
  if (run.concerns(/recover/i)) for (const [t, node] of p.opened ?? []) if (node === r.node && t > (p.meta[0]?.t ?? 0) + 1e6 && axis.sees(t)) {
    const x = axis.x(t), text = 'log recovered';
    pen.rect(x - 1, r.y, 2, r.h, tone.ink);
    s.notes.push({ texts: [text], spots: beside(s, x, mid, text, small), rank: 2, font: small, behind: tone.paper });
  }
  for (const [t, node, , to] of p.moves ?? []) if (node === r.node && axis.sees(t)) {
    const x = axis.x(t), text = `moved to log directory ${to}`;
    pen.rect(x - 1, r.y, 2, r.h, tone.ink);
    s.notes.push({ texts: [text], spots: beside(s, x, mid, text, small), rank: 3, font: small, behind: tone.paper });
  }
}

/** What a follower is. A replica in the ELR may become leader, although it is not in the ISR. */
export function roleOf(m: Meta, node: number): string {
  if (m.i.includes(node)) return 'in sync';
  return m.r?.includes(node) ? 'in ELR' : m.a?.includes(node) ? 'being added' : 'out of sync';
}

interface Role { text: string; from: number; to: number; leads: boolean; synced: boolean }

/** What a replica was, by the committed metadata. */
function roles(run: Run, p: Part, node: number): Role[] {
  const out: Role[] = [];
  let now = p.replicas;
  p.meta.forEach((m, i) => {
    now = m.p ?? now;
    const leads = m.l === node, synced = m.i.includes(node), to = p.meta[i + 1]?.t ?? run.end;
    if (!now.includes(node) && !leads) return; // a reassignment has removed it, or will add it
    const text = leads ? (m.e < 0 ? 'leader' : `leader, epoch ${m.e}`) : p.quorum ? (m.l < 0 ? 'no leader' : 'follower') : roleOf(m, node);
    const last = out.at(-1);
    if (last?.text === text && last.to === m.t) last.to = to;
    else out.push({ text, from: m.t, to, leads, synced: synced || p.quorum === true });
  });
  return out;
}

export function more(s: Scene, r: Row): void {
  if (!s.near) s.pen.text(r.text, s.axis.left + 6, r.y + 7, tone.soft, font());
}
