// Puts the parts of the report together.

import { useLayoutEffect, useState } from 'preact/hooks';
import { Theme } from '../lib/parts.tsx';
import { capital } from '../lib/text.ts';
import { Findings } from './findings.tsx';
import { address, type Route, useRoute } from './route.ts';
import { Rows } from './rows.tsx';
import { Services } from './services.tsx';
import { Standstill } from './standstill.tsx';
import { StoryView } from './story.tsx';
import { Summary } from './summary.tsx';
import { Handlers, Notes } from './tabs.tsx';
import type { Trial } from './trial.ts';

export function App({ trial }: { trial: Trial }) {
  const [route, replace] = useRoute(), [dark, setDark] = useState(false);
  const { head } = trial.doc, story = trial.stories[Number(route.story) - 1];
  useLayoutEffect(() => { if (story) scrollTo(0, 0); }, [story]);
  return <>
    <div class="run">
      <b>Trial</b> <span id="title">{head.title}</span> <span id="facts">{head.facts?.join('  ·  ')}</span>
      <Theme changed={() => setDark(document.documentElement.classList.contains('dark'))} />
    </div>
    {story ? <StoryView key={route.story} trial={trial} story={story} route={route} dark={dark} /> : <main>
      <Summary trial={trial} route={route} />
      <Findings trial={trial} route={route} />
      <Tabs trial={trial} route={route} replace={replace} />
    </main>}
  </>;
}

function Tabs({ trial, route, replace }: { trial: Trial; route: Route; replace: (route: Route) => void }) {
  const { unit, code, services, notes } = trial.doc;
  const tabs = [
    { id: '', name: capital(unit) + 's', count: trial.total, view: <Rows trial={trial} route={route} replace={replace} /> },
    { id: 'standstill', name: 'Consumer stalls', view: trial.rows.some((r) => r.standstill) && <Standstill trial={trial} /> },
    { id: 'handlers', name: 'Untested error handlers', count: code?.neverRun?.length ?? 0, view: code && <Handlers code={code} /> },
    { id: 'services', name: 'Services', view: services && <Services trial={trial} /> },
    { id: 'notes', name: 'Notes and assumptions', count: notes?.length, view: notes && <Notes notes={notes} /> },
  ].filter((t) => t.view);
  const shown = tabs.find((t) => t.id === route.tab) ?? tabs[0];
  return <>
    <nav id="tabs" aria-label="Details">
      {tabs.map((t) => <a href={address({ tab: t.id })} aria-current={t === shown}>{t.name}{t.count !== undefined && <small>{t.count}</small>}</a>)}
    </nav>
    <section id="tab" aria-label={shown.name}>{shown.view}</section>
  </>;
}
