// Written from sim/lessons/play/protocol.go by a test: see CONTRIBUTING.md.

/** Command is what the page sends to the session: one JSON object with one field, and with Seq if it wants to know
 * the result. A session without a server takes the same commands from postMessage. */
export interface Command {
  seq?: number; // returned in State.Seq and State.Error
  do?: string; // an action now, as in a "do" line without its time: "kill n1 for 5s". Several lines are one step for Undo
  speed?: number | null; // virtual seconds per second; 0 pauses
  step?: boolean; // pause, and run until the next change that State shows
  goto?: number | null; // µs: go back, or forward as fast as possible; then pause
  undo?: boolean; // go to the latest action, and remove it and everything after it
  story?: string; // start a story of State.Stories by its name
  plan?: string; // start a saved plan: its text
  link?: string; // restore the session of a State.Link
  reset?: boolean; // start the current story or plan again, without the actions of the person
  file?: string; // "plan" or "timeline": return a File. A server has GET /api/plan and /api/timeline instead
}

/** File is what a session without a server sends after Command.File, in place of a State. */
export interface File {
  file: string; // as in the command
  text: string; // the saved plan, or the timeline page
}

/** State is the whole state of the session at an instant. The session sends one if something has changed, at most 30
 * in a second. Each replaces the previous one. Lists have a stable order. */
export interface State {
  seq?: number; // of the latest command with a number
  error?: string; // why that command did nothing, and what would be right
  at: number; // µs
  end: number; // µs: the latest instant that the session has reached; later than At after going back
  speed: number; // chosen speed; 0: paused
  pace: number; // measured speed; below Speed if the computer is too slow
  busy?: string; // "replaying": the session runs to another instant
  over?: boolean; // the run has ended: a rule was violated
  seed: string; // such as 0x000000000000002a
  link: string; // the story, the actions and the instant, as the fragment of an address
  sent?: string; // what has become of the record that the person sent last
  story: Story; // the story in progress; its Name is "" for a saved plan
  stories?: Story[]; // only in the first state of a connection
  shares?: boolean; // the cluster has the feature for share groups
  verdict: Verdict;
  nodes: Node[]; // brokers, then controllers without a broker
  topics: string[];
  partitions: Partition[]; // without those of internal topics
  producers: Producer[];
  groups: Group[];
  moving: Moving[]; // requests and responses on their way
  events: Event[]; // the latest ones, oldest first, at most 60
  marks: Mark[]; // actions and faults, for the time strip
  rate: Rate;
  lines: Line[]; // the "do" lines and faults of the plan, in their order
}

/** Verdict is the headline of the page. */
export interface Verdict {
  tone: string; // "kept", "repeated", "failed" (sends), "waiting" (for progress), "allowed" (a loss, as configured) or "broken"
  headline: string; // "n3 is down. Three partitions cannot acknowledge until the controller fences it, in 1.8 s."
  rule: string; // "All guarantees have been kept so far."
}

/** Story is an entry of the menu. */
export interface Story {
  name: string; // as in simrun story NAME
  title: string; // a few words
  question?: string;
  captions?: Caption[]; // what can be seen, in the order of time; the last one is the answer
  hints?: string[]; // what to try after the answer
}

/** Caption is a sentence of a story. The page shows it from its instant on. */
export interface Caption {
  at: number; // µs
  text: string;
}

/** Node is a broker or controller. */
export interface Node {
  name: string; // "n1"
  state: string; // "up", "down", "paused", "stopping" or "starting"
  since: number; // µs: start of this state
  until?: number; // µs: end of this state, if a fault has one
  controller: boolean; // the active controller
  fenced: boolean;
  fencing?: number; // µs: when the controller will fence it without a heartbeat
  roles: string; // "broker,controller", "broker" or "controller"
  rack?: string;
  cutFrom?: string[]; // nodes and clients that it cannot reach
  faults?: string[]; // other faults in progress: "slowdisk n3 for 4s"
}

/** Partition is a partition with its replicas. */
export interface Partition {
  name: string; // "orders-0"
  topic: string;
  index: number;
  leader: string; // as the controller has committed it; "" without a leader, or while all nodes are down
  epoch: number; // leader epoch
  start: number; // log start offset
  hw: number; // high watermark, at the leader
  end: number; // log end offset, at the leader
  replicas: Replica[];
  records: Record[]; // the last ones of the leader's log, at most 40, oldest first
}

