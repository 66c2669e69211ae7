// The timeline in a frame of a report. The report chooses the theme and moves the cursor, and the timeline tells its height.

import { byId, el } from '../lib/dom.ts';

export interface Order { dark?: boolean; at?: number }

export const embedded = location.href === 'about:srcdoc';
/** The room for the lanes. It cannot follow the height of the frame, because that follows the lanes. */
export const embeddedHeight = 600;

export function embed(hold: (t: number) => void, showTheme: (dark: boolean) => void): void {
  const root = document.documentElement;
  root.classList.add('embedded');
  document.body.append(el('details', {}, el('summary', {}, 'The timeline as text'), byId('table')));
  addEventListener('message', ({ source, data }: MessageEvent<Order>) => {
    if (source !== parent) return;
    if (data.dark !== undefined) showTheme(data.dark);
    if (data.at !== undefined) hold(data.at);
  });
  document.addEventListener('click', (e) => {
    const link = (e.target as Element).closest('a');
    if (!link) return;
    e.preventDefault(); // the address of a link is that of the report, which would then load in the frame
    if (link.hash.startsWith('#t=')) hold(Number(link.hash.slice(3)) * 1e6);
  });
  new ResizeObserver(() => parent.postMessage(root.offsetHeight, '*')).observe(root);
}
