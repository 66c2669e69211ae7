// The head of the page: which rule was broken, what happened, and what led there.

import { showCode } from '../lib/code.ts';
import { add, byId, el, unbroken } from '../lib/dom.ts';
import { capital, clock, plural, stop } from '../lib/text.ts';
import type { Violation } from './model.ts';
import { jump } from './panel.ts';
import type { Run } from './run.ts';

export function header(run: Run): void {
  const { run: r, story } = run.doc;
  document.title = (r.verdict === 'fail' ? 'Fail: ' : '') + story.headline;
  add(byId('title'), r.title);
  const seed = r.seed && `seed ${r.seed.replace(/^0x0+(?=.)/, '0x')}`;
  add(byId('facts'), [seed, run.brokers.length && plural(run.brokers.length, 'broker'), plural(r.events, 'event')].filter(Boolean).join('  ·  '), r.replay && '  ·  ', r.replay && el('a', { href: '#repeat', title: r.replay }, 'repeat this run'));
  const sign = ({ pass: '✓', fail: '✕' } as Record<string, string>)[r.verdict] ?? (story.tone === 'allowed' ? '△' : '?');
  const tone = r.verdict === 'fail' ? undefined : r.verdict === 'pass' && story.tone === 'kept' ? 'kept' : 'allowed';
  const remark = story.tone === 'allowed' ? ' Kafka allows a loss here.' : story.promise && ` ${story.rule ? 'Kafka guarantees' : 'Expected'}: ${stop(story.promise)}`;
  add(byId('verdict'), el('b', { class: tone }, `${sign} ${r.verdict}${story.rule && `: ${r.verdict === 'pass' ? 'accepted failure of ' : ''}rule ${story.rule} ${story.name}`}`), '.', remark);
  add(byId('headline'), unbroken(story.headline));
  byId('headline').classList.toggle('long', story.headline.length > 150);
  if (story.cause) add(byId('cause'), el('b', {}, 'cause: '), unbroken(stop(story.cause)));
  steps(run);
  code(run);
  also(run);
}

/** At most so many steps are there at first. */
const most = 10;

function steps(run: Run): void {
  const { story } = run.doc;
  if (story.steps.length === 1 && story.steps[0].text === story.headline && !story.should) return; // it would be there twice
  // Those that lead to the wrong act, and the next ones; not one alone is left out.
  const act = Math.max(0, story.steps.findLastIndex((s) => s.at <= story.at)), last = Math.max(act + 3, 5) + 1 >= story.steps.length ? story.steps.length : Math.max(act + 3, 5);
  const first = last - most > 2 ? last - most : 0, shown = (i: number) => i >= first && i < last, count = story.steps.filter((_, i) => shown(i)).length;
  byId('steps').style.setProperty('--columns', String(count > 5 ? Math.ceil(count / 2) : count));
  const items = story.steps.map((s, i) => {
    const act = s.wrong;
    const text = s.text === story.headline && story.name ? capital(story.name) : s.text; // the headline has said it
    return el('li', { class: act ? 'act' : undefined, hidden: !shown(i) }, el('a', { href: jump(s.at) }, el('i', {}, String(i + 1)), el('time', {}, clock(s.at)),
      el('span', { class: act ? 'did' : undefined }, act ? el('b', {}, '✕ ') : null, unbroken(text)),
      act && story.should ? el('span', { class: 'should' }, el('b', {}, '✓ '), unbroken(story.should)) : null));
  });
  add(byId('steps'), items);
  const others = items.filter((li) => li.hidden);
  if (!others.length) return;
  const more = el('button', { type: 'button', class: 'link', click: () => {
    for (const li of others) li.hidden = false;
    more.remove();
  } }, `Show ${plural(others.length, 'more step')}`);
  byId('steps')[first ? 'before' : 'after'](more);
}

/** The lines of the service that belong to the failure. Two listings leave room for the timeline on the first screen. */
function code(run: Run): void {
  showCode(byId('code'), run.doc.code ?? [], 2);
}

/** The other rules that were broken, each at its instant. */
function also(run: Run): void {
  const { violations, story } = run.doc, first = new Map<string, Violation>();
  for (const v of violations) if (v.rule !== story.rule && !first.has(v.rule)) first.set(v.rule, v);
  if (!first.size) return;
  add(byId('also'), 'Also broken: ', [...first.values()].flatMap((v, i) => [i ? ', ' : '', el('a', { href: jump(v.at), title: v.reason }, `${v.rule}${v.name ? ' ' + v.name : ''} at ${clock(v.at)}`)]));
}
