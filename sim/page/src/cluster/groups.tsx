// The list of groups, and one group with its members and its lag.

import { number, plural } from '../lib/text.ts';
import type { Group, GroupDetail, State } from './model.ts';
import { amount, Node, Pager, Table, Title } from './parts.tsx';
import { to } from './route.ts';

/** The protocol of a group, and the kind of its members unless they are consumers. */
const protocol = (g: Group): string => g.type + (g.protocolType && g.protocolType !== 'consumer' && g.protocolType !== g.type ? ` (${g.protocolType})` : '');

function GroupState({ g }: { g: Group }) {
  if (g.stale) return <span class="bad">coordinator unavailable</span>;
  return <span class={g.state === 'Stable' ? '' : g.state === 'Empty' ? 'soft' : 'warn'}>{g.state}</span>;
}

export function Groups({ s, filtered }: { s: State; filtered: boolean }) {
  return <section>
    <Title name="Groups"><Pager page={s.groupsPage} name="groups" /></Title>
    {s.groups.length ? <Table id="groups" head={['Name', '#Members', '#Lag', 'Protocol?', 'Coordinator?', 'State']}>
      {s.groups.map((g) => <tr key={g.id}>
        <th scope="row"><a class="user" href={to({ group: g.id })}>{g.id || <i>empty name</i>}</a></th>
        <td class="num">{number(g.members)}</td><td class={g.stale ? 'num stale' : 'num'}>{amount(g.lag, g.partial)}</td>
        <td class="wide user">{protocol(g)}</td><td class="wide"><Node id={g.coordinator} /></td><td><GroupState g={g} /></td>
      </tr>)}
    </Table> : <p class="soft">{filtered ? 'No group matches the filter.' : 'There are no groups yet.'}</p>}
  </section>;
}

export function GroupView({ g }: { g: GroupDetail }) {
  const { summary } = g, shares = summary.type === 'share', most = Math.max(1, ...g.positions.map((p) => p.lag ?? 0));
  return <>
    <p class="about"><GroupState g={summary} /> · <span class="user">{protocol(summary)}</span> protocol · {summary.type === 'classic' ? 'generation' : 'group epoch'} {g.epoch}
      {g.assignor && <> · assignor <span class="user">{g.assignor}</span></>} · coordinator <Node id={summary.coordinator} /> · {plural(summary.members, 'member')} · lag {amount(summary.lag, summary.partial)}</p>
    <section>
      <Title name="Members"><Pager page={g.membersPage} name="members" /></Title>
      {g.members.length ? <Table id="members" head={['Client', 'Member id?', 'Host?', '#Partitions', '#Lag']}>
        {g.members.map((m) => <tr key={m.id}>
          <th scope="row" class="user">{m.client}{m.instance && <span class="soft"> instance {m.instance}</span>}</th>
          <td class="wide user soft">{m.id}</td><td class="wide">{m.host}</td><td class="num">{number(m.partitions)}</td><td class="num">{amount(m.lag)}</td>
        </tr>)}
      </Table> : <p class="soft">The group has no members.</p>}
    </section>
    <section>
      <Title name="Offsets"><Pager page={g.page} name="partitions" /></Title>
      {g.positions.length ? <Table id="positions" head={['Partition', shares ? 'Clients?' : 'Client?', shares ? '#Start offset' : '#Committed', '#High watermark', '#Lag', '?']}>
        {g.positions.map((p) => <tr key={p.topic + '/' + p.partition}>
          <th scope="row"><a class="user" href={to({ topic: p.topic, partition: p.partition, from: p.lag ? p.committed! : undefined })}>{p.topic}-{p.partition}</a></th>
          <td class="wide user" title={p.member}>{p.clients?.join(', ') || p.client || p.member || <span class="soft">not assigned</span>}</td>
          <td class="num">{amount(p.committed)}</td><td class="num">{amount(p.hw)}</td><td class="num">{amount(p.lag)}</td>
          <td class="wide lag"><i style={{ width: 100 * (p.lag ?? 0) / most + '%' }} /></td>
        </tr>)}
      </Table> : <p class="soft">The group has no assigned partitions and no committed offsets.</p>}
    </section>
  </>;
}
