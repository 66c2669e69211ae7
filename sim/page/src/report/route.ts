// What the page shows is in its address, so that links and the button Back work.

import { useLayoutEffect, useState } from 'preact/hooks';

export type Route = Partial<Record<'tab' | 'state' | 'family' | 'q' | 'row' | 'story', string>>;

const read = (): Route => Object.fromEntries(new URLSearchParams(location.hash.slice(1)));

/** An address is never only "#", because a browser then scrolls to the top. */
export const address = (route: Route): string => '#?' + new URLSearchParams(Object.entries(route).filter(([, value]) => value));

/** Returns the route, and a function that changes it without a new entry in the history. */
export function useRoute(): [Route, (route: Route) => void] {
  const [route, set] = useState(read);
  useLayoutEffect(() => addEventListener('hashchange', () => set(read())), []);
  return [route, (next) => {
    set(next);
    history.replaceState(null, '', address(next));
  }];
}
