// Written from host/internal/monitor/model.go by a test: see CONTRIBUTING.md.

/** State is what the page shows of a cluster. Its lists are pages of longer ones. */
export interface State {
  cluster: string; // its id
  /** Separate is true if other brokers run in other processes. Offsets, records and groups are then only those that
   * the broker of this process has. */
  separate: boolean;
  brokers: Broker[];
  faults: Fault[];
  scheduled: number; // number of faults that have not begun; Faults has the first ones
  health: Health; // of all topics
  topicCount: number;
  groupCount: number;
  topics: Topic[];
  topicsPage: Page;
  groups: Group[];
  groupsPage: Page;
  topic: TopicDetail | null; // null if none was requested, or it does not exist
  group: GroupDetail | null; // the same
}

/** Page is a part of a list. */
export interface Page {
  from: number; // index of its first entry
  size: number; // of a full page
  total: number;
}

/** Broker is a node of the cluster. */
export interface Broker {
  id: number;
  address: string;
  rack: string;
  local: boolean; // it runs in this process
  /** State is up, starting, stopping, fenced, paused or down. */
  state: string;
  controller: boolean; // it is the active controller
  leads: number; // number of partitions
  replicas: number;
  listeners: Listener[];
}

/** Listener is an advertised listener of a broker. */
export interface Listener {
  name: string;
  protocol: string;
  address: string;
}

/** Fault is a fault that is active or scheduled. */
export interface Fault {
  text: string; // in the words of a schedule
  action: string;
  brokers?: number[]; // of an active fault
  beginsMs?: number; // time until a scheduled fault begins
  endsMs?: number; // time until an active fault ends by itself
}

/** Health counts partitions. */
export interface Health {
  partitions: number;
  unavailable: number; // without a leader, or its broker is down or paused
  underReplicated: number; // others with a replica outside of the ISR
}

/** Topic is the summary of a topic. */
export interface Topic {
  name: string;
  internal: boolean;
  replicas: number;
  health: Health;
  /** Records is the number of offsets from the log start offsets to the high watermarks. */
  records: number;
  bytes: number; // of one replica of each partition
  partial: boolean; // Records and Bytes lack partitions whose offsets are unknown
}

/** TopicDetail is a topic with a page of its partitions. */
export interface TopicDetail {
  summary: Topic;
  configs: Config[]; // those that are set for the topic
  partitions: Partition[];
  page: Page;
  chosen: Partition; // the requested partition, or else the first one with records
}

/** Config is a config of a topic. */
export interface Config {
  name: string;
  value: string;
}

/** Partition is a partition of a topic. */
export interface Partition {
  id: number;
  leader: number; // -1: none
  leaderEpoch: number;
  available: boolean;
  replicas: number[];
  isr: number[];
  offsets: Offsets | null; // null: no broker of this process has a replica
}

/** Offsets are the offsets of a partition, from its leader if possible. */
export interface Offsets {
  start: number;
  lso: number;
  hw: number;
  end: number;
  bytes: number;
  broker: number; // that has the replica
  stale: boolean; // this broker is paused or down
}

/** Group is the summary of a group. */
export interface Group {
  id: string;
  type: string; // classic, consumer, share or streams
  protocolType: string; // of the members, such as consumer or connect
  state: string;
  members: number;
  coordinator: number;
  stale: boolean; // the coordinator is paused or down
  lag: number | null; // null: no partition has a known lag
  partial: boolean; // the lag of some partitions is unknown
}

/** GroupDetail is a group with pages of its members and partitions. */
export interface GroupDetail {
  summary: Group;
  assignor: string;
  epoch: number; // generation or group epoch
  members: Member[];
  membersPage: Page;
  positions: Position[];
  page: Page;
}

/** Member is a member of a group. */
export interface Member {
  id: string;
  instance: string;
  client: string;
  host: string;
  partitions: number;
  lag: number | null;
}

/** Position is a partition that a group has assigned or has committed an offset for. */
export interface Position {
  topic: string;
  partition: number;
  committed: number | null; // of a share group: its start offset
  hw: number | null;
  lag: number | null;
  member: string; // its id; empty: the partition is not assigned, or the group is a share group
  client: string;
  clients?: string[]; // the members of a share group that read the partition
}

/** Records is a page of the records of a partition, by ascending offset. */
export interface Records {
  records: Record[];
  offsets: Offsets;
  older: number | null; // the parameter "before" for the previous page; null: there is none
  newer: number | null; // the parameter "from" for the next page; null: there is none
}

/** Record is a record or a transaction marker. */
export interface Record {
  offset: number;
  timestampMs: number;
  appendTime?: boolean; // the broker has set the timestamp
  key: Blob | null;
  value: Blob | null;
  headers: Header[]; // the first ones
  headerCount: number; // number of all
  codec?: string;
  leaderEpoch: number;
  producerId: number; // -1: none
  transaction?: string; // open, committed or aborted
  marker?: string; // of a control record: commit, abort or control
  error?: string; // why the records of the batch at this offset cannot be shown
}

/** Header is a header of a record. */
export interface Header {
  key: Blob;
  value: Blob | null;
}

/** Blob is the beginning of a key or a value. */
export interface Blob {
  text: string; // in hexadecimal digits if Binary is set
  binary?: boolean; // it is not UTF-8, or has control characters
  size: number; // in bytes, of all of it
  cut?: boolean;
}

/** API is an API for which there may be rules. */
export interface API {
  name: string;
  errors?: string[]; // those that Kafka returns; missing: they are not known
}

/** Names are the choices for a rule. */
export interface Names {
  apis: API[];
  errors: string[];
}
