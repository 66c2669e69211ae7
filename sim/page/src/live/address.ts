// The address of the page names the session, so a reload or a shared link restores it.

import type { State } from './protocol.ts';
import { continues, type Session } from './session.ts';

/** Safari refuses more than 100 changes of the address in 30 s, so the time alone changes it only this often. */
const pause = 1000;

/** The link in the address, or '' for an anchor of the page. */
const linkInAddress = (hash = location.hash): string => hash.includes('=') ? hash.slice(1) : '';

const withoutTime = (link: string): string => link.replace(/&at=[^&]*/, '');

/** Returns a function to call after each change of the session. */
export function followAddress(session: Session): () => void {
  let opened = false, timer = 0;
  addEventListener('hashchange', (e) => {
    const link = linkInAddress(new URL(e.newURL).hash); // write may have replaced the address before this event
    if (link) session.send({ link });
  });
  const open = (s: State) => {
    opened = true;
    // The session of simrun play outlives a reload, and needs no replay then.
    const isReload = (performance.getEntriesByType('navigation')[0] as PerformanceNavigationTiming | undefined)?.type === 'reload';
    const link = linkInAddress(), goesOn = isReload && s.at > 0 && continues(s.link, link);
    if (link && !goesOn) session.send({ link });
  };
  const write = () => {
    const link = session.state!.link;
    if (!session.settled || link === linkInAddress() || (timer && withoutTime(link) === withoutTime(linkInAddress()))) return;
    history.replaceState(null, '', '#' + link);
    timer ||= window.setTimeout(() => {
      timer = 0;
      write();
    }, pause);
  };
  return () => {
    if (!session.state) return;
    if (!opened) open(session.state);
    write();
  };
}
