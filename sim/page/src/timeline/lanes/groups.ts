// Lanes for consumer groups: generations, what each member read, and what it committed.

import { bold, font, small } from '../../lib/pen.ts';
import { number, plural } from '../../lib/text.ts';
import { tone } from '../../lib/tone.ts';
import type { Group } from '../model.ts';
import { beside } from '../notes.ts';
import { acknowledged, type Run } from '../run.ts';
import { bar, type Row, type Scene } from '../scene.ts';
import { alive, deaths, effects, transactions } from './clients.ts';

export function generations(s: Scene, r: Row): void {
  const g = s.run.doc.groups[r.group], all = g.generations ?? [];
  all.forEach((q, i) => {
    const next = all[i + 1], broken = (g.unsettled ?? []).find((u) => u.t > q.t && (!next || u.t <= next.t));
    const until = Math.min(broken?.t ?? s.run.end, next?.t ?? s.run.end), since = q.stable || q.t;
    bar(s, r, since, until, 'quiet', tone.bar, [`generation ${q.n}, ${plural(q.members?.length ?? 0, 'member')}`, `generation ${q.n}`, String(q.n)]);
    const over = !next && (q.members ?? []).every((m) => (g.gone ?? []).some((x) => x.n === m && x.t >= q.t)); // all have left
    if ((next || broken) && !over) bar(s, r, until, next ? next.stable || next.t : s.run.end, 'hatched', tone.soft, ['rebalance']);
  });
}

/** One member: what it owns, its commits, and its removal by the coordinator. */
export function member(s: Scene, r: Row): void {
  const { run, axis, pen } = s, g = run.doc.groups[r.group], { story } = run.doc;
  pen.line(axis.left, r.y + r.h + .5, axis.right, r.y + r.h + .5, tone.faint);
  alive(s, r.node, r.y + 7);
  for (const q of owned(g, r.node)) {
    const x = Math.max(axis.x(q.from), axis.left), w = Math.min(axis.x(q.to), axis.right) - x;
    if (w <= 0) continue;
    pen.rect(x, r.y + .5, Math.max(1, w - 1), 13, tone.fill);
    const about = q.parts.includes(story.partition), f = font(10.5, about ? 600 : 400);
    if (about) pen.rect(x, r.y + .5, Math.min(3, w), 13, tone.ink);
    const names = [q.parts.map((p) => run.partName(p)).join('  '), about ? run.partName(story.partition) + ' …' : '', plural(q.parts.length, 'partition')];
    s.notes.push({ texts: names, spots: [{ x: x + 7, y: r.y + 7.5, until: x + w - 3 }], rank: about ? 3 : 5, font: f, behind: tone.fill });
  }
  again(s, r);
  commits(s, r);
  effects(s, r.node, r.y + 25);
  transactions(s, r.node, r.y + r.h - 8);
  deaths(s, r.node, r.y + 7);
  for (const x of g.gone ?? []) if (x.n === r.node && axis.sees(x.t) && x.s !== 'left') {
    const at = axis.x(x.t), old = x.s === 'replaced', text = old ? 'old member id removed' : `removed from ${g.name}`, f = old ? small : bold, colour = old ? tone.soft : tone.bad;
    pen.rect(at - 1, r.y, old ? 1 : 2.5, old ? 20 : r.h, colour);
    s.notes.push({ texts: [text], spots: beside(s, at, r.y + 19, text, f), rank: old ? 6 : 2, colour, font: f, behind: tone.paper });
  }
}

/** The stretches in which a member read the same partitions. */
function owned(g: Group, node: number): { from: number; to: number; parts: number[] }[] {
  const mine = (g.owned ?? []).filter((o) => o[2] === node && o[1] > o[0]);
  const edges = [...new Set(mine.flatMap((o) => [o[0], o[1]]))].sort((a, b) => a - b);
  return edges.slice(0, -1).map((from, i) => ({
    from, to: edges[i + 1], parts: mine.filter((o) => o[0] <= from && o[1] >= edges[i + 1]).map((o) => o[3]).sort((a, b) => a - b),
  })).filter((q) => q.parts.length > 0);
}

/** Records that the group had processed before. */
function again(s: Scene, r: Row): void {
  const { run, axis, pen } = s;
  let free = -Infinity;
  for (const i of run.reads.again) {
    const x = axis.x(run.reads.t[i]);
    if (run.reads.client[i] !== r.node || !axis.sees(run.reads.t[i]) || x < free) continue;
    pen.cross(x, r.y + 7, 3, tone.bad);
    free = x + 4;
  }
}

const byClient = new WeakMap<Run, Map<number, number[]>>();
function commitsOf(run: Run, node: number): number[] {
  let all = byClient.get(run);
  if (!all) {
    byClient.set(run, all = new Map());
    run.commits.client.forEach((c, i) => { all!.set(c, [...(all!.get(c) ?? []), i]); });
  }
  return all.get(node) ?? [];
}

/** Commits as ticks below what the member reads; with their offsets where there is room. */
function commits(s: Scene, r: Row): void {
  const { run, axis, pen, view } = s, { commits: c } = run, y = r.y + 14;
  const mine = commitsOf(run, r.node).filter((i) => axis.sees(c.t[i]) && (view.only < 0 || c.partition[i] === view.only));
  const act = run.doc.story.steps.find((step) => step.wrong && run.doc.story.api === 'OffsetCommit');
  mine.forEach((i, k) => {
    const x = axis.x(c.t[i]), good = c.outcome[i] === acknowledged;
    const wrong = run.doc.violations.some((v) => v.client === r.node && v.partition === c.partition[i] && Math.abs(v.at - c.t[i]) < 5000)
      || (act?.node === r.node && c.partition[i] === run.doc.story.partition && Math.abs(act.at - c.t[i]) < 1000);
    const colour = wrong ? tone.bad : tone.soft;
    if (good && !wrong) pen.rect(x - .6, y, 1.2, 7, colour); else pen.cross(x, y + 4, 2.5, colour, wrong ? 2 : 1);
    const about = wrong || (mine.length < 30 && c.partition[i] === run.doc.story.partition), text = `${run.partName(c.partition[i])} to ${number(c.offset[i])}`, f = wrong ? bold : small;
    const next = k + 1 < mine.length ? axis.x(c.t[mine[k + 1]]) : axis.right;
    if (about || x + pen.width(text, f) + 8 < next) s.notes.push({ texts: [text], spots: about ? beside(s, x, y + 5, text, f, 4) : [{ x: x + 4, y: y + 5 }], rank: wrong ? 2 : about ? 5 : 7, colour, font: f, behind: tone.paper });
  });
}
