// The list of situations, with its filters.

import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { clock, duration, plural } from '../lib/text.ts';
import type { Row } from './model.ts';
import { Command, Sign } from './parts.tsx';
import { address, type Route } from './route.ts';
import { states, type Trial } from './trial.ts';

export function Rows({ trial, route, replace }: { trial: Trial; route: Route; replace: (route: Route) => void }) {
  const { unit, unnamed } = trial.doc, rows = trial.select(route), longest = Math.max(...trial.rows.map((r) => r.standstill ?? 0));
  const families = [...new Set(trial.rows.map((r) => r.family))].filter(Boolean).sort();
  const others = route.state ? 0 : trial.select({ ...route, state: 'unselected' }).length;
  const set = (key: keyof Route) => (e: Event) => replace({ ...route, row: '', [key]: (e.target as HTMLInputElement).value });
  return <>
    <div id="filters" role="search">
      <input id="search" type="search" aria-label="Search" placeholder="Search names, faults and files" value={route.q ?? ''} onInput={set('q')} />
      <select id="state" aria-label="Result" value={route.state ?? ''} onChange={set('state')}>
        <option value="">All results</option>
        {Object.keys(states).map((s) => (trial.count(s) > 0 || s === route.state) && <option value={s}>{states[s].words}</option>)}
      </select>
      {families.length > 0 && <select id="family" aria-label="Family" value={route.family ?? ''} onChange={set('family')}>
        <option value="">All families</option>
        {families.map((f) => <option value={f}>{f}</option>)}
      </select>}
    </div>
    <p id="columns"><span role="status">{plural(rows.length, unit)}</span>{longest > 0 && <span>Longest consumer stall</span>}</p>
    <div id="rows">{rows.map((r) => <Line key={r.name} trial={trial} row={r} route={route} longest={longest} />)}</div>
    {!rows.length && trial.rows.length > 0 && <p class="soft">No {unit} matches. <a href={address({})}>Clear the filters</a></p>}
    {unnamed && (route.state || 'cut') === 'cut' && <p class="soft">The time budget also excluded {plural(unnamed, unit)} that would have been derived from later runs.</p>}
    {others > 0 && <p class="soft">This test did not select <a href={address({ ...route, row: '', state: 'unselected' })}>{plural(others, 'other scenario')}</a>.</p>}
  </>;
}

function Line({ trial, row, route, longest }: { trial: Trial; row: Row; route: Route; longest: number }) {
  const [open, setOpen] = useState(false), box = useRef<HTMLDetailsElement>(null), stories = trial.storiesOf(row);
  const links = stories.map((s) => address({ ...route, story: trial.numberOf(s) }));
  useLayoutEffect(() => {
    if (route.row !== row.name) return;
    setOpen(true);
    box.current!.scrollIntoView({ block: 'center' });
  }, [route]);
  return <details ref={box} class="row" open={open} onToggle={() => setOpen(box.current!.open)}>
    <summary>
      <Sign state={row.state} />
      <span>
        <b>{links.length ? <a href={links[0]}>{row.title}</a> : row.title}</b> {trial.isNew(row) && <span class="tag new">new</span>}{row.family && <span class="tag">{row.family}</span>}
        <span class="sentence">{row.sentence}</span>
      </span>
      <span class="end">
        {row.standstill && <span class="stood"><span class="track"><i style={{ width: `${100 * row.standstill / longest}%` }} /></span>{duration(row.standstill)}</span>}
        {stories.map((s, i) => <a href={links[i]}>{row.state === 'passed' ? 'Warning' : s.timeline ? 'Events and timeline' : 'Events'} →</a>)}
      </span>
    </summary>
    {open && <dl class="fields">
      {row.planned && <><dt>Planned faults</dt><dd><code>{row.planned}</code></dd></>}
      {row.faults && <><dt>Injected faults</dt><dd>{row.faults.map((f) => <div><time>{clock(f.at)}</time> {f.text}</div>)}</dd></>}
      {row.command && <><dt>Command</dt><dd><Command text={row.command} /></dd></>}
    </dl>}
  </details>;
}
