// The brokers, with buttons for their faults.

import { useState } from 'preact/hooks';
import { capital, number } from '../lib/text.ts';
import type { Broker, State } from './model.ts';
import { colour, Title } from './parts.tsx';
import type { Act } from './server.ts';
import { faultsOf, node, troubles } from './words.ts';

export function Brokers({ s, act }: { s: State; act: Act }) {
  const [lasts, setLasts] = useState(''), [by, setBy] = useState('200ms');
  const inject = (action: string, id: number) => act('POST', 'faults', {
    schedule: `${action} ${node(id)}${action === 'slow' ? ' by ' + by : ''}${lasts && action !== 'resume' && action !== 'restart' ? ' for ' + lasts : ''}`,
  });
  return <section>
    <Title name="Brokers">
      <label>Faults last <select value={lasts} onChange={(e) => setLasts(e.currentTarget.value)}>
        <option value="">until resumed</option>{['3s', '15s', '1m'].map((d) => <option key={d}>{d}</option>)}
      </select></label>
      <label>Slow by <select value={by} onChange={(e) => setBy(e.currentTarget.value)}>{['20ms', '200ms', '1s', '5s'].map((d) => <option key={d}>{d}</option>)}</select></label>
    </Title>
    <div id="brokers">{s.brokers.map((b) => <Card key={b.id} b={b} s={s} inject={inject} />)}</div>
  </section>;
}

const actions = ['kill', 'stop', 'restart', 'pause', 'cut', 'slow'];

function Card({ b, s, inject }: { b: Broker; s: State; inject: (action: string, id: number) => Promise<boolean> }) {
  const wrong = troubles(b, s), halted = b.state === 'down' || b.state === 'paused';
  const faults = faultsOf(b, s), repair = b.state === 'down' ? 'Start' : faults.length > 0 && 'Resume';
  const possible = (action: string) => b.state !== 'down' && !faults.includes(action) && (action !== 'cut' || s.brokers.length > 1);
  const listeners = b.listeners.length ? b.listeners : [{ name: '', protocol: 'PLAINTEXT', address: b.address }];
  return <div class={'broker' + (halted ? ' halted' : '')} data-broker={b.id} style={{ borderColor: colour(b.id) }}>
    <p>{b.local && repair && <button type="button" class="go" aria-label={`${repair} ${node(b.id)}`} onClick={() => inject('resume', b.id)}>{repair}</button>}
      <b>{node(b.id)}</b> <span class={halted ? 'bad state' : wrong.length ? 'warn state' : 'soft'}>{wrong.join(', ') || 'up'}</span>
      <span class="soft">{b.controller && ', active controller'}{b.rack && <>, rack <span class="user">{b.rack}</span></>}</span></p>
    {listeners.map((l) => <p key={l.name} class="text">{l.address} <small class="soft">
      {(listeners.length > 1 || l.protocol !== 'PLAINTEXT') && (l.name === l.protocol ? l.name : `${l.name}, ${l.protocol}`)}</small></p>)}
    <p class="soft">leads {number(b.leads)} of its {number(b.replicas)} partitions</p>
    {b.local
      ? <div class="quick">{actions.map((action) => <button type="button" key={action} disabled={!possible(action)} aria-label={`${capital(action)} ${node(b.id)}`}
        onClick={() => inject(action, b.id)}>{capital(action)}</button>)}</div>
      : <p class="soft">runs in another process</p>}
  </div>;
}
