// Which lanes there are, from top to bottom.

import { bold, font, type Pen } from '../lib/pen.ts';
import { number } from '../lib/text.ts';
import { tone } from '../lib/tone.ts';
import { placeFaults, placeViolations } from './lanes/faults.ts';
import { outputOf } from './lanes/output.ts';
import { placeRequests } from './lanes/requests.ts';
import type { Run } from './run.ts';
import type { Kind, Row, Scene } from './scene.ts';
import type { View } from './view.ts';

export interface Layout { rows: Row[]; height: number; gutter: number }

/** Below this width the gutter is narrow, and titles get lines of their own. */
export const narrow = 600;

/** Where the lanes begin: above are the axis and the numbers of the steps. */
export const top = 40;

/** How wide the names beside the lanes are. */
export function gutterOf(pen: Pen, view: View, width: number): number {
  const { run } = view, names = [...run.doc.nodes.map((n) => pen.width(n.name, font(11, 500))), ...run.parts.filter((p) => !p.internal || p.index === view.open).map((p) => pen.width(p.name, font(12, 650)))];
  const longest = Math.max(30, ...names);
  return Math.round(width < narrow ? Math.min(92, longest + 12) : Math.min(214, 80 + longest + 14));
}

/** The lanes with their places. The chart of offsets gets what is left of the room. */
export function layout(view: View, scenes: Scene[], width: number, room: number): Layout {
  const list = new List(width < narrow), { groupFirst } = view;
  list.add('violations', placeViolations(scenes) * 15, 'Violations', {}, 5);
  const faults = placeFaults(scenes);
  if (view.run.doc.faults.length) list.add('faults', faults * 15 + 2, 'Faults', {}, 9);
  brokers(view, list);
  view.run.doc.charts?.forEach((c, chart) => list.add('chart', 36, c.title, { chart }, 8));
  if (groupFirst) groups(view, list, (g) => g === view.run.doc.story.group);
  const requests = () => list.add('requests', placeRequests(scenes) * 13, view.run.hasOperations ? 'Operations' : 'Requests', {}, 12), { tellsLoss } = view.run;
  if (tellsLoss) openPartition(view, list); else requests();
  services(view, list);
  if (!tellsLoss) openPartition(view, list);
  clients(view, list);
  if (tellsLoss) requests();
  groups(view, list, (g) => !groupFirst || g !== view.run.doc.story.group);
  otherPartitions(view, list);
  const chart = list.rows.find((r) => r.kind === 'offsets');
  if (chart) list.grow(chart, width < narrow ? 150 : Math.min(330, Math.max(groupFirst ? 130 : 180, room - list.y)));
  return { rows: list.rows, height: list.y, gutter: scenes[0].axis.left };
}

class List {
  rows: Row[] = [];
  y = top;
  private section = '';

  constructor(readonly small: boolean) {}

  /** Adds a lane. The first lane of a section bears its title. */
  add(kind: Kind, h: number, title: string, of: Partial<Row> = {}, after = 0): void {
    if (h <= 0) return;
    let shown = title === this.section ? '' : title;
    this.section = title;
    if (this.small && shown) {
      this.rows.push({ kind: 'head', y: this.y, h: 17, title: shown, node: -1, part: -1, group: -1, chart: -1, text: '' });
      this.y += 17;
      shown = '';
    }
    this.rows.push({ kind, y: this.y, h, title: shown, node: -1, part: -1, group: -1, chart: -1, text: '', ...of });
    this.y += h + after;
  }
  space(h: number): void { if (this.rows.length) this.y += h; }
  grow(row: Row, h: number): void {
    for (const r of this.rows) if (r.y > row.y) r.y += h - row.h;
    this.y += h - row.h;
    row.h = h;
  }
}

function brokers(view: View, list: List): void {
  for (const node of view.run.brokers) if (view.broker < 0 || node === view.broker) list.add('broker', 14, 'Brokers', { node }, 2);
  if (view.run.doc.controller.length) list.add('controller', 14, 'Brokers');
  list.space(12);
}

function openPartition(view: View, list: List): void {
  const p = view.run.parts[view.open];
  if (!p) return;
  const title = list.small || view.run.doc.run.outside ? 'Partition ' + p.name : 'Partition';
  if (!view.run.doc.run.outside) list.add('offsets', 1, title, { part: p.index }, 6);
  for (const node of [...p.replicas].sort((a, b) => a - b)) if (view.broker < 0 || node === view.broker) list.add('replica', 14, title, { part: p.index, node });
  list.space(12);
}

/** Of many partitions those that changed most. */
function otherPartitions(view: View, list: List, most = 12): void {
  if (view.only >= 0) return;
  const others = view.run.parts.filter((p) => p.index !== view.open && !p.internal && !p.quorum);
  const shown = [...others].sort((a, b) => b.meta.length - a.meta.length || a.index - b.index).slice(0, most).sort((a, b) => a.index - b.index);
  for (const p of shown) list.add('partition', 14, 'Partitions', { part: p.index }, 2);
  if (others.length > most) list.add('more', 14, 'Partitions', { text: `and ${number(others.length - most)} more with fewer changes: choose one above` });
  list.space(10);
}

