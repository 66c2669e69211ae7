// Written from sim/service/overview/model.go by a test: see CONTRIBUTING.md.
import type { Failure } from './failure.ts';

/** Doc is the data of the page. */
export interface Doc {
  head: Head;
  promises?: Promise[];
  unit: string; // what a row is: a scenario, or a run
  rows?: Row[];
  /** Unnamed counts the situations that the budget has cut before any run could name them. */
  unnamed?: number;
  stories?: Story[];
  accepted?: Accepted[];
  code?: Coverage | null;
  services?: Service[];
  notes?: Labelled[];
  /** Viewer is the timeline page without data, if a story has a timeline. */
  viewer?: string;
}

/** Head is the top of the page. */
export interface Head {
  title: string;
  facts?: string[]; // such as the time that the trial took
  verdict: string; // pass, fail, broken, stuck or interrupted
  words: string; // the verdict as the terminal has it
  headline?: string;
  shortfalls?: string[];
}

/** Promise says what was checked of a promise. */
export interface Promise {
  text: string;
  state: State;
  checked: string;
}

/** State is what has become of a situation or a promise. */
export type State = string;

/** Row is a situation, or a run of a trial without situations. */
export interface Row {
  name: string; // links and stories refer to a row by it
  title: string; // what the page displays
  family?: string;
  state: State;
  sentence: string;
  planned?: string; // its faults, in their notation
  faults?: Step[]; // that have happened
  command?: string;
  /** Standstill is the longest one of its run, in microseconds. It is 0 if none was measured. */
  standstill?: number;
  /** Service, Fault and Step place a single fault at a step in the grid of its service. */
  service?: string;
  fault?: string;
  step?: string;
}

/** Story tells a failure or a warning. */
export interface Story extends Failure {
  warning?: boolean;
  /** Repeats is set if another story shows the same mistake. The list of findings then omits this one; its Rows still link to it. */
  repeats?: boolean;
  /** Single is set if it tells the run of one scenario, whose bug has another story with several Rows. */
  single?: boolean;
  rows?: string[]; // the names of those that have shown it
  promise?: string;
  intro?: string[];
  steps?: Step[];
  facts?: string[];
  code?: import('../timeline/model.ts').Code[];
  texts?: Labelled[]; // whose lines matter, such as output and stacks
  commands?: Labelled[];
  timeline?: string; // the data of a timeline page, as that page has it
  /** Kind and Subject are as in a baseline entry, and CauseCode identifies Cause. Unlike the texts, they survive a new wording. */
  kind?: string;
  subject?: string;
  causeCode?: number;
}

/** Step is an event of a run. */
export interface Step {
  at: number; // in microseconds
  text: string;
  wrong?: boolean;
  /** Kind and Machine are set for the events of a violated guarantee. */
  kind?: number;
  machine?: string;
}

/** Labelled is a text with its heading. */
export interface Labelled {
  label: string;
  text: string;
  code?: string; // of a verdict.Note
}

/** Accepted is a mistake that the user accepts. */
export interface Accepted {
  id?: string;
  mistake: string;
  place?: string;
  reason: string;
  runs: number;
  rows?: string[]; // the names of those that have shown it
  /** NewRows are those that its entry does not list. */
  newRows?: string[];
  /** Records counts the wrong records after which the runs have gone on. Steps is the story of one record. */
  records?: number;
  steps?: Step[];
}

/** Coverage says which parts of the watched code have run. */
export interface Coverage {
  lines: number;
  linesRun: number;
  handlers: number;
  handlersRun: number;
  neverRun?: import('../timeline/model.ts').Excerpt[];
}

/** Service is what a service reads, and what it writes, calls and keeps. */
export interface Service {
  name: string;
  machines?: string[];
  in?: Labelled[];
  out?: Labelled[];
}
