// The side panel's first part: more about what the reader has chosen, and what can be done with it.

import { clock, duration, listed, number, plural } from '../lib/text.ts';
import { addProducer, clientDeeds, extend, nodeDeeds, shareDeeds, stallHeartbeats, type Deed } from './actions.ts';
import type { Page } from './page.ts';
import type { Group, Member, Node, Partition, Producer, State } from './protocol.ts';
import { ackedWords, groupWords, heldBy, memberWords, nodeWords, offsets, partitionWords, producerWords, total } from './words.ts';

export function Details({ page, s }: { page: Page; s: State }) {
  const c = page.chosen;
  if (!c) return null;
  const what = inside(page, s);
  return <section id="details" tabIndex={-1} aria-label={c.name}>
    <h2><span class="soft">{c.kind === 'member' ? 'consumer' : c.kind === 'node' ? 'broker' : c.kind} </span>{c.name} <button type="button" class="link close" title="Escape" onClick={() => page.choose()}>Hide</button></h2>
    {what ?? <p class="soft">It is not there at this instant.</p>}
  </section>;
}

function inside(page: Page, s: State) {
  const c = page.chosen!, named = <T extends { name: string }>(list: T[]) => list.find((x) => x.name === c.name);
  switch (c.kind) {
    case 'node': return map(named(s.nodes), (n) => <NodeCard page={page} s={s} n={n} />);
    case 'partition': return map(named(s.partitions), (p) => <PartitionCard page={page} s={s} p={p} />);
    case 'producer': return map(named(s.producers), (p) => <ProducerCard page={page} s={s} p={p} />);
    case 'group': return map(named(s.groups), (g) => g.protocol === 'share' ? <ShareGroupCard page={page} s={s} g={g} /> : <GroupCard page={page} g={g} />);
    case 'member': {
      const g = s.groups.find((x) => x.members.some((m) => m.name === c.name));
      return g && <MemberCard page={page} g={g} m={g.members.find((m) => m.name === c.name)!} />;
    }
  }
}

const map = <T, R>(x: T | undefined, f: (x: T) => R): R | undefined => x === undefined ? undefined : f(x);

function Deeds({ page, deeds }: { page: Page; deeds: Deed[] }) {
  return <div class="quick">{deeds.map((d) => <button key={d.word} type="button" title={d.hint} data-do={d.line} onClick={() => page.do(d.line)}>{d.word}</button>)}</div>;
}

/** Facts as pairs. Empty ones are left out. */
function Facts({ of }: { of: [string, string | number | undefined][] }) {
  return <table><tbody>{of.filter(([, v]) => v !== undefined && v !== '').map(([k, v]) => <tr key={k}><th scope="row">{k}</th><td>{v}</td></tr>)}</tbody></table>;
}

function NodeCard({ page, s, n }: { page: Page; s: State; n: Node }) {
  const said = nodeWords(n, s), leads = s.partitions.filter((p) => p.leader === n.name).map((p) => p.name);
  return <>
    <Facts of={[['State', said.text], ['Controller', n.controller ? 'active' : n.roles.includes('controller') ? 'standby' : ''],
      ['Fenced', n.fenced ? 'yes: it may not lead partitions' : n.fencing ? `in ${duration(n.fencing - s.at)}, if no heartbeat arrives` : ''],
      ['Leads', leads.length > 6 ? plural(leads.length, 'partition') : listed(leads) || 'no partition'], ['Cannot reach', listed(n.cutFrom ?? [])], ['Rack', n.rack]]} />
    <Deeds page={page} deeds={[...nodeDeeds(n, s), ...(n.state === 'up' ? [{ word: 'Shut down', line: `stop ${n.name}`, hint: 'Controlled shutdown: it hands over its partitions first' }, stallHeartbeats(n.name)] : [])]} />
  </>;
}

