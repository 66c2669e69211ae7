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

/** What to test, and the flags of `simrun try`. The default is trial.yaml, or else the Compose file. */
export interface TrialOptions extends ProcessOptions {
  /** A script, or all arguments, for the Node of the test. */
  node?: string | readonly string[];
  /** Any program with its arguments. */
  command?: readonly string[];
  /** A trial.yaml or Compose file that describes the services. */
  file?: string;
  /** The topics that the service reads. */
  in?: string | readonly string[];
  /** The topic that the service writes. */
  out?: string;
  /** Instead of out: the path prefix of the service's HTTP calls to $ENDPOINT_URL. */
  calls?: string;
  /** The status and the body with which $ENDPOINT_URL responds, by path, as in { "/stock": "200 true" }. */
  response?: Readonly<Record<string, Value>> | readonly string[] | string;
  /** The guarantees to check, such as "once". The default is "at-least-once". */
  promise?: string | readonly string[];
  /** Additional environment variables for the service. */
  env?: Readonly<Record<string, Value>> | readonly string[];
  /** Also fails on warnings and coverage gaps, unless the baseline accepts them. */
  strict?: boolean;
  /** The time limit for the whole test, such as "3m". */
  budget?: string;
  /** One part of the fault scenarios, such as "1/4". `simrun collect` merges the results. */
  shard?: string;
  /** Replays the failure and waits for a debugger, on the default port or this one. */
  debug?: boolean | number;
  /** The folder for the files of all tests. The default is simrun-try. */
  artifacts?: string;
  /** Names the test's artifacts folder, and the test in TRIAL_REPLAY. The default is derived from the other options. */
  test?: string;
}

/** The JSON of `simrun try --json`. */
export interface Report {
  verdict: "pass" | "fail" | "broken" | "stuck" | "interrupted";
  /** The human-readable report. */
  text: string;
  /** The simrun command that reproduces a failure. */
  replay?: string;
  /** Coverage gaps: what a passing test did not check. */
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

/** The service violated a guarantee or doesn't work. The message includes the events and the replay command. */
export class TrialFailure extends Error {
  constructor(report: Report);
  readonly report: Report;
}

/** No verdict, or no broker: the input is invalid, or the test was stopped, got stuck or ran out of time. */
export class TrialError extends Error {}

/** Tests a service with fault injection. It resolves with a pass, and rejects with a TrialFailure or a TrialError. */
export function trial(options?: TrialOptions): Promise<Report>;

/** Starts brokers on free ports. It resolves when they serve and have their topics. */
export function startBroker(options?: BrokerOptions): Promise<Broker>;

/** Returns $TRIAL_SIMRUN, or else the program of this package. */
export function simrunPath(): string;
