// The map of the cluster: names and buttons above two canvases, one for the state and one for what moves.

import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks';
import { Pen } from '../lib/pen.ts';
import { number } from '../lib/text.ts';
import { brokerVariable } from '../lib/tone.ts';
import { addConsumer, addProducer, nodeDeeds } from './actions.ts';
import { drawMap } from './draw.ts';
import { layout, recordAt, sharedHeight, type Band, type Chip, type Column, type Layout, type Row } from './layout.ts';
import type { Choice, Page } from './page.ts';
import type { State } from './protocol.ts';
import { Traffic } from './traffic.ts';
import { groupKind, groupWords, memberTrouble, memberWords, nodeWords, partitionWords, producerWords } from './words.ts';

const place = (x: number, y: number, width: number, height?: number) =>
  ({ left: x + 'px', top: y + 'px', width: width + 'px', height: height === undefined ? '' : height + 'px' });

export function ClusterMap({ page, s }: { page: Page; s: State }) {
  const box = useRef<HTMLDivElement>(null), still = useRef<HTMLCanvasElement>(null), moving = useRef<HTMLCanvasElement>(null);
  const pens = useRef<{ still: Pen; moving: Pen; traffic: Traffic; layout?: Layout; frame: number }>(null);
  const [width, setWidth] = useState(0), [tip, setTip] = useState<Tip>();

  useLayoutEffect(() => {
    pens.current = { still: new Pen(still.current!), moving: new Pen(moving.current!), traffic: new Traffic(), frame: 0 };
    const watch = new ResizeObserver(() => setWidth(box.current!.clientWidth));
    watch.observe(box.current!);
    return () => watch.disconnect();
  }, []);

  const open = page.chosen?.kind === 'partition' ? page.chosen.name : undefined;
  const top = box.current ? box.current.getBoundingClientRect().top + scrollY : 150;
  const l = width ? layout(s, { width, height: innerHeight - top - 106, open, keys: page.keys }) : undefined;

  useLayoutEffect(() => {
    const p = pens.current!;
    if (!l) return;
    p.layout = l;
    drawMap(p.still, l, s, page.keys, p.traffic);
  });
  useEffect(() => {
    const p = pens.current!;
    p.traffic.update(s, performance.now());
    const frame = () => {
      p.frame = 0;
      if (p.layout) p.traffic.draw(p.moving, p.layout, performance.now());
      if (p.traffic.busy) p.frame = requestAnimationFrame(frame);
    };
    if (!p.frame) p.frame = requestAnimationFrame(frame);
  }, [s]);

  const click = (e: MouseEvent) => {
    const r = box.current!.getBoundingClientRect(), hit = l && recordAt(l, e.clientX - r.left, e.clientY - r.top);
    if (hit) page.choose({ kind: 'partition', name: hit.column.partition.name, offset: hit.offset });
  };
  const hover = (e: PointerEvent) => {
    const r = box.current!.getBoundingClientRect(), x = e.clientX - r.left, y = e.clientY - r.top, hit = l && e.pointerType === 'mouse' && recordAt(l, x, y);
    setTip(hit ? { partition: hit.column.partition.name, offset: hit.offset, x: hit.column.x + (hit.offset - hit.column.from) * hit.column.cell, y: hit.row.log + hit.row.logHeight } : undefined);
  };
  return <div id="map" ref={box} style={{ height: l ? l.height + 'px' : '400px', cursor: tip ? 'pointer' : '' }} onClick={click} onPointerMove={hover} onPointerLeave={() => setTip(undefined)}>
    <canvas ref={still} role="img" aria-label="The logs of all replicas. The tables at the end of the page have the same as text." />
    <canvas ref={moving} aria-hidden="true" />
    {l && <Names page={page} s={s} l={l} reads={pens.current!.traffic.reads} />}
    {l && tip && <RecordTip s={s} l={l} tip={tip} />}
  </div>;
}

/** Where consumers read from: see Traffic.reads. */
type Sources = ReadonlyMap<string, string>;

interface Tip { partition: string; offset: number; x: number; y: number }

/** What a record holds, beside the mouse. A click opens the same in the side panel. */
function RecordTip({ s, l, tip }: { s: State; l: Layout; tip: Tip }) {
  const p = s.partitions.find((x) => x.name === tip.partition), r = p?.records.find((x) => x.offset === tip.offset);
  if (!p) return null;
  return <div class="tip" style={{ left: Math.min(tip.x, l.width - 190) + 'px', top: tip.y + 6 + 'px' }}>
    <b>{p.name}, offset {number(tip.offset)}</b>
    {r && <span>{r.control ? `transaction marker: ${r.control}` : <>{r.key ? `key ${r.key}` : 'no key'}, value {r.value}</>}</span>}
    <span class="soft">{tip.offset < p.hw ? 'committed: consumers can read it' : 'not committed: in-sync replicas lack it'}</span>
  </div>;
}