function PartitionCard({ page, s, p }: { page: Page; s: State; p: Partition }) {
  const said = partitionWords(p, s), at = page.chosen?.offset, records = [...p.records].reverse();
  const from = records.some((r) => r.producer);
  const seen = at === undefined || records.some((r) => r.offset === at);
  return <>
    <p class={said.tone || 'soft'}>{said.text}. Leader epoch {p.epoch}.</p>
    <table>
      <thead><tr><th>Replica</th><th /><th class="num" title="High watermark">Committed</th><th class="num">Log end</th></tr></thead>
      <tbody>{p.replicas.map((r) => <tr key={r.node}>
        <td>{r.node}</td><td class={r.inSync ? '' : 'warn'}>{r.node === p.leader ? 'leader' : r.leads ? 'acts as leader' : r.inSync ? 'in sync' : 'out of sync'}</td>
        <td class="num">{number(r.hw)}</td><td class="num">{number(r.end)}</td>
      </tr>)}</tbody>
    </table>
    <div class="quick">
      {p.leader && <button type="button" data-do={`kill ${p.leader}`} onClick={() => page.do(`kill leader of ${p.name}`)}>Kill the leader</button>}
      <button type="button" onClick={() => page.do(extend(s, p.topic))}>Add a partition to {p.topic}</button>
    </div>
    {!seen && <p class="soft">The record at offset {number(at!)} is no longer among the latest ones.</p>}
    {records.length > 0 && <div class="records"><table>
      <thead><tr><th class="num">Offset</th><th>Key</th><th>Value</th>{from && <th>From</th>}</tr></thead>
      <tbody>{records.map((r) => <tr key={r.offset} class={(r.offset >= p.hw ? 'open ' : '') + (r.offset === at ? 'focus' : '')}
        title={`${r.offset < p.hw ? 'committed' : 'not committed yet'}${r.sent ? `, sent at ${clock(r.sent)}` : ''}`}>
        <td class="num">{number(r.offset)}</td><td class="text">{r.key ?? <span class="soft">none</span>}</td><td class="text">{r.control ? `marker: ${r.control}` : r.value}</td>{from && <td class="text soft">{r.producer}</td>}
      </tr>)}</tbody>
    </table></div>}
  </>;
}

function Rates({ page, name, now }: { page: Page; name: string; now: number }) {
  return <div class="quick" role="group" aria-label="Records a second">{[0, 1, 10, 100].map((r) =>
    <button key={r} type="button" aria-pressed={now === r} data-do={`set ${name} rate=${r}`} onClick={() => page.do(`set ${name} rate=${r}`)}>{r ? `${r}/s` : 'Stop sending'}</button>)}</div>;
}

function ProducerCard({ page, s, p }: { page: Page; s: State; p: Producer }) {
  /** A Kafka producer keeps its acks for life, so a change replaces it by a copy. */
  const withAcks = (label: string, replaces: boolean) => <div class="quick" role="group" aria-label={label}><span class="soft">{label}</span>{['0', '1', 'all'].map((acks) =>
    <button key={acks} type="button" title={waits[acks]} onClick={() => {
      const { name, line } = addProducer(s, p, acks, replaces ? p.rate : undefined);
      page.do(replaces ? `close ${p.name}\n${line}` : line);
      page.choose({ kind: 'producer', name });
    }}>acks={acks}</button>)}</div>;
  return <>
    <Facts of={[['State', producerWords(p, s.at).text], ['Writes to', p.topic], ['Configs', p.configs?.join(', ')], ['Transactions', p.txn],
      ['Sent', number(p.sent)], ['Acknowledged', ackedWords(p)], ['Lost', p.lost ? number(p.lost) : ''], ['Waiting', p.waiting ? number(p.waiting) : ''], ['Failed', p.failed ? number(p.failed) : ''], ['Last error', p.error]]} />
    {p.state === 'up' && <Rates page={page} name={p.name} now={p.rate} />}
    <Deeds page={page} deeds={clientDeeds(p)} />
    {p.state === 'up' && !p.txn && withAcks('Change to', true)}
    {withAcks('Add one with', false)}
  </>;
}

