// The whole page.

import { Announce, Theme } from '../lib/parts.tsx';
import { plural } from '../lib/text.ts';
import { ClusterMap } from './map.tsx';
import type { Page } from './page.ts';
import { Panel } from './panel.tsx';
import type { State } from './protocol.ts';
import { Menu, Question } from './stories.tsx';
import { Bar } from './strip.tsx';
import { Tables } from './tables.tsx';

const marks: { [tone: string]: string } = {
  kept: '✓ All well', repeated: '△ Records repeated', failed: '△ Sends failed', waiting: '△ Waiting', allowed: '△ Records lost, as configured', broken: '✕ A guarantee is broken',
};

export function App({ page }: { page: Page }) {
  const { session } = page, s = session.shown;
  const problem = session.trouble || session.refused;
  return <>
    <a class="skip" href="#table" onClick={toTable}>To the cluster as text</a>
    <header>
      <div class="run">
        <b>Trial</b> <span>A live Kafka cluster</span>
        <button type="button" id="stories" class="go" onClick={() => page.openMenu(true)}>Stories</button>
        <span id="facts">{s && facts(s)}</span>
        <Theme changed={() => page.paint()} />
      </div>
      {s && <p id="verdict"><b class={s.verdict.tone}>{marks[s.verdict.tone]}</b>. {s.verdict.rule}</p>}
      <h1 class={(s?.verdict.headline.length ?? 0) > 100 ? 'long' : ''}>{s ? s.verdict.headline : 'The cluster starts.'}</h1>
      {s && <Announce text={s.verdict.headline} />}
    </header>
    <p id="problem" role="alert">{problem || (session.replaced && <>Another tab, or a restart of simrun play, has replaced this session. <button type="button" class="link"
      onClick={() => session.send({ link: session.replaced })}>Restore it</button></>)}</p>
    {s && <>
      <Question page={page} s={s} />
      <main>
        <section aria-label="Cluster">
          <ClusterMap page={page} s={s} />
          <p id="legend">{page.keys ? 'Each cell is a record with its key.' : 'Each cell is a record.'} Outlined ones are not committed yet. ▲ is the next record of a group, with a dotted line from its committed offset.
            {s.groups.some((g) => g.protocol === 'share') && ' In a share group a dark cell is locked for the consumer with that number, ×2 is a second delivery, and a red cell is archived.'}</p>
        </section>
        <Panel page={page} s={s} />
      </main>
      <Bar page={page} s={s} />
      <p id="keys">Keys: <kbd>Space</kbd> pause, <kbd>.</kbd> step, <kbd>1</kbd> to <kbd>9</kbd> choose a broker, then <kbd>K</kbd> kill, <kbd>P</kbd> pause, <kbd>X</kbd> cut off, <kbd>U</kbd> unplug,
        and the same key again to repair. <kbd>R</kbd> send a record, <kbd>Z</kbd> undo, <kbd>S</kbd> stories.</p>
      <Tables s={s} />
      <Menu page={page} s={s} />
    </>}
  </>;
}

/** Following the link would replace the session in the address. */
function toTable(e: Event): void {
  e.preventDefault();
  document.querySelector<HTMLElement>('#table summary')?.focus();
}

function facts(s: State): string {
  const consumers = s.groups.reduce((n, g) => n + g.members.filter((m) => m.state !== 'closed').length, 0);
  const title = s.story.title ? [s.story.title] : [];
  return [...title, `seed ${s.seed.replace(/^0x0+(?=.)/, '0x')}`, plural(s.nodes.length, 'broker'), plural(s.partitions.length, 'partition'),
    plural(s.producers.filter((p) => p.state !== 'closed').length, 'producer'), plural(consumers, 'consumer')].join(' · ');
}
