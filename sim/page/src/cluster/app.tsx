// The whole page.

import { useState } from 'preact/hooks';
import { Announce, Theme } from '../lib/parts.tsx';
import { capital, plural } from '../lib/text.ts';
import { Brokers } from './brokers.tsx';
import { Faults } from './faults.tsx';
import { GroupView, Groups } from './groups.tsx';
import type { State } from './model.ts';
import { change, query, useRoute, type Route } from './route.ts';
import { Rules } from './rules.tsx';
import { call, usePolled, type Act, type Rule } from './server.ts';
import { TopicView, Topics } from './topics.tsx';
import { headline, sentence, troubles } from './words.ts';

export function App() {
  const route = useRoute(), [acts, setActs] = useState(0), [refused, setRefused] = useState('');
  const path = 'view?' + query({ ...route, from: undefined, before: undefined, record: undefined });
  const state = usePolled<State>(path, acts), rules = usePolled<Rule[]>('rules', acts).value ?? [], s = state.value;
  const act: Act = async (method, to, body) => {
    setRefused('');
    const done = await call(method, to, body).then(() => true, (e: Error) => (setRefused(e.message), false));
    setActs((n) => n + 1);
    return done;
  };
  const says = state.error ? { tone: '', mark: '✕ No current data', text: sentence(state.error) } : s && headline(s);
  const active = rules.filter((r) => !r.times || r.applied < r.times).length;
  return <>
    <header>
      <div class="run">
        <a href="#"><b>Trial</b></a> <span>A Kafka cluster</span>
        <span id="facts">{s && [`cluster ${s.cluster}`, plural(s.brokers.length, 'broker'), plural(s.topicCount, 'topic'), plural(s.groupCount, 'group')].join(' · ')}</span>
        <a href="metrics" class="link whole">Metrics</a>
        <Theme />
      </div>
      <p id="verdict">{says && <><b class={says.tone}>{says.mark}</b>. </>}
        {state.error ? s && 'This is the last known state. The page tries again each second.' : active > 0 && `${plural(active, 'rule disturbs', 'rules disturb')} requests.`}</p>
      <h1 class={(says?.text.length ?? 0) > 100 ? 'long' : ''}>{says?.text ?? 'Connecting…'}</h1>
      {says && <Announce text={says.text} />}
    </header>
    <p id="problem" role="alert">{refused && <>{refused} <button type="button" class="link" onClick={() => setRefused('')}>Close</button></>}</p>
    {s && <main class={state.error ? 'old' : ''}>
      <div>
        <Brokers s={s} act={act} />
        {s.separate && <p class="note">Other brokers run in their own processes. This page has the offsets, records and groups that the broker of this process stores or coordinates.
          {outdated(s) && <> <b class="warn">This broker gets no new metadata now, so the page may be out of date.</b></>}</p>}
        {route.topic === undefined && route.group === undefined ? <Lists s={s} route={route} /> : <Detail s={s} route={route} loaded={state.path === path} />}
      </div>
      <aside id="panel">
        <Faults s={s} act={act} />
        <Rules s={s} rules={rules} act={act} />
      </aside>
    </main>}
  </>;
}

const outdated = (s: State): boolean => s.brokers.some((b) => b.local && troubles(b, s).some((t) => t !== 'slow'));

function Lists({ s, route }: { s: State; route: Route }) {
  return <>
    <nav>
      <input type="search" aria-label="Filter topics and groups" placeholder="Filter topics and groups" value={route.filter ?? ''}
        onInput={(e) => change({ filter: e.currentTarget.value || undefined, topics: undefined, groups: undefined }, true)} />
      <label><input type="checkbox" checked={route.internal !== undefined} onChange={(e) => change({ internal: e.currentTarget.checked ? 1 : undefined }, true)} /> Internal topics</label>
    </nav>
    <Topics s={s} filtered={!!route.filter} />
    <Groups s={s} filtered={!!route.filter} />
  </>;
}

function Detail({ s, route, loaded }: { s: State; route: Route; loaded: boolean }) {
  const kind = route.topic !== undefined ? 'topic' : 'group';
  const view = kind === 'topic'
    ? s.topic && s.topic.summary.name === route.topic && <TopicView t={s.topic} route={route} />
    : s.group && s.group.summary.id === route.group && <GroupView g={s.group} />;
  return <>
    <nav class="path"><a href="#" class="link">Topics and groups</a> <span class="soft">›</span> <span class="soft">{capital(kind)}</span> <b class="user">{route[kind]}</b></nav>
    {view || loaded && <p class="soft">{kind === 'topic' ? 'There is no such topic.' : 'No broker of this process coordinates such a group at the moment.'}</p>}
  </>;
}
