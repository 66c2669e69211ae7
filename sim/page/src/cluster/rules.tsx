// The rules for errors and delays, and the form for a new one.

import { useState } from 'preact/hooks';
import type { Names, State } from './model.ts';
import { submit } from './parts.tsx';
import { usePolled, type Act, type Rule } from './server.ts';
import { node, ruleWords } from './words.ts';

export function Rules({ s, rules, act }: { s: State; rules: Rule[]; act: Act }) {
  return <>
    <section id="rules">
      <h2>Rules {rules.length > 1 && <button type="button" class="link" onClick={() => act('DELETE', 'rules')}>Remove all</button>}</h2>
      {rules.length ? <ul>{rules.map((r) => {
        const { effect, scope, count } = ruleWords(r);
        return <li key={r.id} class={r.times && r.applied >= r.times ? 'soft' : ''}>
          <div><b>{r.api}</b> {effect}<p class="soft user">{scope && scope + ' · '}{count}</p>{r.warning && <p class="warn user">{r.warning}</p>}</div>
          <button type="button" class="link" aria-label={`Remove rule ${r.id}`} onClick={() => act('DELETE', 'rules/' + r.id)}>Remove</button>
        </li>;
      })}</ul> : <p class="soft">No request gets an error or a delay.</p>}
    </section>
    <NewRule s={s} act={act} />
  </>;
}

/** Errors after which clients retry. The form starts with one of them. */
const usual = ['NOT_LEADER_OR_FOLLOWER', 'NOT_COORDINATOR', 'NOT_CONTROLLER'];

function NewRule({ s, act }: { s: State; act: Act }) {
  const names = usePolled<Names>('view/apis', 0, () => '').value, [api, setAPI] = useState('Produce'), [effect, setEffect] = useState('error');
  const [chosen, setError] = useState('');
  if (!names) return null;
  const errors = names.apis.find((a) => a.name === api)?.errors ?? names.errors;
  const error = [chosen, ...usual].find((e) => errors.includes(e)) ?? errors[0];
  const add = submit((f) => act('POST', 'rules', {
    api, [effect]: f[effect], topic: f.topic, group: f.group, client: f.client, partitions: f.partition ? [Number(f.partition)] : undefined,
    brokers: f.broker ? [Number(f.broker)] : undefined, times: Number(f.times), probability: f.probability ? Number(f.probability) : undefined,
  }));
  return <section>
    <h2>Add a rule</h2>
    <form id="rule" onSubmit={add} autocomplete="off">
      <label>Request <select name="api" value={api} onChange={(e) => setAPI(e.currentTarget.value)}>{names.apis.map((a) => <option key={a.name}>{a.name}</option>)}</select></label>
      <label>Effect <select name="effect" value={effect} onChange={(e) => setEffect(e.currentTarget.value)}>
        <option value="error">fail</option><option>delay</option><option>throttle</option>
      </select></label>
      {effect === 'error'
        ? <label class="both">Error <select name="error" value={error} onChange={(e) => setError(e.currentTarget.value)}>{errors.map((e) => <option key={e}>{e}</option>)}</select></label>
        : <label class="both">Duration <input name={effect} required defaultValue="300ms" /></label>}
      <label>Topic <input name="topic" list="topic-names" placeholder="any" /></label>
      <label>Partition <input name="partition" type="number" min="0" placeholder="any" /></label>
      <label>Group <input name="group" list="group-names" placeholder="any" /></label>
      <label>Client id <input name="client" placeholder="any" /></label>
      <label>Times <input name="times" type="number" min="1" placeholder="no limit" /></label>
      <label>Probability <input name="probability" type="number" min="0" max="1" step="any" placeholder="1" /></label>
      <label>Broker <select name="broker"><option value="">any</option>{s.brokers.filter((b) => b.local).map((b) => <option key={b.id} value={b.id}>{node(b.id)}</option>)}</select></label>
      <button class="go">Add rule</button>
      <datalist id="topic-names">{s.topics.map((t) => <option key={t.name} value={t.name} />)}</datalist>
      <datalist id="group-names">{s.groups.map((g) => <option key={g.id} value={g.id} />)}</datalist>
    </form>
  </section>;
}
