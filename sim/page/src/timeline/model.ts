// Written from sim/report/timeline/model.go by a test: see CONTRIBUTING.md.

/** Doc is the data of the timeline page. sim/page/src/timeline/model.ts has the same model.
 *
 * Times are microseconds of virtual time. Nodes, partitions and groups are indexes into Nodes, Partitions and
 * Groups, -1 for none. A column of many values, marked "differences", has the difference between each value and
 * the one before it; the first value is a difference from 0. */
export interface Doc {
  format: number; // 1
  run: RunInfo;
  story: Story;
  violations: Violation[]; // the one that the story is about first, then by time
  allowed: string[]; // losses that the configuration allows, one sentence each
  faults: Fault[];
  nodes: Node[];
  cuts: [number, number, number, number][]; // from, until, node, node: no packet passes from the first to the second; node -1: all
  controller: [number, number, number][]; // since, node (-1 none), quorum epoch
  partitions: Partition[];
  sends: Sends;
  reads: Reads;
  commits: Commits;
  keys?: string[]; // of records, see Sends.Key
  values?: string[]; // of records, only their beginning, see Sends.Value
  groups: Group[];
  txns: Txn[];
  disks: DiskEvent[];
  effects: Effect[];
  requests: Request[]; // the last ones before the violation that concern its subject, and the first ones after it
  log: Line[];
  output?: Line[]; // of the programs on machines
  charts?: Chart[];
  code?: Code[];
}

/** Code is a fact about the code of a service that belongs to the failure. */
export interface Code {
  text: string;
  excerpts: Excerpt[];
}

/** Excerpt is a line of source, with the lines around it. */
export interface Excerpt {
  title: string;
  file?: string; // the page merges the excerpts of a file where they overlap
  line: number;
  first: number; // the number of Lines[0]
  lines?: string[]; // none if the source was not found
}

/** Chart is a value over the time of the run. */
export interface Chart {
  title: string; // of the charts that show the same value
  name: string; // whose value it is
  unit: string; // record, or time
  step: number; // value i is that at the time i * Step
  values: number[];
}

/** RunInfo identifies the run, and says how to repeat it. */
export interface RunInfo {
  title: string;
  seed: string;
  scenario: string;
  mode: string;
  mutant?: string;
  verdict: string;
  sentence: string;
  hash: string;
  events: number;
  end: number;
  ended: number; // the test or the session ended here, and the rest is how the run would have gone on; or 0
  healed: number; // when the run ended all faults, or 0
  acked: number; // number of acknowledged records
  replay: string; // command that repeats the run
  plan: string;
  /** Outside means that only clients have observed a real cluster: logs and faults are unknown, and a broker is fenced
   * while the metadata lacks it. */
  outside?: boolean;
}

/** Story says what went wrong, and which events led to it. */
export interface Story {
  tone: string; // broken, allowed (a loss that the configuration allows), kept, open (no verdict)
  headline: string;
  rule: string;
  name: string; // of the rule: what a violation is, in a few words
  promise: string; // what Kafka guarantees, one short sentence
  cause?: string;
  should?: string;
  api?: string; // of the request that is a service's wrong act
  at: number; // instant of the wrong act, or of the loss
  steps: Step[];
  partition: number; // the one that the story is about
  group: number;
  offset: number; // -1 none
  record: number; // a record that shows the failure, an index into the columns of Sends, -1 none
  from: number; // [From, To) are the lost offsets of Partition, if the story tells a loss
  to: number;
  holder: number; // the leader that had them
  until: number; // when they were lost
  count: number; // number of lost acknowledged records in this range; 0 without one
}

/** Step is one event that led to the failure, with the lane that shows it. */
export interface Step {
  at: number;
  text: string;
  node: number;
  partition: number;
  group: number;
  lane: string; // nodes, partition, group
  wrong?: boolean; // the wrong act; one step of a story with the tone broken has it
}

/** Violation is a broken rule. */
export interface Violation {
  rule: string;
  name: string;
  at: number;
  reason: string; // what the checker found, one sentence
  events?: string[];
  promise: string;
  node: number; // the broker that did it
  client: number;
  partition: number;
  group: number;
  offset: number; // -1 none
}

/** Fault is a fault of the run. */
export interface Fault {
  text: string; // as in the plan
  action: string;
  nodes: number[];
  from: number;
  to: number;
  skipped?: string; // why it was not injected
  told?: boolean; // a step of the story is about it
}

/** Node is a broker, a client of the plan, or a replica of a user's service. */
export interface Node {
  name: string;
  kind: string; // broker, controller, service, or the role of a client: producer, consumer, worker, lister ...
  service?: string;
  acks?: string; // of a producer: 0, 1, all
  group?: string; // that a client belongs to
  life: [number, number][]; // since, 0 down 1 up 2 paused 3 stopping 4 finished (a client has done its work)
  fence?: [number, number][]; // since, 1 fenced 0 not, as committed by the controller
  joins?: [number, number][]; // registrations of a broker's processes: at, 1 after a clean shutdown 0 not
}