function clients(view: View, list: List): void {
  const { run } = view, { nodes } = run.doc, order = [...run.clients].sort((a, b) => Number(run.involves(b)) - Number(run.involves(a)) || a - b);
  for (const node of order) {
    if ((view.client >= 0 && node !== view.client) || nodes[node].group) continue;
    if (sends(view, node)) list.add('producer', 40, 'Producers', { node }, 10);
  }
  for (const node of order) {
    if ((view.client >= 0 && node !== view.client) || nodes[node].group || sends(view, node)) continue;
    if (nodes[node].kind === 'consumer') list.add('consumer', 30, 'Consumers', { node }, 10);
    else list.add('service', 15, 'Clients', { node }, 4);
  }
}

const makers = new WeakMap<View, Set<number>>();
function sends(view: View, node: number): boolean {
  let known = makers.get(view);
  if (!known) makers.set(view, known = new Set(view.run.sent.client));
  return known.has(node) || view.run.doc.nodes[node].kind === 'producer';
}

const acts = (run: Run, node: number): boolean => run.doc.effects.some((e) => e.n === node);
const transacts = (run: Run, node: number): boolean => run.doc.txns.some((x) => x.client === node);
/** What a member owned and committed, and lines for its effects and its transactions. */
const memberHeight = (run: Run, node: number): number => 25 + (acts(run, node) ? 12 : 0) + (transacts(run, node) ? 11 : 0);

function groups(view: View, list: List, wanted: (group: number) => boolean): void {
  const { run } = view, { groups, nodes } = run.doc;
  for (const group of groups.keys()) {
    if (!wanted(group)) continue;
    const name = groups[group].name, members = nodes.map((_, i) => i).filter((i) => nodes[i].group === name && (view.client < 0 || i === view.client));
    if (!members.length) continue;
    if (!run.doc.run.outside) list.add('generations', 15, 'Group ' + name, { group }, 2);
    for (const node of members) {
      list.add('member', memberHeight(run, node), 'Group ' + name, { group, node }, 2);
      output(run, list, 'Group ' + name, node);
    }
    list.space(10);
  }
}

function services(view: View, list: List): void {
  const { run } = view, alone = run.services.filter((n) => !run.doc.nodes[n].group && (view.client < 0 || n === view.client)); // members stand with their group
  for (const node of alone) {
    if (sends(view, node)) list.add('producer', 40, 'Services', { node }, 10); else list.add('service', 26, 'Services', { node }, 3);
    output(run, list, 'Services', node);
  }
  if (alone.length) list.space(8);
}

function output(run: Run, list: List, title: string, node: number): void {
  if (outputOf(run).has(node)) list.add('output', 13, title, { node }, 6);
}

/** The names in the gutter. */
export function drawGutter(pen: Pen, view: View, r: Row, gutter: number, width: number): void {
  const { run } = view, right = gutter - 8, small = width < narrow;
  if (r.kind === 'head') {
    pen.text(r.title, 0, r.y + 9, undefined, bold);
    return;
  }
  const most = right - (small ? 0 : pen.width(r.title, bold) + 8), name = (s: string, f: string) => pen.text(pen.fit(s, most, f), right, y, undefined, f, 'right');
  const tall = ['offsets', 'producer', 'consumer', 'faults', 'violations', 'requests', 'member', 'service', 'chart'].includes(r.kind), y = tall ? r.y + 8 : r.y + r.h / 2;
  if (r.title) pen.text(r.title, 0, y, undefined, bold);
  if (r.kind === 'controller') pen.text(small ? 'ctrl' : 'controller', right, y, undefined, font(11), 'right');
  else if (r.kind === 'offsets' && small) return; // the title has it
  else if (r.kind === 'offsets') name(run.partName(r.part), font(12, 650));
  else if (r.kind === 'partition') name(run.partName(r.part), font(11, 500));
  else if (r.kind === 'chart') name(run.doc.charts![r.chart].name, font(11, 500));
  else if (r.kind === 'output') pen.text('output', right, y, tone.soft, font(10), 'right');
  else if (r.node >= 0) name(run.name(r.node), font(11, 500));
  if (r.kind === 'producer' && !small) producerNotes(pen, run, r, right);
  if (r.kind === 'member') {
    pen.text('commits', right, r.y + 19, tone.soft, font(10), 'right');
    if (acts(run, r.node)) pen.text('outputs', right, r.y + 30, tone.soft, font(10), 'right');
    if (transacts(run, r.node)) pen.text('transactions', right, r.y + r.h - 5, tone.soft, font(10), 'right');
  }
}

function producerNotes(pen: Pen, run: Run, r: Row, right: number): void {
  const { acks } = run.doc.nodes[r.node];
  if (acks) pen.text('acks=' + acks, right, r.y + 21, tone.soft, font(10.5), 'right');
  if (!run.gone.some((i) => run.sent.client[i] === r.node)) return;
  pen.text('lost', right, r.y + 34, tone.bad, font(10.5, 600), 'right');
  pen.rect(right - pen.width('lost', font(10.5, 600)) - 8, r.y + 30, 4, 9, tone.bad);
}
