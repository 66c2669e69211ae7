// What each service reads and writes, and a grid of the single faults at its steps.

import type { Labelled, Row } from './model.ts';
import { Sign } from './parts.tsx';
import { address } from './route.ts';
import type { Trial } from './trial.ts';

export function Services({ trial }: { trial: Trial }) {
  const boxes = (list?: Labelled[]) => list && <div>{list.map((x) => <p><small>{x.label}</small><b>{x.text}</b></p>)}</div>;
  return <>{trial.doc.services?.map((s) => <section class="service" aria-label={s.name}>
    <div class="map">{boxes(s.in)}{boxes([{ label: s.machines?.join(', ') ?? '', text: s.name }])}{boxes(s.out)}</div>
    <Grid rows={(trial.doc.rows ?? []).filter((r) => r.service === s.name && r.step)} />
  </section>)}</>;
}

function Grid({ rows }: { rows: Row[] }) {
  const faults = [...new Set(rows.map((r) => r.fault))], steps = [...new Set(rows.map((r) => r.step))];
  const cell = (r?: Row) => r && <a href={address({ state: r.state, row: r.name })}><Sign state={r.state} /></a>;
  return rows.length ? <div class="grid"><table>
    <caption>Single faults by injection point. An empty circle means that the scenario did not run.</caption>
    <thead><tr><td />{faults.map((f) => <th scope="col">{f}</th>)}</tr></thead>
    <tbody>{steps.map((step) => <tr><th scope="row">{step}</th>{faults.map((f) => <td>{cell(rows.find((r) => r.step === step && r.fault === f))}</td>)}</tr>)}</tbody>
  </table></div> : null;
}
