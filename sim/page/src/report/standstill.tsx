// A chart of the longest standstill in each situation.

import { duration } from '../lib/text.ts';
import { address } from './route.ts';
import type { Trial } from './trial.ts';

export function Standstill({ trial }: { trial: Trial }) {
  const rows = trial.rows.flatMap(({ name, title, standstill }) => standstill ? [{ name, title, standstill }] : []).sort((a, b) => b.standstill - a.standstill);
  const longest = rows[0].standstill, power = 10 ** Math.floor(Math.log10(longest / 5));
  const step = [1, 2, 5, 10].map((n) => n * power).find((n) => 5 * n >= longest)!, steps = Math.ceil(longest / step);
  const share = (t: number) => `${100 * t / (steps * step)}%`;
  return <>
    <p class="about">The longest time that the oldest pending record went without an output or a commit, for each {trial.doc.unit} without a failure. This includes time during which a fault blocked all progress.
      The median is <b>{duration(rows[rows.length >> 1].standstill)}</b>, and the longest <b>{duration(longest)}</b>.</p>
    <div id="chart" style={{ '--step': share(step) }}>
      <div aria-hidden="true"><span /><span class="axis">{Array.from({ length: steps + 1 }, (_, i) => <span style={{ left: share(i * step) }}>{i ? duration(i * step).replace('.0 ', ' ') : 0}</span>)}</span></div>
      {rows.map((r) => <a href={address({ row: r.name })} title={r.title}>
        <span>{r.title}</span>
        <span class="plot"><i style={{ width: share(r.standstill) }} />{duration(r.standstill)}</span>
      </a>)}
    </div>
  </>;
}
