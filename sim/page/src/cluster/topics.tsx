// The list of topics, and one topic with its partitions.

import { number, plural } from '../lib/text.ts';
import type { Partition, State, TopicDetail } from './model.ts';
import { amount, Node, Pager, Table, Title } from './parts.tsx';
import { RecordsView } from './records.tsx';
import { to, type Route } from './route.ts';
import { bytes, healthWords, node } from './words.ts';

export function Topics({ s, filtered }: { s: State; filtered: boolean }) {
  return <section>
    <Title name="Topics"><Pager page={s.topicsPage} name="topics" /></Title>
    {s.topics.length ? <Table id="topics" head={['Name', '#Partitions', '#Replicas?', '#Records', '#Size?', 'State']}>
      {s.topics.map((t) => <tr key={t.name}>
        <th scope="row"><a class="user" href={to({ topic: t.name })}>{t.name}</a></th>
        <td class="num">{number(t.health.partitions)}</td><td class="num wide">{t.replicas}</td>
        <td class="num">{amount(t.records, t.partial)}</td><td class="num wide">{bytes(t.bytes)}</td>
        <td class={healthWords(t.health).tone}>{healthWords(t.health).text}</td>
      </tr>)}
    </Table> : <p class="soft">{filtered ? 'No topic matches the filter.' : 'There are no topics yet.'}</p>}
  </section>;
}

export function TopicView({ t, route }: { t: TopicDetail; route: Route }) {
  const { name, health, replicas, records, partial } = t.summary;
  return <>
    <p class="about">{plural(health.partitions, 'partition')} · replication factor {replicas} · {amount(records, partial)} {records === 1 ? 'record' : 'records'} · {bytes(t.summary.bytes)}
      {t.configs.map((c) => <span key={c.name}> · <code class="user">{c.name}={c.value}</code></span>)}</p>
    <section>
      <Title name="Partitions"><Pager page={t.page} name="partitions" /></Title>
      <Table id="partitions" head={['Partition', 'Leader', '#Epoch?', 'Replicas?', 'ISR', '#Start offset?', '#Last stable?', '#High watermark', '#Log end?', '#Size?']}>
        {t.partitions.map((p) => <PartitionRow key={p.id} p={p} chosen={p.id === t.chosen.id} link={to({ topic: name, partition: p.id, partitions: t.page.from || undefined })} />)}
      </Table>
      {t.partitions.some((p) => p.offsets?.stale) && <p class="note">Offsets in italics are the last ones of a broker that is paused or down.</p>}
    </section>
    <RecordsView key={name + '/' + t.chosen.id} t={t} route={route} />
  </>;
}

function PartitionRow({ p, chosen, link }: { p: Partition; chosen: boolean; link: string }) {
  const o = p.offsets, num = o?.stale ? 'num stale' : 'num';
  return <tr class={chosen ? 'chosen' : ''}>
    <th scope="row"><a href={link} aria-current={chosen} aria-label={`Records of partition ${p.id}`}>{p.id}</a></th>
    <td>{p.leader >= 0 && <Node id={p.leader} />} {!p.available && <span class="bad state">{p.leader < 0 ? 'none' : 'unavailable'}</span>}</td>
    <td class="num wide">{p.leaderEpoch}</td>
    <td class="wide">{p.replicas.map(node).join(' ')}</td>
    <td class={p.isr.length < p.replicas.length ? 'warn state' : ''}>{p.replicas.filter((id) => p.isr.includes(id)).map(node).join(' ') || 'empty'}</td>
    <td class={num + ' wide'}>{amount(o?.start)}</td><td class={num + ' wide'}>{amount(o?.lso)}</td><td class={num}>{amount(o?.hw)}</td>
    <td class={num + ' wide'}>{amount(o?.end)}</td><td class={num + ' wide'}>{o ? bytes(o.bytes) : '–'}</td>
  </tr>;
}
