// A session without the simulator, for tests of the page: a few rules that give believable states. What Kafka really
// does is the business of internal/lessons/play.

import type { Command, Event, Group, Line, Mark, Moving, Node, Partition, Producer, Record, State, Story } from '../../src/live/protocol.ts';

export interface Scene { brokers: number; topics: { [name: string]: number }; producers: number; consumers: number; rate: number }

const stories: Story[] = [
  { name: 'keys', title: 'Four partitions, with and without a key', question: 'Where do records with the same key go?', captions: [{ at: 2e6, text: 'Producer shop sends records with the keys anna, ben, cleo and dan.' }, { at: 12e6, text: 'All records with one key are in one partition: the hash of the key selects it.' }],
    hints: ['Send records with your own name as the key.'] },
  { name: 'idle', title: 'Five consumers, four partitions', question: 'What does the fifth consumer do?', hints: ['Add a consumer, and then another one.'] },
  { name: 'markup', title: '<img src=x onerror=alert(1)>', question: 'Is <b>this</b> text?' },
];
const keys = ['anna', 'ben', 'cleo', 'dan', ''];
const tick = 5000;

export class Mock {
  private at = 0;
  private speed = 1;
  private seq = 0;
  private error = '';
  private end = 0;
  private ids = 0;
  private nodes: Node[] = [];
  private partitions: Partition[] = [];
  private producers: Producer[] = [];
  private groups: Group[] = [];
  private moving: Moving[] = [];
  private events: Event[] = [];
  private marks: Mark[] = [];
  private lines: Line[] = [];
  private acked: number[] = [];
  private story = stories[0];
  private greeted = false;

  constructor(private scene: Scene) { this.reset(); }

  private reset(): void {
    const { brokers, topics, producers, consumers, rate } = this.scene;
    Object.assign(this, { at: 0, end: 0, moving: [], events: [], marks: [], lines: [], acked: [] });
    this.nodes = Array.from({ length: brokers }, (_, i) => ({ name: `n${i + 1}`, state: 'up', since: 0, controller: i === 0, fenced: false, roles: i < 3 ? 'broker,controller' : 'broker' }));
    this.partitions = [];
    for (const [topic, n] of Object.entries(topics)) for (let i = 0; i < n; i++) this.addPartition(topic, i);
    const names = Object.keys(topics);
    this.producers = Array.from({ length: producers }, (_, i) => this.producer(i ? `shop-${i + 1}` : 'shop', names[i % names.length], rate));
    this.groups = [{ name: 'billing', protocol: 'classic', state: 'stable', generation: 1, members: [], positions: [] }];
    for (let i = 0; i < consumers; i++) this.join(this.groups[0], `billing-${i + 1}`);
    this.say('The cluster is ready.');
  }

  private addPartition(topic: string, index: number): void {
    const k = this.partitions.length, n = this.nodes.length, replicas = Array.from({ length: Math.min(3, n) }, (_, r) => `n${(k + r) % n + 1}`);
    this.partitions.push({ name: `${topic}-${index}`, topic, index, leader: replicas[0], epoch: 0, start: 0, hw: 0, end: 0, records: [],
      replicas: replicas.map((node, r) => ({ node, inSync: true, leads: r === 0, hw: 0, end: 0, online: true })) });
  }

  private producer(name: string, topic: string, rate: number): Producer {
    return { name, state: 'up', topic, rate, configs: ['acks=all'], sent: 0, acked: 0, waiting: 0, failed: 0, to: [] };
  }

  private join(g: Group, name: string): void {
    g.members.push({ name, state: 'up', generation: g.generation, partitions: [], received: 0 });
    this.share(g);
  }

  /** Shares the partitions of all topics, as the range assignor does. */
  private share(g: Group): void {
    g.generation++;
    const members = g.members.filter((m) => m.state !== 'closed'), each = Math.ceil(this.partitions.length / Math.max(1, members.length));
    g.positions = this.partitions.map((p, i) => {
      const before = g.positions.find((x) => x.partition === p.name);
      return { partition: p.name, owner: members[Math.floor(i / each)]?.name ?? '', offset: before?.offset ?? 0, committed: before?.committed ?? 0, lag: 0 };
    });
    for (const m of members) m.partitions = g.positions.filter((p) => p.owner === m.name).map((p) => p.partition);
    this.say(`Group ${g.name} has generation ${g.generation}: ${members.map((m) => m.name).join(', ')}.`);
  }

  private say(text: string, tone?: Event['tone']): void { this.events.push({ id: ++this.ids, at: this.at, text, tone }); }

  command(c: Command): void {
    this.seq = c.seq ?? this.seq;
    this.error = '';
    if (typeof c.speed === 'number') this.speed = c.speed;
    if (c.step) {
      this.speed = 0;
      this.run(20000);
    }
    if (typeof c.goto === 'number') this.travel(c.goto);
    if (c.reset) this.reset();
    if (c.story) {
      this.story = stories.find((x) => x.name === c.story) ?? this.story;
      this.reset();
    }
    if (c.do) this.do(c.do);
  }

