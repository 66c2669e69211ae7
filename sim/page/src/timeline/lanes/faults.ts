// Lanes for what was done to the cluster, and for the rules that it broke.

import { bold, crisp, font } from '../../lib/pen.ts';
import { plural } from '../../lib/text.ts';
import { tone } from '../../lib/tone.ts';
import type { Fault, Violation } from '../model.ts';
import type { Run } from '../run.ts';
import { clientRow, linesOf, pack, type Row, type Scene } from '../scene.ts';

/** A fault in few words: "kill n1". */
export function faultWords(run: Run, f: Fault): string {
  const nodes = f.nodes ?? [];
  return nodes.length === 1 ? `${f.action} ${run.name(nodes[0])}` : f.text.replace(/ for [\d.]+m?s$/, '');
}

/** Where the words of a fault begin: to the left of its mark when there is no room to the right. */
function faultAt(s: Scene, f: Fault): { x: number } {
  const { axis } = s, at = Math.max(axis.left, axis.x(f.from)), w = s.pen.width(faultWords(s.run, f));
  return { x: at + 6 + w > axis.right && at - 5 - w > axis.left ? at - 5 - w : at + 6 };
}

/** The lane has so many lines, unless the faults of the story need more. */
const mostLines = 5;

/** Whether a fault is in the stretch of a scene, and passes the filter. */
const inView = ({ axis, view }: Scene, f: Fault): boolean => !f.skipped && (view.broker < 0 || !!f.nodes?.includes(view.broker)) && f.from <= axis.to && f.to >= axis.from;

/** The faults in view that have no line. */
const leftOut = (s: Scene): Fault[] => s.run.doc.faults.filter((f, i) => inView(s, f) && s.lines.faults[i] < 0);

/** Finds a line for each fault, first for those of the story, and returns how many lines that takes. */
export function placeFaults(scenes: Scene[]): number {
  for (const s of scenes) {
    const { axis, run, pen } = s, all = run.doc.faults, order = [...all.keys()].sort((a, b) => Number(!all[a].told) - Number(!all[b].told));
    const lines = pack(order.map((i) => {
      const f = all[i], x = Math.min(faultAt(s, f).x - 6, Math.max(axis.left, axis.x(f.from)));
      return inView(s, f) ? { x, w: Math.max(pen.width(faultWords(run, f), bold) + 14, axis.x(f.to) - x) } : null;
    }), Infinity);
    order.forEach((i, k) => { s.lines.faults[i] = all[i].told || lines[k] < mostLines ? lines[k] : -1; });
  }
  return Math.max(1, ...scenes.map((s) => linesOf(s.lines.faults) + Math.min(1, leftOut(s).length)));
}

export function faults(s: Scene, r: Row, rows: Row[]): void {
  const { axis, run, pen } = s, others = leftOut(s), last = r.y + r.h - 8;
  run.doc.faults.forEach((f, i) => {
    const line = s.lines.faults[i];
    if (line < 0) return;
    const x = axis.x(f.from), y = r.y + line * 15, colour = f.told || !run.doc.faults.some((o) => o.told) ? tone.ink : tone.soft;
    pen.rect(x, y + 1, Math.max(3, axis.x(f.to) - x), 3, colour);
    pen.rect(x, y + 1, 1.5, 12, colour);
    s.notes.push({ texts: [faultWords(run, f)], spots: [{ x: faultAt(s, f).x, y: y + 10 }], rank: 0, colour, font: f.told ? bold : undefined, behind: tone.paper });
    if (f.nodes?.length !== 1) return;
    const struck = rows.find((b) => b.kind === 'broker' && b.node === f.nodes[0]);
    if (struck) pen.line(crisp(x), y + 13, crisp(x), struck.y + 2, tone.soft, 1, [1, 2]);
  });
  if (others.length) s.notes.push({ texts: [`and ${plural(others.length, 'more fault')}: zoom in, or see the table`], spots: [{ x: axis.left + 6, y: last }], rank: 0, colour: tone.soft, behind: tone.paper });
}

/** The violations that get a flag: of each rule the first. */
function flagged(run: Run): (Violation | null)[] {
  const seen = new Set<string>();
  return run.doc.violations.map((v) => {
    if (seen.has(v.rule)) return null;
    seen.add(v.rule);
    return v;
  });
}

/** Rings each wrong act in the lanes of those who did it. */
export function wrongActs(s: Scene, rows: Row[]): void {
  const { axis, run, pen } = s, acts = run.doc.violations.flatMap((v) => [[v.at, v.node], [v.at, v.client]]);
  for (const x of run.doc.story.steps) if (x.wrong) acts.push([x.at, x.node]);
  for (const [at, node] of acts) {
    const row = node >= 0 && axis.sees(at) && (rows.find((r) => r.kind === 'broker' && r.node === node) ?? clientRow(rows, node));
    if (!row) continue;
    pen.ring(axis.x(at), row.y + 7, 5, tone.bad, 2);
    for (const by of [-5, 0, 5]) s.posts.push([axis.x(at) + by, row.y + 1, row.y + 13]);
  }
}

/** The words of a violation and where they begin: to the left of its mark when there is no room to the right. */
function flag(s: Scene, v: Violation): { text: string; x: number; w: number } {
  const { axis, pen } = s, x = axis.x(v.at);
  for (const text of [`${v.rule} ${v.name || 'is broken'}`, v.rule]) {
    const w = pen.width(text, bold) + 10;
    if (x + w < axis.right) return { text, x: x + 8, w };
    if (x - w > axis.left) return { text, x: x - w, w };
  }
  return { text: '', x, w: 0 };
}

export function placeViolations(scenes: Scene[]): number {
  for (const s of scenes) {
    s.lines.violations = pack(flagged(s.run).map((v) => {
      if (!v || !s.axis.sees(v.at)) return null;
      const { x, w } = flag(s, v);
      return { x: x - 8, w: w + 4 };
    }), 3);
  }
  return scenes[0].run.doc.violations.length ? Math.max(1, ...scenes.map((s) => linesOf(s.lines.violations))) : 0;
}

export function violations(s: Scene, r: Row): void {
  const { axis, run, pen } = s, all = run.doc.violations;
  all.forEach((v, i) => {
    const line = s.lines.violations[i], y = r.y + line * 15 + 8;
    if (line < 0) return;
    for (const same of all) if (same.rule === v.rule && same.at !== v.at && axis.sees(same.at)) pen.rect(axis.x(same.at) - 1, y - 3, 2, 6, tone.bad);
    pen.cross(axis.x(v.at), y, 3.5, tone.bad, 2);
    const { text, x } = flag(s, v);
    s.notes.push({ texts: [text], spots: [{ x, y }], rank: 0, colour: tone.bad, font: i ? font(11) : bold, behind: tone.paper });
  });
}
