// The story of a failure or a warning, with its source, its timeline and its commands.

import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks';
import { unpack } from '../lib/load.ts';
import { clock } from '../lib/text.ts';
import type { Order } from '../timeline/embedded.ts';
import type { Doc } from '../timeline/model.ts';
import type { Step, Story } from './model.ts';
import { Command, Field, Headline, RowLinks, Sign, Source } from './parts.tsx';
import { address, type Route } from './route.ts';
import type { Trial } from './trial.ts';

export function StoryView({ trial, story, route, dark }: { trial: Trial; story: Story; route: Route; dark: boolean }) {
  const frame = useRef<HTMLIFrameElement>(null), [height, setHeight] = useState(0), [steps, setSteps] = useState(story.steps ?? []);
  const data = /^[\w+/=]+$/.exec(story.timeline ?? '')?.[0]; // it may come from the file of a shard, and must not become markup
  const order = (o: Order) => frame.current?.contentWindow?.postMessage(o, '*');
  useLayoutEffect(() => {
    const resize = (e: MessageEvent<number>) => { if (e.source === frame.current?.contentWindow) setHeight(e.data); };
    addEventListener('message', resize);
    if (data && !story.steps) void unpack<Doc>(data).then((doc) => setSteps(doc.story.steps));
    return () => removeEventListener('message', resize);
  }, []);
  useEffect(() => order({ dark }), [dark, height > 0]);
  const jump = (at: number) => {
    order({ at });
    frame.current?.scrollIntoView();
  };
  const index = trial.stories.indexOf(story), { state, kind } = trial.kindOf(story), [replay, ...commands] = story.commands ?? [];
  const bug = story.single && trial.stories.find((s) => !s.single && !s.warning && s.rows?.includes(story.rows![0]));
  const neighbour = (by: number, text: string) => trial.stories[index + by] && <a href={address({ ...route, story: trial.numberOf(trial.stories[index + by]) })}>{text}</a>;
  return <main id="story">
    <nav aria-label="Failures and warnings"><a href={address({ ...route, story: '' })}>← Report</a>{neighbour(-1, 'Previous')}{neighbour(1, 'Next')}</nav>
    <p id="result" class={state}>
      <Sign state={state} />{kind}
      {story.rows && <span>in the {trial.doc.unit}{story.rows.length > 1 && 's'} <RowLinks trial={trial} names={story.rows} />
        {bug && <> · <a href={address({ ...route, story: trial.numberOf(bug) })}>all scenarios with this bug</a></>}</span>}
    </p>
    <h1 class={story.headline.length > 150 ? 'long' : undefined}><Headline text={story.headline} /></h1>
    <div id="told">
      <div>
        {(['expected', 'actual'] as const).map((label) => story[label] && <p class="field"><b>{label}:</b> {story[label]}</p>)}
        <Field label="cause" text={story.cause} />
        <Field label="fix" text={story.should} />
        {story.intro?.map((text) => <p class="remark">{text}</p>)}
        <Steps steps={steps} jump={data ? jump : undefined} />
        {story.facts?.map((text) => <p class="remark">{text}</p>)}
      </div>
      <div>
        {story.code && <Source facts={story.code} most={2} />}
        {replay && <><b>{replay.label}</b><Command text={replay.text} /></>}
        {replay && !data && <p class="soft">This report does not include a timeline for this run.</p>}
      </div>
    </div>
    {data && <><h2>Timeline</h2><iframe ref={frame} title="Timeline" style={{ height: `${height + 1}px` }} srcdoc={trial.doc.viewer!.replace(/\/\*DATA\*\//, data)} /></>}
    {story.texts?.map((x) => <><h2>{x.label}</h2><pre class="text">{x.text}</pre></>)}
    {commands.length > 0 && <>
      <h2>Next steps</h2>
      <dl class="fields">{commands.map((c) => <><dt>{c.label}</dt><dd><Command text={c.text} /></dd></>)}</dl>
    </>}
  </main>;
}

/** A long story first shows only its beginning, its wrong act and its end. */
export function Steps({ steps, jump }: { steps: Step[]; jump?: (at: number) => void }) {
  const [all, setAll] = useState(false), ends = 4;
  const hidden = (i: number) => !all && steps.length > 3 * ends && i >= ends && i < steps.length - ends && !steps.slice(i - 1, i + 2).some((s) => s.wrong);
  const more = () => <li class="more"><button type="button" class="link" onClick={() => setAll(true)}>Show all {steps.length} events</button></li>;
  return <ol class="steps">{steps.map((s, i) => hidden(i) ? !hidden(i - 1) && more() : <li class={s.wrong ? 'act' : undefined}>
    <i class="sign">{i + 1}</i>
    {jump ? <button type="button" class="link" title="Show in the timeline" onClick={() => jump(s.at)}>{clock(s.at)}</button> : <time>{clock(s.at)}</time>}
    <span>{s.text}</span>
  </li>)}</ol>;
}
