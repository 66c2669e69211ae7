// Package causes (internal) explains a failure. Its rules read a trace from package ledger, select the events for the timeline, and return a
// [Claim]: a code with the events that prove it. Package text turns both into sentences.
//
// The rule for a commit that the group rejected is typical:
//
//	commit := t.add(tried.As(ledger.Committed))
//	return claim(CommitRejected, Proof{"commit": commit})
//
// To add a cause, give it a [Code], return it from the rule for its symptom, and write its sentence in package text. A sentence can
// mention only the events of the proof, so a rule must cite all that it wants to say. If a rule needs a fact that the trace lacks, add
// a query to the ledger.
//
// # Invariants
//
//   - a cause says only what its events show; in doubt there is no cause
//   - advice needs a premise that the run proves
//   - nothing here changes a verdict, or what a baseline accepts
//
// Not here: what happened (ledger), sentences (text), and the lines of code behind a cause (blame).
package causes
