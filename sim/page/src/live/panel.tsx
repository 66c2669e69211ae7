// The side panel: the instant, what the reader has chosen, sending a record, faults, events and the plan.

import { useRef, useState } from 'preact/hooks';
import { clock } from '../lib/text.ts';
import { addProducer, send } from './actions.ts';
import { Details } from './details.tsx';
import type { Page } from './page.ts';
import type { State } from './protocol.ts';

export function Panel({ page, s }: { page: Page; s: State }) {
  return <aside id="panel">
    <section><span class="now">{clock(page.session.instant)}</span> <span class="held">{mood(page)}</span></section>
    <Details page={page} s={s} />
    <Send page={page} s={s} />
    <Faults page={page} s={s} />
    <Events page={page} s={s} />
    <Plan page={page} s={s} />
  </aside>;
}

function mood({ session }: Page): string {
  const now = session.state!;
  if (now.busy) return now.busy + ' …';
  if (session.shown !== now) return 'as it was seen';
  if (now.over) return 'the run is over';
  if (!now.speed) return now.at < now.end ? 'went back, paused' : 'paused';
  return now.pace && now.pace < now.speed * .7 ? `live, at ${now.pace.toFixed(2)}×: this computer is not faster` : 'live';
}

function Send({ page, s }: { page: Page; s: State }) {
  const [topic, setTopic] = useState(''), [key, setKey] = useState(''), [value, setValue] = useState('hello'), [by, setBy] = useState('');
  const producers = s.producers.filter((p) => p.state === 'up');
  const to = s.topics.includes(topic) ? topic : s.topics[0] ?? '';
  const from = producers.some((p) => p.name === by) ? by : producers[0]?.name ?? '';
  const submit = (e: Event) => {
    e.preventDefault();
    let name = from;
    if (!name) {
      const add = addProducer(s);
      name = add.name;
      page.do(add.line);
    }
    page.do(send(name, to, key, value));
  };
  return <section>
    <h2>Send a record</h2>
    <form id="send" onSubmit={submit}>
      <label>Topic <select value={to} onChange={(e) => setTopic(e.currentTarget.value)}>{s.topics.map((t) => <option key={t}>{t}</option>)}</select></label>
      <label>from <select value={from} onChange={(e) => setBy(e.currentTarget.value)}>{producers.map((p) => <option key={p.name}>{p.name}</option>)}</select></label>
      <label>Key <input name="key" value={key} size={7} placeholder="none" onInput={(e) => setKey(e.currentTarget.value)} /></label>
      <label>Value <input name="value" value={value} size={10} onInput={(e) => setValue(e.currentTarget.value)} /></label>
      <button class="go" disabled={!to}>Send</button>
    </form>
    {s.sent && <p class="soft" id="sent">{s.sent}</p>}
  </section>;
}

function Faults({ page, s }: { page: Page; s: State }) {
  const [line, setLine] = useState(''), active = s.nodes.find((n) => n.controller), up = s.nodes.filter((n) => n.state === 'up').map((n) => n.name);
  const led = s.partitions.find((p) => p.leader);
  const member = s.groups.flatMap((g) => g.members).find((m) => m.state === 'up');
  const quick: [string, string | undefined][] = [
    [`Kill the leader of ${led?.name}`, led && `kill leader of ${led.name}`],
    ['Cut off the controller', active && `cut ${active.name} | rest`],
    ['Unplug all brokers', up.length ? `power ${up.join(', ')}` : undefined],
    ['Kill a consumer', member && `kill ${member.name}`],
    ['Repair everything', 'heal'],
  ];
  return <section>
    <h2>Let something fail</h2>
    <div class="quick">{quick.map(([word, deed]) => deed && <button key={word} type="button" data-do={deed} onClick={() => page.do(deed)}>{word}</button>)}</div>
    <form id="action" onSubmit={(e) => {
      e.preventDefault();
      if (line.trim()) page.do(line.trim());
    }}>
      <label>Any action <input value={line} list="examples" placeholder={examples(s)[0]} onInput={(e) => setLine(e.currentTarget.value)} /></label>
      <button class="go">Do it</button>
      <datalist id="examples">{examples(s).map((x) => <option key={x} value={x} />)}</datalist>
    </form>
  </section>;
}

/** Actions without a button. They name what is there, so that they work as they are. */
function examples(s: State): string[] {
  const nodes = s.nodes.map((n) => n.name), topic = s.topics[0] ?? 'orders', last = nodes[nodes.length - 1];
  return [
    `slowdisk ${last} by 50ms for 10s`, `roll ${nodes.join(', ')} for 1s`, `cut ${nodes[0]} | ${last}`, `hold heartbeat from ${last} for 10s`,
    'create invoices partitions=2 replicas=3', `delete ${topic}`, `config topic ${topic} min.insync.replicas=1`, `elect preferred ${topic}-0`,
    `producer bank topic=${topic} rate=5 transactional.id=bank`, `send ${s.producers[0]?.name ?? 'shop'} ${topic} key=anna value=hello count=100`,
  ];
}

function Events({ page, s }: { page: Page; s: State }) {
  const latest = s.events.slice(-8).reverse();
  return <section>
    <h2>What happened</h2>
    <ol class="life" id="events">{latest.map((e) => <li key={e.id}>
      <a href="#strip" class={e.tone ?? ''} title="Go back to this instant" onClick={(c) => {
        c.preventDefault();
        page.session.go(e.at);
      }}><time>{clock(e.at)}</time><span>{e.text}</span></a>
    </li>)}</ol>
    {!latest.length && <p class="soft">Nothing yet.</p>}
  </section>;
}

function Plan({ page, s }: { page: Page; s: State }) {
  const lines = s.lines.filter((l) => l.past).slice(-6), file = useRef<HTMLInputElement>(null);
  return <section>
    <h2>This run as a plan</h2>
    {lines.length > 0 && <ol class="lines">{lines.map((l, i) => <li key={i}><code title={l.text}>{l.text}</code>{l.skip && <span class="warn"> skipped: {l.skip}</span>}</li>)}</ol>}
    <p class="soft">Each of your actions is a line of the plan. With it, <code>simrun replay</code> repeats the run exactly. So does the address of this page.</p>
    <div class="quick">
      <button type="button" onClick={() => save(page)}>Save the plan</button>
      <button type="button" onClick={() => file.current!.click()}>Load a plan</button>
      <input type="file" ref={file} hidden onChange={(e) => load(page, e.currentTarget)} />
      <button type="button" onClick={() => timeline(page)}>Open the timeline</button>
      <button type="button" title="Remove the latest action and what followed from it" onClick={() => page.session.send({ undo: true })}>Undo</button>
      <button type="button" onClick={() => page.begin({ reset: true })}>Start again</button>
    </div>
  </section>;
}

async function save(page: Page): Promise<void> {
  const a = document.createElement('a');
  a.href = await page.session.file('plan');
  a.download = (page.session.state?.story.name || 'play') + '.plan';
  a.click();
}

async function load(page: Page, input: HTMLInputElement): Promise<void> {
  const plan = await input.files?.[0]?.text();
  input.value = ''; // so that the same file can be chosen again
  if (plan !== undefined) page.begin({ plan: plan + '\n' }); // an empty text would be no command
}

/** The window opens at once, because browsers allow that only during a click. */
async function timeline(page: Page): Promise<void> {
  const w = open('', '_blank');
  const address = await page.session.file('timeline');
  if (w) w.location.href = address;
}
