// Made-up runs in the model of src/timeline/model.ts, and the file that page.go would write for them.
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { gzipSync } from 'node:zlib';

/** @type {(page: string) => string} */
export const built = (page) => readFileSync(join(import.meta.dirname, `../dist/${page}.html`), 'utf8');

/** @type {(doc: object) => string} */
export const pack = (doc) => gzipSync(JSON.stringify(doc)).toString('base64');

/** Writes a page with its data, and returns its address. */
export function write(dir, name, doc, page = 'timeline') {
  const file = join(dir, name);
  writeFileSync(file, built(page).replace('/*DATA*/', pack(doc)));
  return pathToFileURL(file).href;
}

export const markup = '<img src=x onerror="window.markup=1">';

const second = 1e6;
const differences = (column) => column.map((v, i) => v - (i ? column[i - 1] : 0));

/**
 * A paused member is removed from its group, and its coordinator then accepts a commit from it. records is the number
 * of records a second, seconds the length of the run.
 */
export function removedMember({ records = 20, seconds = 14 } = {}) {
  const [n1, n2, n3, shop, w1, w2, pay] = [0, 1, 2, 3, 4, 5, 6], end = seconds * second, parts = ['orders-0', 'orders-1'];
  const sends = { t: [], took: [], client: [], partition: [], offset: [], outcome: [], fate: [], instance: [], counter: [] };
  const reads = { t: [], client: [], partition: [], offset: [], count: [], again: [] };
  const logs = parts.map(() => [0, 1, 2].map(() => ({ et: [], ev: [], ht: [], hv: [] }))), next = [0, 0];
  const gap = second / records;
  for (let i = 0; (i + 1) * gap < end - 2 * second; i++) {
    const t = Math.round(second + i * gap), p = i % 2, offset = next[p]++;
    const row = { t, took: 2600, client: shop, partition: p, offset, outcome: 1, fate: 0, instance: 1, counter: i + 1 };
    for (const [k, v] of Object.entries(row)) sends[k].push(v);
    logs[p].forEach((l, r) => {
      l.et.push(t + 600 + r * 500);
      l.ev.push(offset + 1);
      l.ht.push(t + 1900 + r * 700);
      l.hv.push(offset + 1);
    });
    const reader = p === 0 && t > 7.952 * second ? (t > 10.56 * second ? w2 : -1) : p ? w2 : w1;
    if (reader < 0) continue;
    for (const [k, v] of Object.entries({ t: t + 3000, client: reader, partition: p, offset, count: 1 })) reads[k].push(v);
  }
  const commits = { t: [], client: [], partition: [], offset: [], outcome: [] };
  const commit = (at, client, partition, offset) => {
    for (const [k, v] of Object.entries({ t: at * second, client, partition, offset, outcome: 1 })) commits[k].push(v);
  };
  for (let at = 2; at < 7.9; at++) commit(at, w1, 0, (at - 1) * records / 2 - 1);
  commit(10.577, w1, 0, 17);
  const node = (name, kind, more = {}) => ({ name, kind, life: [[0, 1]], ...more });
  const request = (at, took, from, to, api, s, result, more = {}) => ({ t: at * second, took, from, to, api, partition: -1, group: 0, s, result, ...more });
  const violation = {
    rule: 'G5', name: 'commit from a removed member', at: 10.577 * second, reason: 'n3 accepted an offset commit of w1, which was not in the group any more', objects: ['orders-0@17'],
    promise: 'Only current members of a group commit offsets.', node: n3, client: w1, partition: 0, group: 0, offset: 17,
  };
  return {
    format: 1,
    run: {
      title: markup, seed: '0x000000000000002a', scenario: 'mixed', mode: 'budget', mutant: 'GRP-01', verdict: 'fail', sentence: '', hash: '0x1', events: sends.t.length * 5, end, ended: violation.at, healed: 0,
      acked: sends.t.length, replay: 'simrun replay run.plan', plan: `# ${markup}\nplan 1`,
    },
    story: {
      tone: 'broken', headline: 'n3 accepted offset 17 of orders-0 from w1, 31 ms after it had removed w1 from g1.', rule: 'G5', name: violation.name, promise: violation.promise,
      should: 'It should have refused it with UNKNOWN_MEMBER_ID.', at: violation.at,
      steps: [
        { at: 7.952 * second, text: 'w1 is paused. It reads orders-0.', node: w1, partition: -1, group: 0, lane: 'nodes' },
        { at: 10.546 * second, text: 'The session of w1 ends, and n3 removes it from g1.', node: w1, partition: -1, group: 0, lane: 'group' },
        { at: violation.at, text: 'w1 goes on and commits offset 17; n3 accepts it.', node: w1, partition: 0, group: 0, lane: 'group', wrong: true },
      ],
      partition: 0, group: 0, offset: 17, record: 34, from: 0, to: 0, until: 0, count: 0,
    },
    violations: [violation, { ...violation, rule: 'L8', name: 'commit goes back', at: 11.2 * second, reason: 'the committed offset of orders-0 went back', node: -1, client: -1 }],
    allowed: [],
    faults: [{ text: 'pause w1 for 2.6s', action: 'pause', nodes: [w1], from: 7.952 * second, to: 10.57 * second }],
    nodes: [
      node('n1', 'broker', { fence: [[0, 0]] }), node('n2', 'broker', { fence: [[0, 0]] }), node('n3', 'broker', { fence: [[0, 0]] }), node('shop', 'producer', { acks: 'all' }),
      node('w1', 'worker', { group: 'g1', life: [[0, 1], [7.952 * second, 2], [10.57 * second, 1]] }), node('w2', 'worker', { group: 'g1' }), node(markup, 'service', { service: 'pay' }),
    ],
    cuts: [], controller: [[0, n1, 1]],
    partitions: parts.map((name, p) => ({
      name, topic: 'orders', minISR: 2, replicas: [n1, n2, n3], meta: [{ t: 0.5 * second, l: p, e: 0, i: [n1, n2, n3] }], leads: [[0.5 * second, p, 0, 0, 0]], truncated: [], starts: [],
      logs: logs[p].map((l) => Object.fromEntries(Object.entries(l).map(([k, v]) => [k, differences(v)]))),
    })),
    sends: { ...sends, ...Object.fromEntries(['t', 'offset', 'instance', 'counter'].map((k) => [k, differences(sends[k])])) },
    reads: { ...reads, t: differences(reads.t), offset: differences(reads.offset) },
    commits: { ...commits, t: differences(commits.t), offset: differences(commits.offset) },
    groups: [{
      name: 'g1', unsettled: [{ t: 10.546 * second, n: w1, s: 'a member was removed' }], gone: [{ t: 10.546 * second, n: w1, s: 'expired' }],
      generations: [{ t: 1.1 * second, stable: 1.2 * second, n: 1, members: [w1, w2], ids: ['a', 'b'] }, { t: 10.555 * second, stable: 10.56 * second, n: 2, members: [w2], ids: ['b'] }],
      owned: [[1.2 * second, 10.6 * second, w1, 0], [1.2 * second, end, w2, 1], [10.562 * second, end, w2, 0]],
    }],
    txns: [], disks: [],
    effects: [{ t: 3 * second, n: pay, s: 'charged order 12', record: 34 }, { t: 10.58 * second, n: pay, s: 'charged order 12', record: 34, wrong: true }],
    requests: [
      request(10.541, 900, w2, n3, 'Heartbeat', 'g1, generation 1', 'NONE'), request(10.549, 700, w2, n3, 'Heartbeat', 'g1, generation 1', 'REBALANCE_IN_PROGRESS'),
      request(10.551, 4100, w2, n3, 'JoinGroup', 'g1, member b', 'generation 2'), request(10.556, 4000, w2, n3, 'SyncGroup', 'g1, generation 2', 'orders-0, orders-1'),
      request(10.576, 1400, w1, n3, 'OffsetCommit', 'g1, member a, generation 1, orders-0 at 17', 'NONE', { partition: 0, wrong: true }),
      request(10.58, 600, w1, n3, 'Heartbeat', 'g1, member a, generation 1', 'UNKNOWN_MEMBER_ID'),
    ],
    log: [{ t: 10.546 * second, n: n3, s: `member ${markup} of g1 has expired` }],
  };
}
