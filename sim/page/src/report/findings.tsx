// The failures, the warnings and the accepted mistakes, in short.

import { useState } from 'preact/hooks';
import { plural, stop } from '../lib/text.ts';
import type { Accepted, Story } from './model.ts';
import { Field, Headline, RowLinks, Sign, Source } from './parts.tsx';
import { address, type Route } from './route.ts';
import { Steps } from './story.tsx';
import type { Trial } from './trial.ts';

export function Findings({ trial, route }: { trial: Trial; route: Route }) {
  const [most, setMost] = useState(5), stories = trial.stories.filter((s) => !s.repeats), { accepted = [] } = trial.doc;
  const occurred = accepted.filter((a) => a.runs).sort((a, b) => Number(!a.newRows) - Number(!b.newRows)), absent = accepted.filter((a) => !a.runs);
  const hidden = Math.max(stories.length - most, 0) + Math.max(occurred.length - most, 0);
  return <section id="findings" aria-label="Failures, warnings and accepted failures">
    {stories.slice(0, most).map((s) => <Finding trial={trial} story={s} route={route} alone={!s.warning && stories.every((other) => other === s || other.warning)} />)}
    {occurred.slice(0, most).map((a) => <Known trial={trial} entry={a} />)}
    {hidden > 0 && <button type="button" class="link" onClick={() => setMost(Infinity)}>Show {hidden} more</button>}
    {absent.length > 0 && <details>
      <summary>{plural(absent.length, 'accepted failure')} did not occur in these runs</summary>
      {absent.map((a) => <Known trial={trial} entry={a} />)}
    </details>}
  </section>;
}

function Known({ trial, entry: a }: { trial: Trial; entry: Accepted }) {
  return <article class="accepted">
    <Sign state="accepted" />
    <div>
      <p><b class="kind">Accepted</b> <b>{a.mistake}</b>{a.place && !a.mistake.includes(a.place) && <> <code>{a.place}</code></>}</p>
      <p>Reason: {a.reason}</p>
      {a.runs > 0 && <p class="soft">{a.records ? `${plural(a.records, 'record')} in` : 'In'} {plural(a.runs, 'run')}{a.rows && <>: <RowLinks trial={trial} names={a.rows} /></>}</p>}
      {a.newRows && <p><span class="tag new">new</span> The baseline entry does not list <RowLinks trial={trial} names={a.newRows} /></p>}
      {a.steps && <details><summary>Event history of one record</summary><Steps steps={a.steps} /></details>}
    </div>
  </article>;
}

/** The only failure of a trial has its headline at the top of the page, so it has room for its cause. */
function Finding({ trial, story, route, alone }: { trial: Trial; story: Story; route: Route; alone: boolean }) {
  const to = address({ ...route, story: trial.numberOf(story) }), act = story.steps?.find((s) => s.wrong), place = story.code?.[0]?.excerpts[0];
  const { state, kind } = trial.kindOf(story), hasMore = story.steps ?? story.texts ?? story.commands ?? story.timeline;
  const open = hasMore && <a class="open" href={to}>{story.timeline ? 'Events and timeline' : 'Details'} →</a>;
  return <article class={`${state} ${alone && place ? 'cause' : ''}`}>
    <Sign state={state} />
    <div>
      <p><b class="kind">{kind}</b> {story.rows && <b><RowLinks trial={trial} names={story.rows} /></b>}{!alone && place && <> <code>{place.title}</code></>}</p>
      <p><Headline text={alone && act ? stop(act.text) : story.headline} /></p>
      {alone && <><Field label="cause" text={story.cause} /><Field label="fix" text={story.should} /></>}
      {alone && open}
    </div>
    {alone ? place && <Source facts={story.code!} most={1} /> : open}
  </article>;
}
