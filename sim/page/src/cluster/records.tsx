// The records of a partition, and one record in full.

import { Fragment } from 'preact';
import { number } from '../lib/text.ts';
import type { Blob, Record, Records, TopicDetail } from './model.ts';
import { submit, Table, Title } from './parts.tsx';
import { change, query, type Change, type Route } from './route.ts';
import { usePolled } from './server.ts';
import { bytes, hexDump, sentence, timestamp, visible } from './words.ts';

type Source = { topic: string; partition: number };

export function RecordsView({ t, route }: { t: TopicDetail; route: Route }) {
  const source = { topic: t.summary.name, partition: t.chosen.id }, follows = route.from === undefined && route.before === undefined;
  const version = () => JSON.stringify(t.chosen.offsets);
  const { value: page, error } = usePolled<Records>('view/records?' + query({ ...source, from: route.from, before: route.before }), 0, version);
  const go = (values: Change) => change({ partition: source.partition, from: undefined, before: undefined, record: undefined, ...values }, true);
  // New records must not move the open one away.
  const toggle = (r: Record) => route.record === String(r.offset) ? change({ record: undefined }, true)
    : change({ partition: source.partition, record: r.offset, before: follows ? page!.offsets.end : route.before }, true);
  const notes = page?.records.some((r) => r.transaction || r.codec || r.offset >= page.offsets.hw);
  return <section id="records" class={notes ? '' : 'plain'}>
    <Title name={`Records of partition ${source.partition}`}>
      <form onSubmit={submit((f) => go({ partition: f.partition || source.partition, from: f.offset || undefined }))}>
        {t.page.total > t.page.size && <input name="partition" type="number" min="0" max={t.page.total - 1} aria-label="Go to partition" placeholder="partition" />}
        <input name="offset" type="number" min="0" aria-label="Go to offset" placeholder="offset" /> <button class="link">Go</button>
      </form>
      <div class="quick">
        <button type="button" aria-pressed={follows} onClick={() => go({})}>Newest</button>
        <button type="button" disabled={page?.newer == null} onClick={() => go({ from: page!.newer! })}>Newer</button>
        <button type="button" disabled={page?.older == null} onClick={() => go({ before: page!.older! })}>Older</button>
        <button type="button" disabled={page?.older == null} onClick={() => go({ from: 0 })}>Oldest</button>
      </div>
    </Title>
    {error && <p class="bad">{sentence(error)}</p>}
    {page && (page.records.length ? <Table id="list" head={['#Offset', 'Time?', 'Key', 'Value', 'Headers?', notes ? 'Notes' : '']}>
      {[...page.records].reverse().map((r) => <Fragment key={r.offset}>
        <Row r={r} hw={page.offsets.hw} open={route.record === String(r.offset)} toggle={() => toggle(r)} />
        {route.record === String(r.offset) && <tr class="chosen whole-record"><td colSpan={matchMedia('(max-width: 700px)').matches ? 4 : 6}><Whole source={source} short={r} /></td></tr>}
      </Fragment>)}
    </Table> : <p class="soft">{page.offsets.start === page.offsets.end ? 'The partition has no records.' : `There are no records here. The log has the offsets ${number(page.offsets.start)} to ${number(page.offsets.end - 1)}.`}</p>)}
  </section>;
}

function Row({ r, hw, open, toggle }: { r: Record; hw: number; open: boolean; toggle: () => void }) {
  const { day, time } = timestamp(r.timestampMs), today = day === timestamp(Date.now()).day;
  const note = r.offset >= hw ? <span class="warn" title="above the high watermark: consumers do not get it yet">not replicated</span>
    : r.transaction ? <span class={{ open: 'warn', aborted: 'bad' }[r.transaction] ?? 'soft'}>{r.transaction === 'open' ? 'uncommitted' : r.transaction}</span> : <span class="soft">{r.codec}</span>;
  return <tr class={open ? 'chosen' : ''} onClick={() => getSelection()?.isCollapsed !== false && toggle()}>
    <th scope="row" class="num"><button type="button" class="link" aria-expanded={open}>{number(r.offset)}</button></th>
    <td class="wide soft" title={`${day} ${time}`}>{today || !day ? time : day}</td>
    {r.marker || r.error ? <><td /><td><i class={r.error ? 'bad' : 'soft'}>{r.error ? 'unreadable batch' : r.marker + ' marker'}</i></td></>
      : <><td><Short b={r.key} /></td><td><Short b={r.value} /></td></>}
    <td class="wide">{r.headers.map((h, i) => <Fragment key={i}>{i > 0 && ', '}<Short b={h.key} /><span class="soft">=</span><Short b={h.value} /></Fragment>)}{r.headerCount > r.headers.length && ', …'}</td>
    <td>{note}</td>
  </tr>;
}

function Short({ b }: { b: Blob | null }) {
  if (!b?.size) return <i class="soft">{b ? 'empty' : 'null'}</i>;
  return <>{(b.cut || b.binary) && <small class="tag">{b.binary && 'binary, '}{bytes(b.size)}</small>}<bdi class="data">{b.binary ? b.text.replace(/..\B/g, '$& ') : visible(b.text)}{b.cut && '…'}</bdi></>;
}

function Whole({ source, short }: { source: Source; short: Record }) {
  const { value, error } = usePolled<Records>('view/records?' + query({ ...source, from: short.offset, limit: 1 }), 0, () => '');
  const r = value?.records[0]?.offset === short.offset ? value.records[0] : short, { day, time } = timestamp(r.timestampMs);
  const link = (part: string, header?: number) => 'ctl/view/bytes?' + query({ ...source, offset: r.offset, part, header });
  const about = [`${r.appendTime ? 'appended' : 'created'} ${day} ${time}`, `leader epoch ${r.leaderEpoch}`, r.producerId >= 0 && `producer id ${r.producerId}`,
    r.codec && `compressed with ${r.codec}`, short.transaction && `transaction ${short.transaction}`];
  return <>
    <p class="soft">{about.filter(Boolean).join(' · ')}</p>
    {(error || r.error) && <p class="bad">{error || r.error}</p>}
    {!r.marker && !r.error && <dl>
      <dt>Key</dt><Long b={r.key} link={link('key')} />
      <dt>Value</dt><Long b={r.value} link={link('value')} />
      {r.headers.map((h, i) => <Fragment key={i}><dt>Header <Short b={h.key} /></dt><Long b={h.value} link={link('header', i)} /></Fragment>)}
    </dl>}
    {r.headerCount > r.headers.length && <p class="soft">{number(r.headerCount - r.headers.length)} more headers are not shown.</p>}
  </>;
}

function Long({ b, link }: { b: Blob | null; link: string }) {
  if (!b?.size) return <dd><Short b={b} /></dd>;
  return <dd>
    <pre class={b.binary ? 'data dump' : 'data'}>{b.binary ? hexDump(b) : visible(b.text)}{b.cut && '…'}</pre>
    <a class="link" href={link} download>{b.cut ? 'Save all' : 'Save'} {bytes(b.size)}</a>
  </dd>;
}