function Names({ page, s, l, reads }: { page: Page; s: State; l: Layout; reads: Sources }) {
  const producer = () => {
    const { name, line } = addProducer(s);
    page.do(line);
    page.choose({ kind: 'producer', name });
  };
  const group = () => page.do(addConsumer(s).line);
  return <>
    <div class="name" style={place(0, 0, l.left || l.width)}>
      <b>Producers</b> <button type="button" class="link" data-do="producer" onClick={producer}>Add</button>
      {l.left > 0 && <div class="soft">send records</div>}
    </div>
    {l.left > 0 && <div class="name" style={place(0, l.heads, l.left)}><b>Brokers</b><div class="soft">store copies of partitions</div></div>}
    {l.chips.map((c) => <ProducerChip key={c.producer.name} page={page} s={s} c={c} />)}
    <Topics l={l} />
    {l.columns.map((c) => <Head key={c.partition.name} page={page} s={s} l={l} c={c} />)}
    {l.rows.map((r, i) => <Broker key={r.node.name} page={page} s={s} l={l} r={r} i={i} />)}
    {l.bands.map((b) => <Readers key={b.group.protocol + b.group.name} page={page} s={s} l={l} b={b} reads={reads} />)}
    <div class="name" style={place(0, l.height - 22, l.width)}>
      <button type="button" class="link" data-do="group" onClick={group}>{s.groups.length ? 'Add a consumer group' : 'Add a consumer'}</button>
      {s.shares && <> · <button type="button" class="link" data-do="share-group" title="Its consumers share the records of a partition, as in a queue"
        onClick={() => page.do(addConsumer(s, undefined, true).line)}>Add a share group</button></>}
    </div>
  </>;
}

/** A name that opens its details in the side panel. */
function Pick({ page, kind, name, text, title }: { page: Page; kind: Choice['kind']; name: string; text?: string; title?: string }) {
  const on = page.chosen?.kind === kind && page.chosen.name === name;
  return <button type="button" class="pick" aria-pressed={on} aria-label={text && text !== name ? name : undefined} title={title ?? name} data-pick={`${kind} ${name}`} onClick={() => page.choose({ kind, name })}><Name text={text ?? name} /></button>;
}

/** A name whose end stays when there is no room for all of it: it often ends with a number. */
function Name({ text }: { text: string }) {
  const cut = text.lastIndexOf('-');
  return cut > 0 && text.length - cut < 8 ? <><span>{text.slice(0, cut)}</span><i>{text.slice(cut)}</i></> : <span>{text}</span>;
}

function ProducerChip({ page, s, c }: { page: Page; s: State; c: Chip }) {
  const said = producerWords(c.producer, s.at);
  return <div class={'chip ' + (c.producer.state === 'closed' ? 'gone' : '')} style={place(c.x, c.y, c.w, c.h)}>
    <Pick page={page} kind="producer" name={c.producer.name} />
    <span class={'say ' + said.tone} title={said.text}>{said.text}</span>
  </div>;
}

/** Where columns are narrow, a topic has its name once. */
function Topics({ l }: { l: Layout }) {
  if (!l.crowded) return null;
  const spans: { topic: string; x: number; w: number }[] = [];
  for (const c of l.columns) {
    const last = spans[spans.length - 1];
    if (last?.topic === c.partition.topic) last.w = c.x + c.w - last.x;
    else spans.push({ topic: c.partition.topic, x: c.x, w: c.w });
  }
  return <>{spans.map((t) => <div key={t.topic + t.x} class="topic" title={t.topic} style={place(t.x, l.heads, t.w - 2)}>{t.topic}</div>)}</>;
}

function Head({ page, s, l, c }: { page: Page; s: State; l: Layout; c: Column }) {
  const p = c.partition, said = partitionWords(p, s), { crowded } = l, room = !crowded || c.w > 100;
  return <div class={'head ' + (crowded ? 'line ' : '') + (room ? '' : 'narrow ' + said.tone)} style={place(c.x, l.heads + (crowded ? 15 : 0), room ? c.room : c.w)}>
    <Pick page={page} kind="partition" name={p.name} text={crowded ? String(p.index) : p.name} title={`${p.name}: ${said.text}`} />
    {room && <span class={'say ' + said.tone} title={said.text}>{said.text}</span>}
  </div>;
}

