// Stories: the menu, and the question of the one that runs.

import { useEffect, useRef } from 'preact/hooks';
import type { Page } from './page.ts';
import type { State } from './protocol.ts';

/** The menu of stories, as a dialog that the browser keeps the keyboard in. */
export function Menu({ page, s }: { page: Page; s: State }) {
  const box = useRef<HTMLDialogElement>(null);
  useEffect(() => {
    if (page.menu && !box.current!.open) box.current!.showModal();
    if (!page.menu && box.current!.open) box.current!.close();
  });
  const start = (name: string) => {
    page.begin({ story: name });
    page.openMenu(false);
  };
  return <dialog id="menu" ref={box} aria-label="Stories" onClose={() => page.openMenu(false)} onClick={(e) => { if (e.target === box.current) page.openMenu(false); }}>
    <div class="inner">
      <h2>Stories <button type="button" class="link close" onClick={() => page.openMenu(false)}>Close</button></h2>
      <p class="soft">Each starts a new cluster and asks a question. Guess first, then look.</p>
      <ul>{page.session.stories.map((x) => <li key={x.name}>
        <button type="button" aria-current={x.name === s.story.name} data-story={x.name} onClick={() => start(x.name)}><b>{x.title}</b><span>{x.question}</span></button>
      </li>)}</ul>
    </div>
  </dialog>;
}

/** The question, the latest captions, and at the end the answer and what to try next. */
export function Question({ page, s }: { page: Page; s: State }) {
  const { question, captions = [], hints = [] } = s.story;
  if (!question) {
    return hints.length ? <section id="question" class="hints" aria-label="What to try">{hints.map((h) => <div key={h}><i>→</i><p>{h}</p></div>)}</section> : null;
  }
  const seen = captions.filter((c) => c.at <= page.session.instant), answered = seen.length === captions.length;
  const answer = answered && seen.length > 0 ? seen.length - 1 : -1;
  return <section id="question" aria-label="Story">
    <div><i>?</i><p><b>{question}</b></p></div>
    {seen.map((c, i) => i >= seen.length - 2 && <div key={i} class={i === answer ? 'answer' : i < seen.length - 1 ? 'old' : ''}><i>{i === answer ? '!' : i + 1}</i><p>{c.text}</p></div>)}
    {answered && hints.length > 0 && <div><i>→</i><p>{hints.join(' ')}</p></div>}
  </section>;
}
