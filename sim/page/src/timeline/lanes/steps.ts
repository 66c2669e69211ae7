// The steps of the story: a number above the lanes, and a line down to where each shows.

import { bold, crisp } from '../../lib/pen.ts';
import { tone } from '../../lib/tone.ts';
import type { Step } from '../model.ts';
import type { Row, Scene } from '../scene.ts';

/** Where the numbers stand. */
const stepY = 27;
const apart = 18;

export function steps(s: Scene, rows: Row[], height: number): void {
  const { axis, pen, run } = s, { story } = run.doc, shown = story.steps.map((step, i) => ({ step, i, x: axis.x(step.at) })).filter((q) => axis.sees(q.step.at));
  const places = spread(shown.map((q) => q.x), axis.left, axis.right);
  shown.forEach(({ step, x }, k) => {
    const bad = step.wrong, lane = laneOf(rows, step);
    pen.line(crisp(x), stepY + 10, crisp(x), lane ? lane.y + lane.h : height, bad ? tone.bad : tone.soft);
    s.posts.push([x, 0, lane ? lane.y + lane.h : height]);
    if (Math.abs(places[k] - x) > 1) pen.line(places[k], stepY, crisp(x), stepY + 11, bad ? tone.bad : tone.soft);
  });
  shown.forEach(({ i, step }, k) => {
    const bad = step.wrong;
    s.numbers.push([places[k], i]);
    pen.dot(places[k], stepY, 8, bad ? tone.bad : tone.ink);
    pen.text(String(i + 1), places[k], stepY + .5, tone.paper, bold, 'center');
  });
}

/** The step whose number is at a point. */
export function stepAt(scenes: Scene[], x: number, y: number): Step | undefined {
  const hit = scenes.flatMap((s) => s.numbers).find(([at]) => Math.hypot(at - x, stepY - y) <= apart / 2);
  return hit && scenes[0].run.doc.story.steps[hit[1]];
}

/** Moves numbers that would cover each other apart, keeping their order. */
function spread(x: number[], left: number, right: number): number[] {
  const out = [...x];
  for (let i = 1; i < out.length; i++) out[i] = Math.max(out[i], out[i - 1] + apart);
  for (let i = out.length - 1, most = right - 9; i >= 0; i--, most = out[i + 1] - apart) out[i] = Math.max(left, Math.min(out[i], most));
  return out;
}

function laneOf(rows: Row[], step: Step): Row | undefined {
  if (step.lane === 'group') return rows.find((r) => r.kind === 'member' && r.node === step.node) ?? rows.find((r) => r.kind === 'generations' && r.group === step.group);
  if (step.lane === 'partition') return rows.find((r) => r.kind === 'offsets' && r.part === step.partition) ?? rows.find((r) => r.part === step.partition);
  return rows.find((r) => r.node === step.node && r.kind !== 'replica');
}
