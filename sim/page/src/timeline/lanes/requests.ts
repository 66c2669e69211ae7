// The requests around the violation, each from its sending to its response.

import { font } from '../../lib/pen.ts';
import { tone } from '../../lib/tone.ts';
import type { Request } from '../model.ts';
import type { Run } from '../run.ts';
import { linesOf, pack, type Row, type Scene } from '../scene.ts';
import type { View } from '../view.ts';

const plain = font(10.5), strong = font(10.5, 650);

/** Requests for offsets: those of several partitions stand side by side, so each one names its own. */
const forOffsets = /^(Txn)?Offset(Commit|Fetch)$|^ListOffsets$/;

/** Who asked whom. An operation of a store's client names no server. */
export const requestEnds = (run: Run, q: Request): string => run.name(q.from) + (q.to < 0 ? ':' : ` → ${run.name(q.to)}`);

/** What was asked, and what came back; in short only the first part of that. */
export function requestWords(run: Run, q: Request, short = false): string {
  const of = q.partition >= 0 && forOffsets.test(q.api) ? ' ' + run.partName(q.partition) : '', result = short ? q.result.split(', ')[0] : q.result;
  return `${requestEnds(run, q)} ${q.api}${of}${result ? ': ' + result : q.took < 0 ? ': no response' : ''}`;
}

/** Where the words of a request stand: behind its end, or before its beginning if there is no room. */
function wordsAt(s: Scene, q: Request): { text: string; x: number; w: number } {
  const { axis, pen } = s, f = q.wrong ? strong : plain, a = axis.x(q.t), b = Math.max(axis.x(q.t + Math.max(0, q.took)), a + 2);
  const text = pen.fit(requestWords(s.run, q, true), axis.right - axis.left - 8, f), w = pen.width(text, f);
  if (w <= axis.right - b - 6) return { text, x: b + 5, w };
  if (w <= a - axis.left - 6) return { text, x: a - 5 - w, w };
  return { text, x: Math.max(axis.left + 4, axis.right - w - 4), w }; // over its own line
}

/** What the list of requests is called. */
export const requestsTitle = (run: Run): string => run.hasOperations ? 'Conflicting operations' : `Requests around the ${run.doc.story.tone === 'allowed' ? 'loss' : 'failure'}`;

/** The requests that matter for the story: brokers that fetch from each other say nothing about a group. */
export function requestsOf(view: View): Request[] {
  const { run, groupFirst } = view;
  return run.doc.requests.filter((q) => q.wrong || !groupFirst || !run.brokers.includes(q.from));
}

/** Finds a line for each request where there is room for its words, the wrong ones first; returns how many lines that takes. */
export function placeRequests(scenes: Scene[]): number {
  const { view } = scenes[0], requests = requestsOf(view);
  if (!requests.length) return 0;
  const hidden = (q: Request) => (view.broker >= 0 && q.from !== view.broker && q.to !== view.broker) || (view.client >= 0 && q.from !== view.client) || (view.only >= 0 && q.partition >= 0 && q.partition !== view.only);
  for (const s of scenes) {
    const order = requests.map((_, i) => i).sort((a, b) => Number(requests[b].wrong ?? 0) - Number(requests[a].wrong ?? 0) || a - b);
    const places = pack(order.map((i) => {
      const q = requests[i];
      if (!s.axis.sees(q.t) || hidden(q) || (scenes.length > 1 && !s.near && !q.wrong && q.to >= 0)) return null; // the close-up has the others
      const { x, w } = wordsAt(s, q), a = s.axis.x(q.t), from = Math.min(x, a);
      return { x: from, w: Math.max(x + w, s.axis.x(q.t + Math.max(0, q.took))) - from };
    }), view.run.tellsLoss ? 3 : 7);
    s.lines.requests = requests.map((_, i) => places[order.indexOf(i)]);
  }
  return Math.max(1, ...scenes.map((s) => linesOf(s.lines.requests)));
}

export function requests(s: Scene, r: Row): void {
  const { axis, pen } = s, lines = Math.round(r.h / 13);
  requestsOf(s.view).forEach((q, i) => {
    if (!axis.sees(q.t)) return;
    const line = s.lines.requests[i], colour = q.wrong ? tone.bad : tone.soft, a = axis.x(q.t), b = q.took < 0 ? axis.right : axis.x(q.t + q.took);
    if (line < 0 || line >= lines) {
      pen.rect(a, r.y, 1, r.h, tone.line);
      return;
    }
    const y = r.y + line * 13 + 6;
    pen.rect(a, y - 4, 1.5, 8, colour);
    pen.line(a, y, Math.max(b, a + 2), y, colour, 1.5, q.took < 0 ? [2, 2] : []);
    if (q.took >= 0) pen.rect(b - .5, y - 2.5, 1.5, 5, colour);
    const { text, x } = wordsAt(s, q);
    s.notes.push({ texts: [text], spots: [{ x, y }], rank: 0, colour: q.wrong ? tone.bad : tone.ink, font: q.wrong ? strong : plain, behind: tone.paper });
  });
}
