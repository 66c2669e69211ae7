// The timeline of a run: puts the parts of the page together.

import '../lib/base.css';
import '../lib/code.css';
import './page.css';
import { byId } from '../lib/dom.ts';
import { load } from '../lib/load.ts';
import { clock } from '../lib/text.ts';
import { themes } from '../lib/tone.ts';
import { filters, finder } from './controls.ts';
import { embed, embedded } from './embedded.ts';
import { eventsOf } from './events.ts';
import { header } from './header.ts';
import { keys, pointers, scrollbar } from './input.ts';
import type { Doc } from './model.ts';
import { stepAt } from './lanes/steps.ts';
import { panel } from './panel.ts';
import { overview, Picture } from './picture.ts';
import { Run } from './run.ts';
import { passes, table } from './table.ts';
import { causeSpan, closeSpan, View } from './view.ts';

const run = new Run(await load<Doc>());
const view = new View(run), events = eventsOf(run), { story } = run.doc;
const stage = byId('stage'), over = byId<HTMLCanvasElement>('over'), find = byId('find');
const picture = new Picture(view, stage, byId<HTMLCanvasElement>('lanes'), byId<HTMLCanvasElement>('top'));

/** Calls a function once before the next picture, however often it is asked for. */
function soon(draw: () => void): () => void {
  let asked = false;
  return () => {
    if (asked) return;
    asked = true;
    requestAnimationFrame(() => {
      asked = false;
      draw();
    });
  };
}
const drawPanel = () => panel(view, events, { follow, zoomTo });
const draw = () => {
  picture.draw();
  overview(view, over, picture.scenes.length > 1);
  Object.assign(document.documentElement.dataset, { from: Math.round(view.axis.from), span: Math.round(view.axis.length) });
};
const redraw = soon(draw);
const moved = soon(() => {
  picture.cursor();
  drawPanel();
});

/** Holds the cursor at an instant, and says what is there to those who do not see it. */
function hold(t: number, says = ''): void {
  view.hold(t);
  redraw();
  moved();
  if (says) byId('said').textContent = says;
}

function follow(record: number): void {
  view.record = record;
  view.chosen = true;
  const part = run.sent.partition[record];
  if (view.only < 0 && part >= 0) view.open = part;
  redraw();
  drawPanel();
  // In a narrow window the panel is below the lanes, and scrolling there would hide what the reader is typing.
  if (innerWidth > 1000 || document.activeElement !== find) byId('record').scrollIntoView({ block: 'nearest' });
}

function zoomTo(from: number, to: number, at: number): void {
  view.axis.show(from, to);
  hold(at);
}

/** Goes to the next event that the filters let pass, or to the one before. */
function step(by: 1 | -1): void {
  const shown = events.filter((e) => passes(view, e));
  const e = by > 0 ? shown.find((q) => q.t > view.at) : shown.findLast((q) => q.t < view.at);
  if (e) hold(e.t, `${clock(e.t)}: ${e.text}`);
}

const zoom = (by: number) => {
  view.axis.zoom(by, view.axis.sees(view.at) ? view.at : undefined);
  redraw();
};
const acts: Record<string, () => void> = {
  in: () => zoom(.5),
  out: () => zoom(2),
  cause: () => {
    view.axis.show(...causeSpan(run));
    redraw();
  },
  close: () => {
    const small = stage.clientWidth < 600; // there is no room for two stretches
    if (small) view.axis.show(...closeSpan(run, view.at));
    else if (view.closeUp = !view.closeUp) view.near.show(...closeSpan(run, view.at));
    redraw();
  },
  all: () => {
    view.axis.show(0, Infinity);
    redraw();
  },
};

/** Links to instants stand in the head, the panel and the table. */
function follows(): void {
  const t = /^#t=([\d.]+)$/.exec(location.hash);
  if (t) hold(Number(t[1]) * 1e6);
}
document.addEventListener('click', (e) => {
  const link = (e.target as Element).closest<HTMLAnchorElement>('a[href^="#t="]');
  if (link && link.hash === location.hash) follows(); // the browser sees no change
});

function wire(): void {
  pointers({
    element: stage,
    axisAt: (x) => picture.axisAt(x),
    moved: redraw,
    hover: (t) => {
      view.hover = t === null ? null : Math.min(run.end, t);
      moved();
    },
    click: (t, x, y) => {
      const numbered = stepAt(picture.scenes, x, y);
      if (numbered) return hold(numbered.at, numbered.text);
      const row = picture.shape.rows.find((r) => y >= r.y && y < r.y + r.h);
      if (row?.kind === 'partition') view.open = row.part;
      hold(t);
    },
  });
  scrollbar(over, view.axis, redraw);
  const pan = (by: number) => () => {
    view.axis.move(view.axis.length * by);
    redraw();
  };
  const bound: Record<string, () => void> = {
    ArrowLeft: pan(-1 / 8), ArrowRight: pan(1 / 8), '+': () => zoom(.6), '=': () => zoom(.6), '-': () => zoom(1 / .6),
    n: () => step(1), p: () => step(-1), Home: acts.all, 0: acts.cause, c: acts.close, '/': () => find.focus(),
  };
  keys(stage, (key) => {
    const s = story.steps[Number(key) - 1];
    return s ? () => hold(s.at, s.text) : bound[key];
  });
  for (const b of document.querySelectorAll<HTMLButtonElement>('[data-do]')) b.addEventListener('click', acts[b.dataset.do!]);
  addEventListener('hashchange', follows);
  addEventListener('resize', redraw);
}

header(run);
filters(view, () => {
  redraw();
  moved();
  table(view, events);
});
finder(view, events, (hit) => {
  if (hit.record >= 0) follow(hit.record);
  hold(hit.t, `${clock(hit.t)}: ${hit.text}`);
});
wire();
const showTheme = themes(byId('theme'), draw);
if (embedded) embed(hold, showTheme);
drawPanel();
follows();
document.documentElement.dataset.ready = String(Math.round(performance.now()));
setTimeout(() => table(view, events)); // the picture comes first
