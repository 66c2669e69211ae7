// Written from sim/report/failure.go by a test: see CONTRIBUTING.md.

/** Failure says what has failed, and why. The text of simrun try and of a Go test, and their HTML reports, all begin with it. Shards
 * store it, so its JSON keys must not change. */
export interface Failure {
  headline: string;
  cause?: string;
  expected?: string;
  actual?: string;
  should?: string; // how to fix it
}
