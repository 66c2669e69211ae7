// The faults that are active or scheduled, and fields for further ones.

import { number } from '../lib/text.ts';
import type { State } from './model.ts';
import { submit } from './parts.tsx';
import type { Act } from './server.ts';

const seconds = (ms: number): string => `${number(Math.ceil(ms / 1000))} s`;

export function Faults({ s, act }: { s: State; act: Act }) {
  const more = s.scheduled - s.faults.filter((f) => f.beginsMs).length;
  return <section id="faults">
    <h2>Faults {s.faults.length > 0 && <button type="button" class="link" onClick={() => act('DELETE', 'faults')}>End all</button>}</h2>
    {s.faults.length ? <ul>{s.faults.map((f, i) => <li key={i} class={f.beginsMs ? 'soft' : ''}>
      <span class={f.beginsMs ? 'user' : 'user bad'}>{f.text}</span>
      <span class="soft whole">{f.beginsMs ? 'in ' + seconds(f.beginsMs) : f.endsMs ? seconds(f.endsMs) + ' left' : 'until resumed'}</span>
    </li>)}{more > 0 && <li class="soft">and {number(more)} more</li>}</ul> : <p class="soft">No fault is active.</p>}
    <form class="line" onSubmit={submit(async (f, form) => await act('POST', 'faults', { schedule: f.schedule }) && form.reset())}>
      <input name="schedule" required aria-label="Any fault" placeholder="kill leader of orders-0 for 5s" autocomplete="off" />
      <button class="go">Inject</button>
    </form>
    <form class="line" onSubmit={submit((f) => act('POST', 'faults', { seed: f.seed.trim(), duration: f.duration }))}>
      <label>Schedule from seed <input name="seed" required defaultValue="1" autocomplete="off" /></label>
      <label>for <select name="duration">{['1m', '10m', '1h'].map((d) => <option key={d}>{d}</option>)}</select></label>
      <button class="go">Run</button>
    </form>
  </section>;
}
