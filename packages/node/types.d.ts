type Value = string | number | boolean;

/** The value of a flag. An array repeats the flag, an object repeats it with NAME=VALUE, and undefined leaves it out. */
export type Flag = Value | readonly Value[] | Readonly<Record<string, Value>> | undefined;

interface ProcessOptions {
  /** The working directory. */
  cwd?: string;
  /** Stops simrun. Pass the signal of the test, so that its timeout does. */
  signal?: AbortSignal;
  /** Any other flag, in camel case: deadLetter is --dead-letter. simrun checks the names and the values. */
  [flag: string]: Flag | AbortSignal;
}

/** What to try, and the flags of `simrun try`. The default is trial.yaml, or else the Compose file. */
export interface TrialOptions extends ProcessOptions {
  /** A script, or all arguments, for the Node of the test. */
  node?: string | readonly string[];
  /** Any program with its arguments. */
  command?: readonly string[];
  /** A file that describes the trial. */
  file?: string;
  /** The topics that the service reads. */
  in?: string | readonly string[];
  /** The topic that the service writes. */
  out?: string;
  /** In place of out: the path of its HTTP calls to $ENDPOINT_URL. */
  calls?: string;
  /** The status and the body with which $ENDPOINT_URL responds, by path, as in { "/stock": "200 true" }. */
  response?: Readonly<Record<string, Value>> | readonly string[] | string;
  /** Such as "once". The default is "at-least-once". */
  promise?: string | readonly string[];
  /** Further variables for the service. */
  env?: Readonly<Record<string, Value>> | readonly string[];
  /** Fails also on a warning that is not accepted, and on an incomplete pass. */
  strict?: boolean;
  /** The time within which the trial ends, such as "3m". */
  budget?: string;
  /** One part of the situations, such as "1/4". `simrun collect` gives the verdict of all. */
  shard?: string;
  /** Lets a replica of the failure wait for a debugger, at the usual port or at this one. */
  debug?: boolean | number;
  /** The folder for the files of all tests. The default is simrun-try. */
  artifacts?: string;
  /** The name of the trial's folder and in TRIAL_REPLAY. The default follows from the other options. */
  test?: string;
}

/** The JSON of `simrun try --json`. */
export interface Report {
  verdict: "pass" | "fail" | "broken" | "stuck" | "interrupted";
  /** The report for people. */
  text: string;
  /** The command of simrun that repeats a failure. */
  replay?: string;
  /** What a pass has left out. */
  shortfalls?: string[];
  /** Paths by name, such as timeline. */
  artifacts?: Record<string, string>;
  [field: string]: unknown;
}

/** The flags of `simrun serve`. */
export interface BrokerOptions extends ProcessOptions {
  /** Topics such as "orders" or "orders:12:3". */
  topic?: string | readonly string[];
  /** The number of brokers. The default is 1. */
  brokers?: number;
  /** Broker configs, by Kafka's names. */
  set?: Readonly<Record<string, Value>>;
}

/** A running cluster. It does not keep this process alive, and ends with it at the latest. */
export interface Broker {
  /** The addresses for clients, with commas between them. */
  bootstrapServers: string;
  /** The same as an array, as KafkaJS takes them. */
  brokers: string[];
  /** The JSON of `simrun serve --json`. */
  addresses: { pid: number; metrics?: string; [field: string]: unknown };
  /** Stops the cluster, and removes its temporary data. */
  stop(): Promise<void>;
}

/** The service has broken a promise, or does not work. The message has the story and the replay line. */
export class TrialFailure extends Error {
  constructor(report: Report);
  readonly report: Report;
}

/** There is no verdict, or no broker: the input is wrong, or the trial was stopped, is stuck or lacks time. */
export class TrialError extends Error {}

/** Tries a service under faults. It resolves with a pass, and rejects with a TrialFailure or a TrialError. */
export function trial(options?: TrialOptions): Promise<Report>;

/** Starts brokers on free ports. It resolves when they serve and have their topics. */
export function startBroker(options?: BrokerOptions): Promise<Broker>;

/** Returns $TRIAL_SIMRUN, or else the program of this package. */
export function simrunPath(): string;
