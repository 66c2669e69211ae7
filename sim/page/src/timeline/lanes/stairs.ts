// Values that change in steps, drawn as steps at every scale.

import type { TimeAxis } from '../../lib/axis.ts';
import { upTo, type Column } from '../../lib/series.ts';

/**
 * The corners of a step function on an axis. Changes that fall on the same half pixel become one upright line
 * over all their values, so that nothing becomes a slope and nothing is missing. before is the value until the first change.
 */
export function stairs(axis: TimeAxis, until: number, times: Column, values: Column, y: (v: number) => number, before = 0): [number, number][] {
  const last = Math.min(axis.to, until);
  let i = upTo(times, axis.from), v = i < 0 ? before : values[i];
  const out: [number, number][] = [[axis.left, y(v)]];
  for (i++; i < times.length && times[i] <= last;) {
    const x = axis.x(times[i]), same = axis.t(x + .5);
    let low = v, high = v, now = v;
    for (; i < times.length && times[i] <= last && times[i] < same; i++) {
      now = values[i];
      if (now < low) low = now;
      if (now > high) high = now;
    }
    out.push([x, y(v)]);
    if (high > Math.max(v, now)) out.push([x, y(high)]);
    if (low < Math.min(v, now)) out.push([x, y(low)]);
    out.push([x, y(now)]);
    v = now;
  }
  out.push([axis.x(last), y(v)]);
  return out;
}
