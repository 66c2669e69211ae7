// Every change of state as one list, in order: the text table shows it, the keys N and P and the search go along it.

import { number, plural } from '../lib/text.ts';
import { lives, type Run } from './run.ts';

export interface Event {
  t: number;
  /** What it is about: fault, broker, partition, group, a rule and so on. */
  what: string;
  text: string;
  part: number;
  node: number;
  bad: boolean;
}

type Add = (t: number, what: string, text: string, of?: { part?: number; node?: number; bad?: boolean }) => void;

export function eventsOf(run: Run): Event[] {
  const out: Event[] = [];
  const add: Add = (t, what, text, { part = -1, node = -1, bad = false } = {}) => out.push({ t, what, text, part, node, bad });
  faults(run, add);
  nodes(run, add);
  partitions(run, add);
  groups(run, add);
  for (const x of run.doc.txns) {
    if (x.result !== 'committed') add(x.to, 'transaction', `transaction of ${run.name(x.client)}: ${x.result}`, { node: x.client });
  }
  for (const x of run.doc.effects) if (x.wrong) add(x.t, 'service', `${run.name(x.n)}: ${x.s}`, { node: x.n, bad: true });
  if (run.doc.run.ended) add(run.doc.run.ended, 'end', 'later events show how the run would go on');
  const seen = new Set<string>();
  for (const v of run.doc.violations) {
    const key = v.rule + v.at;
    if (!seen.has(key)) add(v.at, 'rule ' + v.rule, v.reason, { part: v.partition, node: v.node, bad: true });
    seen.add(key);
  }
  return out.sort((a, b) => a.t - b.t);
}

function faults(run: Run, add: Add): void {
  for (const f of run.doc.faults) {
    const nodes = f.nodes ?? [], node = nodes.length === 1 ? nodes[0] : -1;
    if (f.skipped) {
      add(f.from, 'fault', `${f.text}: skipped, ${f.skipped}`);
      continue;
    }
    add(f.from, 'fault', nodes.length ? `${f.text} (${run.names(nodes)})` : f.text, { node });
    if (f.to > f.from && f.to < run.end) add(f.to, 'fault', `ends: ${f.text}`, { node });
  }
  if (run.doc.run.healed) add(run.doc.run.healed, 'fault', 'all faults end');
  for (const d of run.doc.disks) add(d.t, 'disk', `${run.name(d.n)}: ${d.s}`, { node: d.n, part: d.partition });
}

function nodes(run: Run, add: Add): void {
  const state = ['is down', 'is up', 'is paused', 'is stopping', 'has done its work'];
  run.doc.nodes.forEach((n, node) => {
    for (const [t, s] of n.life.slice(1)) add(t, n.kind, `${n.name} ${state[s]}`, { node });
    for (const [t, s] of (n.fence ?? []).slice(1)) {
      if (run.doc.run.outside) add(t, 'broker', `${n.name} is ${run.state(node, t)}`, { node });
      else if (run.life(node, t) === lives.up) add(t, 'broker', s ? `${n.name} is fenced: it may lead nothing` : `${n.name} is registered and unfenced`, { node });
    }
  });
  for (const [t, node, epoch] of run.doc.controller) {
    add(t, 'controller', node < 0 ? 'no controller is active' : `${run.name(node)} is the active controller, epoch ${epoch}`, { node });
  }
}

function partitions(run: Run, add: Add): void {
  for (const p of run.parts) {
    const part = p.index;
    if (p.quorum) continue; // the controller's events say it
    p.meta.forEach((m, i) => {
      const was = p.meta[i - 1], isr = run.names(m.i) || 'nobody';
      if (m.d) add(m.t, 'partition', `${p.name} is deleted`, { part });
      else if (m.l < 0) add(m.t, 'partition', `${p.name} has no leader. In sync: ${isr}`, { part });
      else if (!was || was.l !== m.l || was.e !== m.e) {
        add(m.t, 'partition', `${p.name}: leader ${run.name(m.l)}${m.e < 0 ? '' : `, leader epoch ${m.e}`}, in sync: ${isr}${m.u ? '. Unclean election' : ''}`, { part, node: m.l, bad: m.u });
      } else if (String(was.i) !== String(m.i)) add(m.t, 'partition', `${p.name}: in sync: ${isr}`, { part });
    });
    for (const [t, node, from, to] of p.truncated) add(t, 'partition', `${run.name(node)} truncates ${p.name} from ${number(from)} to ${number(to)}`, { part, node });
  }
}

function groups(run: Run, add: Add): void {
  for (const g of run.doc.groups) {
    for (const x of g.generations ?? []) add(x.stable || x.t, 'group', `${g.name}: generation ${x.n} with ${run.names(x.members ?? []) || 'no member'}`);
    for (const x of g.gone ?? []) {
      const why = x.s === 'expired' ? 'its session expired' : x.s;
      if (x.s === 'replaced') add(x.t, 'group', `the old member id of ${run.name(x.n)} is removed from ${g.name}`, { node: x.n });
      else add(x.t, 'group', `${x.n < 0 ? 'a member' : run.name(x.n)} is removed from ${g.name}${why ? ': ' + why : ''}`, { node: x.n });
    }
    for (const [t, part, first, n] of g.skipped ?? []) {
      add(t, 'group', `${g.name} skips ${plural(n, 'record')} of ${run.partName(part)} that it has not processed, from offset ${number(first)}`, { part, bad: true });
    }
    for (const [from, until, node, part] of g.owned ?? []) {
      add(from, 'group', `${run.name(node)} owns ${run.partName(part)}`, { part, node });
      if (until < run.end) add(until, 'group', `${run.name(node)} no longer owns ${run.partName(part)}`, { part, node });
    }
  }
}
