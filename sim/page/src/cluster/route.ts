// What the page shows is in the fragment of its address, so that links and the Back button work.

import { useEffect, useState } from 'preact/hooks';

/** The parameters of the state and of the records; see package monitor. "record" is the offset of the open record. */
export type Route = { [name in 'filter' | 'internal' | 'topics' | 'groups' | 'topic' | 'partition' | 'partitions' | 'group' | 'members' | 'from' | 'before' | 'record']?: string };
/** Parameters with new values. Those that are undefined are removed. */
export type Change = { [name in keyof Route]?: string | number };

export function query(values: { [name: string]: string | number | undefined }): string {
  return new URLSearchParams(Object.entries(values).filter(([, v]) => v !== undefined).map(([name, v]) => [name, String(v)])).toString();
}

const current = (): Route => Object.fromEntries(new URLSearchParams(location.hash.slice(1)));

/** The link to a route. */
export const to = (route: Change): string => '#' + query(route);

/** Changes parameters of the route. With replace, the Back button skips the old values. */
export function change(values: Change, replace = false): void {
  history[replace ? 'replaceState' : 'pushState'](null, '', to({ ...current(), ...values }));
  dispatchEvent(new HashChangeEvent('hashchange'));
}

export function useRoute(): Route {
  const [route, set] = useState(current);
  useEffect(() => {
    const read = () => set(current());
    addEventListener('hashchange', read);
    read();
    return () => removeEventListener('hashchange', read);
  }, []);
  return route;
}
