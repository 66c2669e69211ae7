// The time strip: speed, the run until now, and the way back to an earlier instant.

import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { clock } from '../lib/text.ts';
import type { Page } from './page.ts';
import type { Mark, State } from './protocol.ts';

const speeds = [.01, .1, 1, 10];
const height = 46, floor = 30;

export function Bar({ page, s }: { page: Page; s: State }) {
  const now = page.session.state!;
  return <div id="bar" role="group" aria-label="Time">
    <span class="zoom">
      <button type="button" id="pause" onClick={() => page.pause()}>{now.speed ? 'Pause' : 'Play'}</button>
      <button type="button" id="step" title="Run until the next change" onClick={() => page.session.send({ step: true })}>Step</button>
      {speeds.map((v) => <button key={v} type="button" aria-pressed={now.speed === v} title={v < 1 ? 'Slow motion: records can be seen on their way' : undefined}
        onClick={() => page.setSpeed(v)}>{v}×</button>)}
    </span>
    <Strip page={page} s={s} />
  </div>;
}

function Strip({ page, s }: { page: Page; s: State }) {
  const box = useRef<HTMLDivElement>(null), [width, setWidth] = useState(0);
  useLayoutEffect(() => {
    const watch = new ResizeObserver(() => setWidth(box.current!.clientWidth));
    watch.observe(box.current!);
    return () => watch.disconnect();
  }, []);
  const session = page.session, end = Math.max(session.state!.end, 1e6), at = session.instant;
  const x = (t: number) => t / end * (width - 2);
  const point = (e: PointerEvent) => Math.min(end, Math.max(0, (e.clientX - box.current!.getBoundingClientRect().left) / (width - 2) * end));

  const key = (e: KeyboardEvent) => {
    const step = e.shiftKey ? 1e5 : 1e6;
    const to = { ArrowLeft: at - step, ArrowRight: at + step, ArrowDown: at - step, ArrowUp: at + step, PageDown: at - 1e7, PageUp: at + 1e7, Home: 0, End: end }[e.key];
    if (to === undefined) return;
    e.preventDefault();
    session.goSoon(Math.min(end, Math.max(0, to)));
  };
  return <div id="strip" ref={box} role="slider" tabIndex={0} aria-label="Instant of the run" aria-valuemin={0} aria-valuemax={end / 1e6} aria-valuenow={at / 1e6}
    aria-valuetext={clock(at)} title="Drag back to any earlier instant. The simulator repeats the run until there."
    onKeyDown={key}
    onPointerDown={(e) => {
      box.current!.setPointerCapture(e.pointerId);
      session.look(point(e));
    }}
    onPointerMove={(e) => { if (box.current!.hasPointerCapture(e.pointerId)) session.look(point(e)); }}
    onPointerUp={(e) => session.go(point(e))}>
    {width > 0 && <svg width={width} height={height} aria-hidden="true">
      <rect width={width} height={floor} fill="var(--raised)" />
      <path d={bars(s, x)} fill="var(--bar)" />
      <Marks s={session.state!} x={x} width={width} />
      <rect x={x(at)} width={Math.max(0, width - x(at))} height={floor} fill="var(--paper)" opacity=".65" />
      <rect x={x(at)} width="2" height={floor + 4} fill="var(--b0)" />
      {ticks(end, width).map((t) => <text key={t} x={x(t)} y={height - 3} class="soft">{t / 1e6} s</text>)}
    </svg>}
  </div>;
}

/** The acknowledged records over time. */
function bars(s: State, x: (t: number) => number): string {
  const { width, acked } = s.rate;
  // After an outage many records are acknowledged at once. Such a bar is cut off, so that the others can be seen.
  const usual = acked.filter((n) => n > 0).sort((a, b) => a - b), top = Math.min(Math.max(1, ...acked), 2.5 * (usual[usual.length >> 1] ?? 1));
  return acked.map((n, i) => {
    const from = x(i * width), to = x((i + 1) * width), h = n ? Math.max(1.5, Math.min(1, n / top) * (floor - 10)) : 0;
    return h ? `M${from.toFixed(1)} ${floor}v${(-h).toFixed(1)}H${Math.max(from + .6, to - .8).toFixed(1)}V${floor}z` : '';
  }).join('');
}

/** Faults and actions. Where two names would cover each other, the longer fault gets its name, because the names stand on its bar. */
function Marks({ s, x, width }: { s: State; x: (t: number) => number; width: number }) {
  const taken: [number, number][] = [], length = (m: Mark) => (m.until ?? m.at) - m.at;
  return <>{s.marks.toSorted((a, b) => length(b) - length(a)).map((m, i) => {
    const at = x(m.at), room = m.text.length * 5.8, begin = at + room + 6 > width ? at - room - 4 : at + 4;
    const named = m.kind === 'fault' && taken.every(([from, to]) => begin > to || begin + room < from);
    if (named) taken.push([begin - 4, begin + room + 4]);
    return <g key={i}>
      <title>{m.text}</title>
      {m.until && <rect x={at} y="0" width={Math.max(1, x(Math.min(m.until, s.end)) - at)} height="3" fill="var(--bad)" />}
      <rect x={at} y={m.kind === 'fault' ? 0 : floor - 7} width="1.5" height={m.kind === 'fault' ? floor : 7} fill={m.kind === 'fault' ? 'var(--bad)' : 'var(--ink)'} />
      {named && <text x={begin} y="12">{m.text}</text>}
    </g>;
  })}</>;
}

function ticks(end: number, width: number): number[] {
  const step = [1, 2, 5, 10, 20, 30, 60, 120, 300, 600, 1200, 3600].map((v) => v * 1e6).find((v) => v / end * width > 64) ?? 7.2e9;
  const list = [];
  for (let t = 0; t < end - step * .3; t += step) list.push(t);
  return list;
}
