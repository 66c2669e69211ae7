// The connection to a session: with a server or with a worker that runs the engine as WebAssembly. Both speak the
// same JSON.

import { parse } from '../lib/load.ts';
import type { Command, File, State } from './protocol.ts';

const gone = 'There is no connection to simrun play. If it has ended, start it again, and open the address that it prints.';

export interface Listener {
  state(s: State): void;
  /** The session cannot be reached: why, or '' when it can be reached again. */
  trouble(why: string): void;
}

export interface Transport {
  open(to: Listener): void;
  send(c: Command): void;
  /** The address of a file of the session: its plan, or the timeline page. */
  file(name: 'plan' | 'timeline'): Promise<string>;
}

/** A session of "simrun play": states as server-sent events, commands with POST. */
export function server(): Transport {
  let to: Listener, latest = Promise.resolve();
  return {
    open(listener) {
      to = listener;
      const events = new EventSource('api/events');
      events.onopen = () => to.trouble('');
      events.onmessage = (e) => to.state(parse(e.data));
      // The browser connects again by itself, unless the server refused.
      events.onerror = () => to.trouble(gone);
    },
    send(c) {
      // Parallel requests could overtake each other.
      latest = latest.then(() => fetch('api/command', { method: 'POST', headers: { 'Content-Type': 'application/json' }, body: JSON.stringify(c) }))
        .then(async (r) => { if (!r.ok) to.trouble(`simrun play refused a command: ${(await r.text()).slice(0, 300) || r.status}`); })
        .catch(() => to.trouble(gone));
    },
    file: (name) => Promise.resolve('api/' + name),
  };
}

/** A session in a worker of this page. */
export function worker(script: string): Transport {
  let w: Worker;
  const asked = new Map<string, (address: string) => void>();
  return {
    open(to) {
      w = new Worker(script);
      w.onmessage = (e) => {
        const m: State | File = JSON.parse(e.data);
        if (!('file' in m)) return to.state(parse(e.data)); // a file stays as it is
        asked.get(m.file)?.(URL.createObjectURL(new Blob([m.text], { type: m.file === 'plan' ? 'text/plain' : 'text/html' })));
      };
      w.onerror = (e) => to.trouble(`The simulator did not start in this browser: ${e.message || 'its files could not be loaded'}.`);
    },
    send(c) { w.postMessage(JSON.stringify(c)); },
    file(name) {
      return new Promise((done) => {
        asked.set(name, done);
        this.send({ file: name });
      });
    },
  };
}