/** Partition is a partition, or the metadata log. */
export interface Partition {
  name: string;
  topic: string;
  internal?: boolean;
  quorum?: boolean; // the metadata log: its log ends are those that are synced
  minISR?: number; // min.insync.replicas at the start
  replicas: number[]; // all that it ever had; Meta has the current ones
  meta: Meta[];
  leads: [number, number, number, number, number][]; // since, node, leader epoch, log end (start offset of the epoch), high watermark
  truncated: [number, number, number, number][]; // at, node, from the log end, to
  starts: [number, number, number][]; // at, node, new log start offset
  moves?: [number, number, number, number][]; // at, node, from log directory, to log directory
  logs: Log[]; // in the order of Replicas
  caches?: Cache[]; // only of the partition that the story is about
  txns?: PartTxn[]; // the same
  opened?: [number, number][]; // the same: at, node: the recovery of its log ended
}

/** Cache is the leader epoch cache of a replica from a time on. */
export interface Cache {
  t: number;
  n: number;
  e: [number, number][]; // leader epoch, start offset
}

/** PartTxn is a transaction in the log of a partition. */
export interface PartTxn {
  from: number; // when the leader appended its first record
  to: number; // when the leader appended its marker, or lost it; -1 open
  first: number;
  marker: number; // offset, -1 none
  committed?: boolean;
  producer: number; // producer id
  client: number;
}

/** Meta is a committed change of a partition. */
export interface Meta {
  t: number;
  l: number; // -1 none
  e: number;
  i: number[];
  r?: number[];
  p?: number[]; // only if they changed
  a?: number[]; // by a reassignment in progress
  u?: boolean;
  d?: boolean; // the topic was deleted
}

/** Log is one replica: when its log end and its own high watermark changed, and to what. All are differences.
 * The values are steps: each holds until the next one. In a very large run, logs that the story is not about have
 * their values only every few milliseconds. */
export interface Log {
  et: number[];
  ev: number[];
  ht: number[];
  hv: number[];
  kt?: number[]; // the fetch offset that the leader has recorded for this replica, -1 none;
  kv?: number[]; // only of the partition that the story is about
}

/** Sends has the records that producers sent, in the order in which they sent them. */
export interface Sends {
  t: number[]; // differences
  took: number[]; // until the outcome, -1 none
  client: number[];
  partition: number[];
  offset: number[]; // differences; -1 unknown
  outcome: number[]; // 0 none, 1 acknowledged, 2 failed, 3 unknown, 4 sent with acks=0
  fate: number[]; // 0 in the log at the end, 1 lost, 2 removed by retention or deletion, 3 unknown
  lostBy?: Record<string, number>; // of a lost record: the first leader without it, an index into Partition.Leads
  instance: number[]; // differences; with Counter the id of the record
  counter: number[]; // differences
  key?: number[]; // indexes into Keys, -1 none; only in tests of a user's clients
  value?: number[]; // indexes into Values, -1 none; the same
}

/** Reads has the records that consumers received. Consecutive records that came together are one entry. */
export interface Reads {
  t: number[]; // differences
  client: number[];
  partition: number[];
  offset: number[]; // of the first; differences
  count: number[];
  again: number[]; // entries that the group had processed before
}

/** Commits has the offsets that groups committed. */
export interface Commits {
  t: number[]; // differences
  client: number[];
  partition: number[];
  offset: number[]; // differences
  outcome: number[]; // as in Sends
}

/** Group is a consumer group. */
export interface Group {
  name: string;
  generations: Generation[];
  unsettled: Line[]; // a rebalance began, and why
  gone: Line[]; // a member was removed, and why; replaced: its client has a newer member id
  owned: [number, number, number, number][]; // from, until, client, partition; it ends when the coordinator removes the member
  skipped?: [number, number, number, number][]; // at, partition, first offset, count: records that it moved past and never processed
}

/** Generation is a generation of a group: when it began, and when its assignment was stored (0: never). */
export interface Generation {
  t: number;
  stable: number;
  n: number;
  members: number[]; // one entry a member: the same client twice if it has two; -1 unknown
  ids: string[]; // member ids, in the order of Members
}

/** Txn is a transaction. */
export interface Txn {
  client: number;
  from: number;
  to: number; // until its end was confirmed, or the end of the run
  result: string; // committed, aborted, failed, unknown, open
  partitions: number[];
}

/** DiskEvent is a failure of a disk, or damage to its files. */
export interface DiskEvent {
  t: number;
  n: number;
  dir: number; // number of the log directory, -1 unknown
  partition: number;
  what: string; // failed, damaged, lost (by a power failure), emptied, offline
  s: string;
}

/** Effect is something that a replica of a user's service did in the outside world. */
export interface Effect {
  t: number;
  n: number;
  s: string;
  record: number; // the input record, an index into the columns of Sends, -1 unknown
  wrong?: boolean; // the failure is about this effect
}

/** Request is a request with its response, or an Operation, which has no To. */
export interface Request {
  t: number;
  took: number; // -1 without a response
  from: number;
  to: number;
  api: string; // Produce, JoinGroup ...
  partition: number;
  group: number;
  s: string; // its important fields
  result: string; // fields of the response, or the name of its error
  wrong?: boolean;
}

/** Line is something that a program logged or reported. */
export interface Line {
  t: number;
  n: number;
  s: string;
}