const waits: { [acks: string]: string } = {
  0: 'It waits for no broker', 1: 'It waits for the leader', all: 'It waits for all in-sync replicas',
};

function GroupCard({ page, g }: { page: Page; g: Group }) {
  return <>
    <p class="soft">{groupWords(g).text}. {g.protocol === 'consumer' ? 'New group protocol (KIP-848).' : 'Classic group protocol.'}</p>
    <Facts of={[['Skipped', total(g, 'skipped') || ''], ['Repeated', total(g, 'repeated') || '']]} />
    <table>
      <thead><tr><th>Partition</th><th>Consumer</th><th class="num">Committed</th><th class="num">Behind</th></tr></thead>
      <tbody>{g.positions.map((p) => <tr key={p.partition}><td>{p.partition}</td>
        <td>{p.owner ? <button type="button" class="link" onClick={() => page.choose({ kind: 'member', name: p.owner })}>{p.owner}</button> : <span class="warn">no reader</span>}</td>
        <td class="num">{p.committed < 0 ? 'none' : number(p.committed)}</td><td class="num">{number(p.lag)}</td></tr>)}</tbody>
    </table>
  </>;
}

function ShareGroupCard({ page, s, g }: { page: Page; s: State; g: Group }) {
  const open = g.positions.flatMap((p) => (p.records ?? []).filter((r) => r.state !== 'acknowledged' && r.deliveries > 0).map((r) => ({ p, r })));
  const member = (name: string) => <button key={name} type="button" class="link" onClick={() => page.choose({ kind: 'member', name })}>{name}</button>;
  return <>
    <p class="soft">Share group (KIP-932). The leader of a partition locks each record for one consumer.</p>
    <div class="quick">{g.members.map((m) => member(m.name))}</div>
    {open.length ? <div class="records"><table>
      <thead><tr><th>Records</th><th>State</th><th class="num">Delivery</th></tr></thead>
      <tbody>{open.map(({ p, r }) => <tr key={`${p.partition} ${r.first}`}><td>{p.partition}: {offsets(r)}</td>
        <td class={r.state.startsWith('archiv') ? 'bad' : ''} title={r.expires ? `The lock ends in ${duration(Math.max(0, r.expires - s.at))}` : undefined}>{r.holder ? member(r.holder) : r.state}</td>
        <td class="num">{r.deliveries}</td></tr>)}</tbody>
    </table></div> : <p class="soft">No record is in flight.</p>}
  </>;
}

function MemberCard({ page, g, m }: { page: Page; g: Group; m: Member }) {
  const slow = `set ${m.name} time=`, shares = g.protocol === 'share', some = (n?: number) => n ? number(n) : '';
  return <>
    <Facts of={[['Group', g.name], ['State', memberWords(m)], [shares ? 'Reads' : 'Owns', listed(m.partitions) || 'no partition'], ['Holds', shares ? heldBy(g, m.name) || 'no record' : ''],
      ['Configs', m.configs?.join(', ')], ['Received', number(m.received)], ['In work', some(m.working)], [shares ? 'Redelivered' : 'Done again', m.again ? plural(m.again, 'record') : ''],
      ['Accepted', some(m.accepted)], ['Released', some(m.released)], ['Rejected', some(m.rejected)], ['Last error', m.error]]} />
    {shares && m.state === 'up' && <Deeds page={page} deeds={shareDeeds(m.name)} />}
    <Deeds page={page} deeds={[...clientDeeds(m), ...(m.state === 'up'
      ? [{ word: 'Work slowly', line: slow + '2s', hint: 'Two seconds for each record' }, { word: 'Work fast', line: slow + '1ms', hint: 'A millisecond for each record' }, stallHeartbeats(m.name)] : [])]} />
  </>;
}