  /** Only shows that time went back: the mock has no run that it could repeat. */
  private travel(to: number): void {
    this.at = to;
    this.speed = 0;
  }

  private do(text: string): void {
    const [verb, name, ...rest] = text.split(' '), set = Object.fromEntries([...text.matchAll(/(\S+?)=("(?:[^"\\]|\\.)*"|\S+)/g)].map((m) => [m[1], m[2][0] === '"' ? JSON.parse(m[2]) : m[2]]));
    const node = this.nodes.find((n) => n.name === (name === 'leader' ? this.partitions.find((p) => p.name === rest[1])?.leader : name));
    const state = { kill: 'down', power: 'down', pause: 'paused', start: 'up', resume: 'up' }[verb] as Node['state'] | undefined;
    const client = [...this.producers, ...this.groups.flatMap((g) => g.members)].find((x) => x.name === name);
    if (node && state) Object.assign(node, { state, since: this.at, fencing: state === 'up' ? undefined : this.at + 9e6 });
    else if (node && verb === 'cut') node.cutFrom = this.nodes.filter((n) => n !== node).map((n) => n.name);
    else if (verb === 'heal') for (const n of this.nodes) Object.assign(n, { state: 'up', cutFrom: undefined, fencing: undefined });
    else if (verb === 'producer') this.producers.push(this.producer(name, set.topic, Number(set.rate)));
    else if (verb === 'consumer') {
      let g = this.groups.find((x) => x.name === set['group.id']);
      if (!g) this.groups.push(g = { name: set['group.id'], protocol: 'classic', state: 'stable', generation: 0, members: [], positions: [] });
      this.join(g, name);
    } else if (verb === 'extend') this.addPartition(name, this.partitions.filter((p) => p.topic === name).length);
    else if (verb === 'send') this.send(this.producers.find((p) => p.name === name)!, rest[0], set.key ?? '', set.value ?? '');
    else if (verb === 'set' && client) Object.assign(client, { rate: Number(set.rate) });
    else if (client && (state || verb === 'close')) {
      client.state = state ?? 'closed';
      for (const g of this.groups) if (g.members.some((m) => m === client) && verb === 'close') this.share(g);
    } else {
      this.error = `unknown action ${JSON.stringify(verb)}; known are kill, pause, cut, power, start, resume, heal, send`;
      return;
    }
    this.end = this.at;
    this.say(text, 'action');
    this.marks.push({ at: this.at, text, kind: node || verb === 'heal' ? 'fault' : 'action' });
    this.lines.push({ at: this.at, text: `do ${this.at / 1e6}s ${text}`, past: true });
  }

  private send(p: Producer, topic: string, key: string, value: string): void {
    const list = this.partitions.filter((x) => x.topic === topic), hash = [...key].reduce((h, c) => h * 31 + c.charCodeAt(0), 7);
    const to = list[(key ? hash : p.sent) % list.length];
    let t = p.to.find((x) => x.partition === to.name);
    if (!t) p.to.push(t = { partition: to.name, rate: 0, sent: 0, acked: 0, waiting: 0, failed: 0 });
    p.sent++;
    t.sent++;
    t.rate = p.rate / list.length;
    if (!this.reaches(to.leader)) {
      t.waiting++;
      p.waiting++;
      t.since ??= this.at;
      this.moving.push({ id: ++this.ids, what: 'produce', from: p.name, to: to.leader, partition: to.name, sent: this.at, arrives: 0 });
      return;
    }
    this.append(to, { offset: to.end, key: key || undefined, value, producer: p.name, sent: this.at });
    this.move('produce', p.name, to.leader, to, 0, key ? `${key}=${value}` : value);
    for (const r of to.replicas) if (r.node !== to.leader && this.reaches(r.node)) this.move('replicate', to.leader, r.node, to, 900);
    this.move('ack', to.leader, p.name, to, 1800);
    p.acked++;
    t.acked++;
    const bar = Math.floor(this.at / 250000);
    this.acked[bar] = (this.acked[bar] ?? 0) + 1;
  }

  private append(p: Partition, r: Record): void {
    p.records = [...p.records.slice(-39), r];
    p.end = r.offset + 1;
    p.replicas.find((x) => x.node === p.leader)!.end = p.end;
  }

  private move(what: Moving['what'], from: string, to: string, p: Partition, after: number, text?: string): void {
    this.moving.push({ id: ++this.ids, what, from, to, partition: p.name, records: 1, text, sent: this.at + after, arrives: this.at + after + 900 });
  }

  private reaches(node: string): boolean {
    const n = this.nodes.find((x) => x.name === node);
    return n?.state === 'up' && !n.cutFrom;
  }

  /** Lets virtual time pass, in µs. */
  run(time: number): void {
    for (const stop = this.at + time; this.at < stop; this.at += tick) {
      this.moving = this.moving.filter((m) => m.arrives ? m.arrives > this.at - 3e4 : !this.reaches(m.to) && this.partitions.some((p) => p.leader === m.to));
      for (const p of this.producers) {
        const due = Math.floor((this.at + tick) * p.rate / 1e6) - Math.floor(this.at * p.rate / 1e6);
        if (p.state === 'up') for (let i = 0; i < due; i++) this.send(p, p.topic!, keys[p.sent * 7 % keys.length], `order ${p.sent + 1}`);
      }
      this.fence();
      for (const p of this.partitions) this.copy(p);
      for (const g of this.groups) this.read(g);
    }
    this.end = Math.max(this.end, this.at);
  }

  private fence(): void {
    for (const n of this.nodes) {
      const gone = !this.reaches(n.name) && this.at - n.since > 9e6 && n.state !== 'up';
      if (gone !== n.fenced) this.say(`${n.name} is ${gone ? 'fenced' : 'back'}.`, gone ? 'bad' : 'good');
      n.fenced = gone;
    }
    if (!this.reaches(this.nodes.find((n) => n.controller)?.name ?? '')) {
      const next = this.nodes.find((n) => this.reaches(n.name) && n.roles.includes('controller'));
      for (const n of this.nodes) n.controller = n === next;
    }
  }

  private copy(p: Partition): void {
    if (this.nodes.find((n) => n.name === p.leader)?.fenced) {
      const next = p.replicas.find((r) => r.inSync && this.reaches(r.node));
      if (next) Object.assign(p, { leader: next.node, epoch: p.epoch + 1, end: next.end });
    }
    for (const r of p.replicas) {
      r.leads = r.node === p.leader;
      if (this.reaches(r.node) && this.reaches(p.leader)) r.end = p.end;
      r.inSync = !this.nodes.find((n) => n.name === r.node)!.fenced && (r.inSync || r.end === p.end);
    }
    p.hw = Math.max(p.hw, Math.min(...p.replicas.filter((r) => r.inSync).map((r) => r.end)));
    for (const r of p.replicas) r.hw = Math.min(p.hw, r.end);
    for (const c of this.producers) for (const t of c.to) {
      if (t.partition !== p.name || !t.waiting || !this.reaches(p.leader)) continue;
      c.waiting -= t.waiting;
      Object.assign(t, { waiting: 0, since: undefined });
    }
  }

  private read(g: Group): void {
    for (const x of g.positions) {
      const p = this.partitions.find((y) => y.name === x.partition)!, m = g.members.find((y) => y.name === x.owner);
      if (m?.state === 'up' && x.offset < p.hw && this.reaches(p.leader)) {
        m.received += p.hw - x.offset;
        x.offset = p.hw;
        this.move('deliver', p.leader, m.name, p, 0);
      }
      if (this.at % 1e6 < tick) x.committed = x.offset;
      x.lag = p.hw - x.offset;
    }
  }

  state(): State {
    const wrong = this.nodes.filter((n) => !this.reaches(n.name)), first = wrong[0], stuck = this.partitions.filter((p) => !this.reaches(p.leader)).length;
    const list = stories;
    const s: State = {
      seq: this.seq, error: this.error || undefined, at: this.at, end: this.end, speed: this.speed, pace: this.speed, seed: '0x000000000000002a', story: this.story,
      verdict: first ? { tone: 'waiting', rule: 'All guarantees have been kept so far.', headline: stuck
        ? `${first.name} is ${first.cutFrom ? 'cut off' : first.state}. ${stuck} partitions cannot acknowledge until the controller fences it, in ${Math.max(0, ((first.fencing ?? this.at) - this.at) / 1e6).toFixed(1)} s.`
        : `${first.name} is ${first.state}. The other replicas do its work.` }
        : { tone: 'kept', rule: 'All guarantees have been kept so far.', headline: 'All brokers are up, and every record is acknowledged.' },
      nodes: this.nodes, partitions: this.partitions, producers: this.producers, groups: this.groups, moving: this.moving, events: this.events.slice(-60), marks: this.marks, lines: this.lines,
      topics: Object.keys(this.scene.topics).map((name) => ({ name, partitions: this.partitions.filter((p) => p.topic === name).length, replicas: 3 })),
      rate: { width: 250000, acked: Array.from({ length: Math.floor(this.end / 250000) + 1 }, (_, i) => this.acked[i] ?? 0), read: [] },
    };
    if (!this.greeted) s.stories = list;
    this.greeted = true;
    return structuredClone(s);
  }

  /** Another page has opened the session. */
  greet(): void { this.greeted = false; }
}
