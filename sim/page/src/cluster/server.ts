// Requests to the control API. The paths are relative, so that the page also works behind a proxy.

import { useEffect, useRef, useState } from 'preact/hooks';

/** A rule as /ctl/rules has it. */
export interface Rule {
  id: number;
  api: string;
  topic?: string;
  partitions?: number[];
  client?: string;
  group?: string;
  brokers?: number[];
  error?: string;
  delay?: string;
  throttle?: string;
  times?: number;
  probability?: number;
  applied: number;
  warning?: string;
}

/** Sends a request that changes something. The result is false after an error, which the page shows. */
export type Act = (method: 'POST' | 'DELETE', path: string, body?: object) => Promise<boolean>;

export async function call<T>(method: string, path: string, body?: object, signal?: AbortSignal): Promise<T> {
  const response = await fetch('ctl/' + path, { method, body: body && JSON.stringify(body), signal }).catch(() => {
    throw new Error('simrun serve does not respond');
  });
  const text = await response.text();
  if (response.ok) return JSON.parse(text);
  throw new Error(response.headers.get('Content-Type') === 'application/json' ? JSON.parse(text).error : text.trim() || response.statusText);
}

export interface Polled<T> {
  /** The last response. It stays after an error, and until there is one for a new path. */
  value?: T;
  /** The path of the value. */
  path?: string;
  error?: string;
}

const interval = 1000;

/**
 * Gets a path: at once, and when the path or refresh changes. While the page is visible it gets the path again each
 * second, if there was an error or the result of version has changed. Without version it always does.
 */
export function usePolled<T>(path: string, refresh = 0, version?: () => string): Polled<T> {
  const [polled, set] = useState<Polled<T>>({});
  const versionNow = useRef(version);
  versionNow.current = version;
  useEffect(() => {
    const ended = new AbortController();
    let timer = 0, shown: string | undefined, first = true;
    const poll = async () => {
      const now = versionNow.current?.();
      if (first || !document.hidden && (now === undefined || now !== shown)) {
        try {
          const value = await call<T>('GET', path, undefined, ended.signal);
          shown = now;
          if (!ended.signal.aborted) set({ value, path });
        } catch (e) {
          shown = undefined;
          if (!ended.signal.aborted) set((old) => ({ ...old, error: (e as Error).message }));
        }
      }
      first = false;
      if (!ended.signal.aborted) timer = setTimeout(poll, interval);
    };
    poll();
    return () => {
      ended.abort();
      clearTimeout(timer);
    };
  }, [path, refresh]);
  return polled;
}