/** Replica is a copy of a partition. */
export interface Replica {
  node: string;
  inSync: boolean;
  leads: boolean; // the broker itself acts as the leader, also if the controller has elected another one
  hw: number;
  end: number;
  online: boolean; // HW and End are the last known ones if it is not
}

/** Record is a record in a log. */
export interface Record {
  offset: number;
  key?: string; // "" without a key
  value: string;
  producer?: string;
  sent?: number; // µs
  control?: string; // "commit" or "abort" for a transaction marker
}

/** Producer is a producer client. */
export interface Producer {
  name: string;
  state: string; // as Node.State, and "closed"
  configs?: string[]; // those that were set: "acks=all"
  topic?: string; // that it writes to by itself
  rate: number; // records a second that it sends by itself
  txn?: string; // transactional.id
  sent: number;
  acked: number; // 0 with acks=0
  lost: number; // the producer got no error for them, but they are not in the log
  waiting: number; // without a result
  failed: number;
  to: Sends[]; // by partition, in the order of State.Partitions
  error?: string;
}

/** Sends counts the records of a producer for one partition. */
export interface Sends {
  partition: string;
  rate: number; // records a second, in the last second
  waiting: number;
  since?: number; // µs: when the oldest waiting record was sent
}

/** Group is a consumer group or a share group. */
export interface Group {
  name: string; // group.id
  protocol: string; // "classic", "consumer" or "share"
  state: string; // at its coordinator: "stable", "rebalancing" or "empty"; or "no coordinator"
  generation: number;
  fixed?: boolean; // its members are clients of the plan, which no action can copy
  members: Member[];
  positions: Position[]; // one for each partition of its topics
}

/** Member is a consumer. */
export interface Member {
  name: string;
  state: string; // as Node.State, and "closed"
  configs?: string[];
  outside?: boolean; // the coordinator doesn't list it as a member
  partitions: string[]; // that the coordinator has assigned to it
  received: number;
  working?: number; // records that it has received and not processed
  again?: number; // records that the group had processed before
  error?: string;
  /** Only of a share consumer: its acknowledgements that the brokers have stored. */
  accepted?: number;
  released?: number;
  rejected?: number;
}

/** Position is how far a group has read a partition. */
export interface Position {
  partition: string;
  owner: string; // "" without one
  offset: number; // next record to process, or -1 if unknown
  committed: number; // committed offset, or -1 without one
  lag: number; // records below the high watermark that were not processed
  skipped?: number; // records that the group is past and has not processed
  lost?: number; // those of them that came after its first position
  repeated?: number; // records that it has processed more than once
  /** Only of a share group, which has no Owner and no Committed. Its Offset is the start offset: all earlier records are final. */
  readers?: string[]; // the members that fetch from the partition
  records?: Shared[]; // those in flight, and the latest archived ones; by offset
}

/** Shared is a range of records with one state in a share group. */
export interface Shared {
  first: number;
  last: number;
  state: string; // "available", "acquired", "acknowledged", "archiving" or "archived"
  deliveries: number;
  holder?: string; // of acquired records
  expires?: number; // µs: the end of its lock
}

/** Moving is a request or response between two nodes. The page draws it between Sent and Arrives, also between two
 * states. */
export interface Moving {
  id: number;
  what: string; // "produce", "ack", "replicate" (leader to follower), "deliver" (leader to consumer), "refuse", "commit", "heartbeat"
  from: string;
  to: string;
  partition?: string;
  records?: number;
  text?: string; // key and value of the first record
  sent: number; // µs
  arrives: number; // µs; 0: it is lost or delayed for an unknown time
}

/** Event is a sentence about something that happened. */
export interface Event {
  id: number; // 1, 2, 3 ...
  at: number; // µs
  text: string;
  tone?: string; // "bad", "good", "action", or "" for everything else
  node?: string; // node or client that it is about
  partition?: string;
  group?: string;
}

/** Mark is an action or fault in the time strip. */
export interface Mark {
  at: number; // µs
  until?: number; // µs
  text: string;
  kind: string; // "fault", "action" or "election"
}

/** Rate has the acknowledged records over time. The last bar is not complete. Width doubles when there are more than
 * 240 bars. */
export interface Rate {
  width: number; // µs of one bar
  acked: number[];
}

/** Line is a line of the plan that a person can read and remove. */
export interface Line {
  at: number; // µs
  text: string; // "do 41.1s kill n3 for 5s"
  past: boolean; // it was executed before At
  skip?: string;
}
