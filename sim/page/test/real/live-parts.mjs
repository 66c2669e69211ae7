// Parts of the live page that need no browser, with the states of simrun play at the address LIVE.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { build } from 'esbuild';
import { large } from './plans.mjs';

const parts = ['actions', 'layout', 'past', 'route'].map((name) => `export * from "../../src/live/${name}.ts";`).join('');
const code = await build({ stdin: { contents: parts, resolveDir: import.meta.dirname }, bundle: true, write: false, format: 'esm', charset: 'utf8' });
const { Past, addConsumer, along, layout, offsetX, quoted, recordAt, route } = await import('data:text/javascript,' + encodeURIComponent(code.outputFiles[0].text));

/** The state of a session after it has played from 3 s to 3.3 s, so that records are on their way. */
async function state(link) {
  await fetch(process.env.LIVE + 'api/command', { method: 'POST', headers: { 'Content-Type': 'application/json' }, body: JSON.stringify({ link: link + '&at=3s' }) });
  let rest = '';
  for await (const text of (await fetch(process.env.LIVE + 'api/events')).body.pipeThrough(new TextDecoderStream())) {
    const messages = (rest + text).split('\n\n');
    rest = messages.pop();
    for (const s of messages.map((m) => JSON.parse(m.slice('data: '.length)))) {
      assert.equal(s.error, undefined);
      if (s.at > 3.3e6) return s;
    }
  }
}

test('the map fits every width, and every record can be pointed at', async () => {
  const states = { small: await state('story=cluster'), fast: await state('story=cluster&do=1s+set+shop+rate=200'), large: await state(large) };
  for (const [name, s] of Object.entries(states)) for (const width of [366, 700, 900, 1600]) for (const keys of [true, false]) {
    const l = layout(s, { width, height: 500, keys });
    for (const [i, c] of l.columns.entries()) {
      const next = l.columns[i + 1];
      assert.ok(c.x >= l.left && c.room > 0 && c.x + c.w <= (next?.x ?? width + .01), `${name}, ${width}: column ${i} from ${c.x} to ${c.x + c.w}`);
      const p = c.partition, row = l.rows.find((r) => r.node.name === p.leader);
      if (!p.end) continue;
      const last = recordAt(l, offsetX(c, p.end - 1) + c.cell / 2, row.log + 2);
      assert.deepEqual([last?.column.partition.name, last?.offset], [p.name, p.end - 1], `${name}, ${width}`);
    }
    for (const [m, way] of s.moving.map((m) => [m, route(l, m)])) {
      if (['heartbeat', 'commit'].includes(m.what)) continue; // those of consumers have no line
      assert.deepEqual([along(way, 0), along(way, 1)].flat().map(Math.round), [way[0], way[way.length - 1]].flat().map(Math.round));
      assert.ok(way.every(([x, y]) => x >= 0 && x <= width && y >= 0 && y <= l.height), `${name}, ${width}: ${m.what}`);
    }
  }
});

test('values are one word of an action, whatever is in them', () => {
  for (const [value, want] of [['anna', 'anna'], ['', '""'], ['two words', '"two words"'], ['a"b\\c', '"a\\"b\\\\c"'], ['x=1', '"x=1"'], ['line\nnext', '"line\\nnext"'], ['größe', '"größe"']]) assert.equal(quoted(value), want);
});

test('a new consumer has the configs of its group, and a name of its own', async () => {
  const s = await state('story=cluster');
  s.groups[0].members[1].configs = ['group.protocol=consumer', 'client.id=x'];
  assert.deepEqual(addConsumer(s, s.groups[0]), { name: 'billing-3', line: 'consumer billing-3 group.id=billing topics=orders,payments group.protocol=consumer' });
});

test('the past has what was seen, until an action begins another future', () => {
  const past = new Past(), at = (t, end = t) => ({ at: t, end, seed: '1', story: { name: '' }, moving: [1] });
  for (let t = 0; t < 100e6; t += 1e5) past.add(at(t));
  for (const t of [0, 5e6, 33.3e6, 99e6]) assert.ok(Math.abs(past.at(t).at - t) <= 1e6, `${past.at(t).at} for ${t}`);
  past.add(at(50e6, 50e6));
  assert.ok(past.at(99e6).at <= 50e6);
  past.add({ ...at(1e6), seed: '2' });
  assert.equal(past.at(99e6).seed, '2');
});
