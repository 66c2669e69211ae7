// The first screen: the verdict, the promises, and the counts.

import { byId } from '../lib/dom.ts';
import { listed, number, plural, stop } from '../lib/text.ts';
import { Headline, Sign } from './parts.tsx';
import { address, type Route } from './route.ts';
import { states, type Trial } from './trial.ts';

export function Summary({ trial, route }: { trial: Trial; route: Route }) {
  const { head, promises } = trial.doc, text = headline(trial);
  const state = ['fail', 'broken'].includes(head.verdict) ? 'failed' : head.verdict === 'pass' && !head.shortfalls ? 'passed' : 'warned';
  return <header>
    <p id="result" class={state}><Sign state={state} />{head.words}</p>
    <h1 class={text.length > 150 ? 'long' : undefined}><Headline text={text} /></h1>
    {head.shortfalls?.map((s) => <p class="shortfall"><b>Incomplete:</b> {stop(s)}</p>)}
    <ul id="promises" aria-label="Guarantees">{promises?.map((p) => <li><Sign state={p.state} /><b>{p.text}</b><span>{p.checked}</span></li>)}</ul>
    {trial.total > 0 && <Counts trial={trial} route={route} />}
  </header>;
}

function headline(trial: Trial): string {
  const { head, unit, accepted = [] } = trial.doc, stories = trial.stories.filter((s) => !s.repeats);
  const warnings = stories.filter((s) => s.warning).length, known = accepted.filter((a) => a.runs).length, cut = trial.count('cut');
  if (stories.length - warnings > 1 && trial.count('failed')) return `${number(trial.count('failed'))} of ${plural(trial.total, unit)} failed`;
  if (head.headline) return head.headline;
  const but = listed([warnings ? plural(warnings, 'warning') : '', known ? plural(known, 'accepted failure') : ''].filter(Boolean));
  return `${number(trial.count('passed'))} of ${plural(trial.total, unit)} passed${but && ', with ' + but}${cut ? `; ${number(cut)} did not fit the time budget` : ''}`;
}

function Counts({ trial, route }: { trial: Trial; route: Route }) {
  const shown = Object.keys(states).filter((s) => s !== 'unselected' && (!states[s].rare || trial.count(s)));
  const reveal = () => { if (byId('tabs').getBoundingClientRect().top > innerHeight - 160) byId('tabs').scrollIntoView(); };
  const tile = (state: string, n: number, words: string) =>
    <a class={n ? state : 'none'} data-state={state} href={address({ state })} aria-current={!route.tab && (route.state ?? '') === state} onClick={reveal}><b>{number(n)}</b> {words}</a>;
  return <>
    <div id="shares" aria-hidden="true">{shown.map((s) => trial.count(s) > 0 && <i class={s} style={{ flexGrow: trial.count(s) }} />)}</div>
    <nav id="counts" aria-label="Counts">
      {tile('', trial.total, trial.doc.unit + (trial.total === 1 ? '' : 's'))}
      {shown.map((s) => tile(s, trial.count(s), states[s].words))}
    </nav>
  </>;
}
