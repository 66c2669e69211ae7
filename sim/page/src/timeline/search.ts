// Finds records and texts.

import type { Event } from './events.ts';
import { requestWords } from './lanes/requests.ts';
import type { Run } from './run.ts';
import type { View } from './view.ts';

/** Something that was found, and where. */
export interface Hit { t: number; text: string; record: number }

/**
 * Finds records by partition and offset (t-0@812), by offset alone in the open partition, by their own name (1/417)
 * and by key or value, also in quotes. "lost" finds the lost records. Any other text finds the steps, events, requests and log lines with it.
 */
export function search(view: View, events: Event[], wanted: string): Hit[] {
  const text = wanted.trim().toLowerCase().replace(/^(["`])(.+)\1$/, '$2');
  if (!text) return [];
  const records = recordsLike(view, text);
  if (records.length) return records;
  const { run } = view, { story, requests, log, output = [] } = run.doc, has = (s: string) => s.toLowerCase().includes(text);
  const hits = [
    ...story.steps.filter((s) => has(s.text)).map((s) => ({ t: s.at, text: s.text, record: -1 })),
    ...events.filter((e) => has(e.text) || has(e.what)).map((e) => ({ t: e.t, text: e.text, record: -1 })),
    ...requests.map((q) => ({ t: q.t, text: `${requestWords(run, q)} ${q.s}`, record: -1 })).filter((h) => has(h.text)),
    ...log.concat(output).map((l) => ({ t: l.t, text: `${run.name(l.n)}: ${l.s}`, record: -1 })).filter((h) => has(h.text)),
  ];
  // The record of the failure may be lost by a service, and still be in its partition.
  const failure = has(story.headline) ? [{ t: story.at || view.at, text: story.headline, record: story.record }] : [];
  const gone = text === 'lost' ? run.gone.filter((i) => !failure.length || i !== story.record).map((i) => hitOf(run, i)) : [];
  return [...failure, ...gone, ...hits.sort((a, b) => a.t - b.t)];
}

const hitOf = (run: Run, record: number): Hit => ({ t: run.sent.t[record], text: run.recordName(record), record });

function recordsLike(view: View, text: string): Hit[] {
  const { run } = view, s = run.sent, id = /^(\d+)\/(\d+)$/.exec(text), at = /^(?:(.+)@)?([\d,]+)$/.exec(text), { keys = [], values = [] } = run.doc;
  const part = at?.[1] ? run.parts.findIndex((p) => p.name.toLowerCase() === at[1]) : view.open, offset = at ? Number(at[2].replace(/,/g, '')) : -1;
  const key = keys.findIndex((k) => k.toLowerCase() === text), value = values.findIndex((v) => v.toLowerCase() === text), found: number[] = [];
  for (let i = 0; i < s.t.length; i++) {
    const is = id ? s.instance[i] === Number(id[1]) && s.counter[i] === Number(id[2]) : (offset >= 0 && s.partition[i] === part && s.offset[i] === offset) || (key >= 0 && s.key[i] === key) || (value >= 0 && s.value[i] === value);
    if (is) found.push(i);
  }
  return found.map((i) => hitOf(run, i));
}
