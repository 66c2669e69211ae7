// Of a run in which all went well, the most interesting part is often a rebalance: a partition that nobody read.

import { duration, number } from '../lib/text.ts';
import { committedAt, lives, type Run } from './run.ts';

/** A shorter gap is part of every rebalance. */
const shortest = 1e6;

/** Makes the longest time in which nobody of a group read a partition the story of a run that has none. */
export function tellGap(run: Run): void {
  const { story, groups } = run.doc;
  if (story.tone !== 'kept' || story.steps.length || run.doc.run.outside) return;
  let gap = { from: 0, until: 0, before: -1, after: -1, part: -1, group: -1 };
  groups.forEach((g, group) => {
    const last = new Map<number, [number, number]>(); // by partition: until when it was read, and by whom
    for (const [from, until, node, part] of [...g.owned ?? []].sort((a, b) => a[0] - b[0])) {
      const [free, before] = last.get(part) ?? [Infinity, -1];
      if (from - free > Math.max(shortest, gap.until - gap.from)) gap = { from: free, until: from, before, after: node, part, group };
      if (before < 0 || until > free) last.set(part, [until, node]);
    }
  });
  if (gap.part < 0) return;
  const part = run.partName(gap.part), group = groups[gap.group].name, p = run.parts[gap.part];
  const came = committedAt(p, gap.until) - committedAt(p, gap.from), who = run.name(gap.before);
  const twice = run.reads.again.reduce((n, i) => n + run.reads.count[i], 0);
  Object.assign(story, {
    partition: gap.part, group: gap.group, at: gap.until,
    headline: `${story.headline} No member of ${group} read ${part} for ${duration(gap.until - gap.from)}${twice ? `, and ${number(twice)} records were processed twice` : ''}.`,
    steps: [
      { at: gap.from, text: run.life(gap.before, gap.from) === lives.down ? `${who} is down. It read ${part}.` : `${who} stops reading ${part}.`, node: gap.before, partition: gap.part, group: gap.group, lane: 'group' },
      { at: gap.until, text: `${run.name(gap.after)} goes on with ${part}. ${number(came)} records had come in the meantime.`, node: gap.after, partition: gap.part, group: gap.group, lane: 'group' },
    ],
  });
}
