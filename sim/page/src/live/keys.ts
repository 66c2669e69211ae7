// Keys that work everywhere on the page, except where the reader types text, and double clicks.

import { nodeDeeds } from './actions.ts';
import type { Page } from './page.ts';

/** The words of the buttons that a key stands for: what breaks a node, and what repairs it. */
const deeds: { [key: string]: string[] } = { k: ['Kill', 'Start'], p: ['Resume', 'Pause'], x: ['Reconnect', 'Cut off'], u: ['Unplug', 'Start'] };

export function listen(page: Page): void {
  // The second half of a double click would repeat an action, or hit the button that has taken its place: Start after Kill.
  addEventListener('click', (e) => {
    if (e.detail > 1 && (e.target as Element).closest('#map button, .quick button')) e.stopPropagation();
  }, true);
  addEventListener('keydown', (e) => {
    const on = e.target as HTMLElement;
    if (e.ctrlKey || e.metaKey || e.altKey || page.menu || /^(INPUT|SELECT|TEXTAREA)$/.test(on.tagName)) return;
    // A focused button has its own use for the space bar.
    if (e.key === ' ' && /^(BUTTON|A|SUMMARY)$/.test(on.tagName)) return;
    if (press(page, e.key.toLowerCase())) e.preventDefault();
  });
}

function press(page: Page, key: string): boolean {
  const s = page.session.state;
  if (!s) return false;
  if (key === ' ') page.pause();
  else if (key === '.') page.session.send({ step: true });
  else if (key === 'z') page.session.send({ undo: true });
  else if (key === 's') page.openMenu(true);
  else if (key === 'escape') page.choose();
  else if (key === 'r') document.querySelector<HTMLButtonElement>('#send .go')?.click();
  else if (/^[0-9]$/.test(key)) {
    const n = s.nodes[(Number(key) + 9) % 10];
    if (n) page.choose({ kind: 'node', name: n.name });
  } else {
    const n = page.chosen?.kind === 'node' ? s.nodes.find((x) => x.name === page.chosen!.name) : undefined;
    const deed = n && deeds[key] && nodeDeeds(n, s).find((d) => deeds[key].includes(d.word));
    if (!deed) return false;
    page.do(deed.line);
  }
  return true;
}