function Broker({ page, s, l, r, i }: { page: Page; s: State; l: Layout; r: Row; i: number }) {
  const said = nodeWords(r.node, s), low = r.h < 84 || !l.left;
  return <div class={'broker' + (low ? ' low' : '')} role="group" aria-label={`${r.node.name}: ${said.text}`} style={place(0, r.y + (low ? 4 : 10), l.left ? l.left - 4 : l.width)}>
    <i style={{ background: brokerVariable(i), opacity: r.node.state === 'up' ? 1 : .4 }} />
    <div class="who"><Pick page={page} kind="node" name={r.node.name} /> <span class={'say ' + said.tone} title={said.text}>{said.text}</span></div>
    <div class="deeds">{nodeDeeds(r.node, s).map((d) =>
      <button key={d.word} type="button" class="link" title={d.hint} data-do={d.line} onClick={() => page.do(d.line)}>{d.word}</button>)}</div>
  </div>;
}

function Readers({ page, s, l, b, reads }: { page: Page; s: State; l: Layout; b: Band; reads: Sources }) {
  const said = groupWords(b.group);
  const add = () => {
    const { name, line } = addConsumer(s, b.group);
    page.do(line);
    page.choose({ kind: 'member', name });
  };
  return <>
    <div class="name group" role="group" aria-label={`${groupKind(b.group)} ${b.group.name}`} style={place(0, b.y + (l.left ? 4 : 1), l.left ? l.left - 8 : l.width)}>
      <span><span class="soft">Group </span><Pick page={page} kind="group" name={b.group.name} /></span>
      <span class={'say ' + said.tone}>{said.text}</span>
      {!b.group.fixed && <button type="button" class="link" data-do={'consumer ' + b.group.name} onClick={add}>Add a consumer</button>}
    </div>
    {b.shares.map((x) => {
      const trouble = memberTrouble(b.group, x.owner);
      const lag = [x.lag > 0 && `${number(x.lag)} behind`, x.skipped > 0 && `${number(x.skipped)} skipped`].filter(Boolean).join(', ') || 'has read all';
      // Consumers read from the leader, unless they have found a replica in their rack.
      const from = reads.get(`${x.partitions[0]} ${x.owner}`), near = s.nodes.some((n) => n.name === from && n.state === 'up');
      return <div key={x.partitions[0]} class={'share' + (x.owner ? '' : ' nobody') + (b.group.state === 'rebalancing' ? ' wait' : '')} style={place(x.x, b.marks + 11, x.w)}>
        {x.owner ? <Pick page={page} kind="member" name={x.owner} text={x.words ? x.owner : x.owner.slice(x.owner.lastIndexOf('-') + 1)} title={`${x.owner}: ${x.partitions.join(', ')}`} />
          : <span class="warn">{x.words ? 'no reader' : '–'}</span>}
        {x.words && <span class={'say ' + (trouble || x.skipped ? 'bad' : '')}>{trouble ? `${trouble}, ${lag}` : near ? `${lag}, reads from ${from}` : lag}</span>}
      </div>;
    })}
    {b.group.protocol === 'share' && <Sharers page={page} l={l} b={b} />}
    {b.idle.length > 0 && <div class="idle" style={place(l.left, b.y + b.h - 20, l.width - l.left)}>
      {b.idle.map((m) => <span key={m.name}><Pick page={page} kind="member" name={m.name} /> <span class="warn">is {m.outside || m.state !== 'up' ? memberWords(m) : 'idle: no partition is left'}</span></span>)}
    </div>}
  </>;
}

/** Below the records of a share group: the members that fetch from each partition. */
function Sharers({ page, l, b }: { page: Page; l: Layout; b: Band }) {
  return <>{b.group.positions.map((p) => {
    const c = l.columns.find((x) => x.partition.name === p.partition), readers = p.readers ?? [];
    if (!c) return null;
    const short = readers.join('').length * 7 > c.w - 8 * readers.length;
    return <div key={p.partition} class={'share' + (readers.length ? '' : ' nobody')} style={place(c.x, b.marks + sharedHeight + 5, c.w)}>
      <span class="sharers">{readers.map((name) => <Pick key={name} page={page} kind="member" name={name} text={short ? name.match(/\d+$/)?.[0] : name} />)}
        {!readers.length && <span class="warn">{c.words ? 'no reader' : '–'}</span>}</span>
      {c.words && p.offset >= 0 && <span class="say">{p.lag > 0 ? number(p.lag) + ' not done' : 'all done'}</span>}
    </div>;
  })}</>;
}
