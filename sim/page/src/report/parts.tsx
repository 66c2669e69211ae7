// Small parts that several views have.

import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { showCode } from '../lib/code.ts';
import { stop } from '../lib/text.ts';
import type { Code } from '../timeline/model.ts';
import type { State } from './model.ts';
import { address } from './route.ts';
import { states, type Trial } from './trial.ts';

export function Sign({ state }: { state: State }) {
  return <i class={`sign ${state}`} role="img" aria-label={states[state].words} title={states[state].words}>{states[state].sign}</i>;
}

/** A headline, in which the quoted value of a record stands back. */
export function Headline({ text }: { text: string }) {
  return <>{text.split(/(`[^`]+`)/).map((part, i) => i % 2 ? <code class="value">{part}</code> : part)}</>;
}

/** A sentence under the label that the terminal gives it. */
export function Field({ label, text }: { label: string; text?: string }) {
  return text ? <p class="field"><b>{label}:</b> {stop(text)}</p> : null;
}

export function Command({ text }: { text: string }) {
  const [label, setLabel] = useState('Copy'), code = useRef<HTMLElement>(null);
  async function copy() {
    try {
      await navigator.clipboard.writeText(text);
      setLabel('Copied');
    } catch { // a page from plain HTTP has no clipboard
      getSelection()?.selectAllChildren(code.current!);
      setLabel('Selected');
    }
  }
  const words = text.split(/( --[a-z-]{1,20})/).map((part, i) => i % 2 ? <> <span class="whole">{part.slice(1)}</span></> : part); // no line ends inside a flag
  return <div class="command"><code ref={code}>{words}</code><button type="button" onClick={copy} onBlur={() => setLabel('Copy')}>{label}</button></div>;
}

export function Source({ facts, most }: { facts: Code[]; most?: number }) {
  const box = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => showCode(box.current!, facts, most), [facts]);
  return <div class="source" ref={box} />;
}

/** The titles of scenarios, each with a link to its row. */
export function RowLinks({ trial, names }: { trial: Trial; names: string[] }) {
  const [most, setMost] = useState(3);
  const link = (name: string) => {
    const row = trial.rows.find((r) => r.name === name);
    return row ? <a href={address({ row: name })}>{row.title}</a> : name;
  };
  return <>
    {names.slice(0, most).map((name, i) => <>{i > 0 && ' · '}{link(name)}</>)}
    {names.length > most && <> · <button type="button" class="link" onClick={() => setMost(Infinity)}>{names.length - most} more</button></>}
  </>;
}
