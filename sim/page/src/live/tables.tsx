// The state as text: everything that the map shows, for readers who do not see it.

import { number } from '../lib/text.ts';
import { useState } from 'preact/hooks';
import type { State } from './protocol.ts';
import { ackedWords, groupWords, heldBy, memberWords, nodeWords, offsets, partitionWords, producerWords, total } from './words.ts';

export function Tables({ s }: { s: State }) {
  const [open, setOpen] = useState(false);
  return <details id="table" onToggle={(e) => setOpen(e.currentTarget.open)}>
    <summary>The cluster as text</summary>
    {open && <All s={s} />}
  </details>;
}

function Table({ title, head, rows }: { title: string; head: string[]; rows: (string | number)[][] }) {
  return <table>
    <caption>{title}</caption>
    <thead><tr>{head.map((h) => <th key={h} scope="col">{h}</th>)}</tr></thead>
    <tbody>{rows.map((r, i) => <tr key={i}>{r.map((c, k) => k ? <td key={k}>{c}</td> : <th key={k} scope="row">{c}</th>)}</tr>)}</tbody>
  </table>;
}

function All({ s }: { s: State }) {
  return <>
    <Table title="Brokers" head={['Broker', 'State', 'Leads']} rows={s.nodes.map((n) =>
      [n.name, nodeWords(n, s).text, s.partitions.filter((p) => p.leader === n.name).map((p) => p.name).join(', ') || 'no partition'])} />
    <Table title="Partitions" head={['Partition', 'State', 'Leader', 'In sync', 'High watermark', 'Log ends']} rows={s.partitions.map((p) =>
      [p.name, partitionWords(p, s).text, p.leader || 'none', p.replicas.filter((r) => r.inSync).map((r) => r.node).join(', ') || 'none', number(p.hw),
        p.replicas.map((r) => `${r.node}: ${number(r.end)}`).join(', ')])} />
    <Table title="Producers" head={['Producer', 'State', 'Sent', 'Acknowledged', 'Lost', 'Waiting', 'Failed']} rows={s.producers.map((p) =>
      [p.name, producerWords(p, s.at).text, number(p.sent), ackedWords(p), number(p.lost), number(p.waiting), number(p.failed)])} />
    {s.groups.filter((g) => g.protocol === 'share').map((g) => <div key={g.name}>
      <Table title={`Share group ${g.name}`} head={['Consumer', 'State', 'Reads', 'Holds', 'Accepted', 'Released', 'Rejected']} rows={g.members.map((m) =>
        [m.name, m.state, m.partitions.join(', ') || 'no partition', heldBy(g, m.name) || 'no record', ...[m.accepted, m.released, m.rejected].map((n) => number(n ?? 0))])} />
      <Table title={`Records of share group ${g.name}`} head={['Partition', 'Offsets', 'State', 'Holder', 'Deliveries']} rows={g.positions.flatMap((p) =>
        (p.records ?? []).map((r) => [p.partition, offsets(r), r.state, r.holder ?? '', r.deliveries]))} />
    </div>)}
    <Table title="Records of consumer groups" head={['Group', 'Skipped', 'Processed more than once']} rows={s.groups.filter((g) => g.protocol !== 'share').map((g) =>
      [g.name, number(total(g, 'skipped')), number(total(g, 'repeated'))])} />
    {s.groups.filter((g) => g.protocol !== 'share').map((g) => <Table key={g.name} title={`Consumer group ${g.name}: ${groupWords(g).text}`} head={['Consumer', 'State', 'Owns', 'Received']} rows={g.members.map((m) =>
      [m.name, memberWords(m), g.positions.filter((p) => p.owner === m.name).map((p) => `${p.partition}, ${number(p.lag)} behind`).join('; ') || 'no partition', number(m.received)])} />)}
  </>;
}
