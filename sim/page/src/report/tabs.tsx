// The handlers that never ran, and the notes.

import { number, plural } from '../lib/text.ts';
import type { Coverage, Labelled } from './model.ts';
import { Source } from './parts.tsx';

export function Handlers({ code }: { code: Coverage }) {
  return <div id="handlers">
    <p class="about">
      {code.handlers ? <><b>{number(code.handlersRun)} of {plural(code.handlers, 'error handler')}</b> ran</> : 'The instrumented code has no error handlers'},
      and {number(code.linesRun)} of {plural(code.lines, 'line')} ran. {code.neverRun && 'No run reached the marked handlers, so the verdict says nothing about them.'}
    </p>
    {code.neverRun && <Source facts={[{ text: '', excerpts: code.neverRun }]} most={60} />}
  </div>;
}

export function Notes({ notes }: { notes: Labelled[] }) {
  const labels = [...new Set(notes.map((n) => n.label))];
  return <dl id="notes" class="fields">{labels.map((label) => <><dt>{label}</dt><dd>{notes.map((n) => n.label === label && <p>{n.text}</p>)}</dd></>)}</dl>;
}
