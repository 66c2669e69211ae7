package cluster

import "trial/sim/cluster/run"

// Result is the outcome of a run. It comes from Run. Its main methods:
//
//	Failed    reports whether the verdict is anything but Pass
//	Sentence  returns the verdict with its reason, for the message of a test
//	Rules     returns the codes of the violated rules, such as "L1"
//	Reached   reports whether the run reached a rare case (a coverage probe)
//
// Its main fields:
//
//	Verdict, Violations  the result in one word, and each violated rule with its time and reason
//	Plan, Hash           the plan that repeats the run, and the hash of its events
//	Acked, SentZero      the records acknowledged with acks=1 or all, and those sent with acks=0
//	Delivered            the records that consumers received
//	Lost, Losses         how many of those sent records were lost in ways that the configs allow, and why
//	Margin, Risks        how close a record came to being lost, and the settings that allow a loss (RunOptions.Margin)
//	Duplicated           the duplicates that the configs allow
//	Faults, Skipped      the faults that were injected, and those that were not
//	Handled              the records that the first group with outputs lost or processed twice
//	Outages              how long each partition could not be written or read
//	Virtual, Events      the length of the run
//
// A loss that Kafka allows, as with acks=1, does not fail a run. To forbid it, check Lost, or use the mode Lossless.
type Result = run.Result

// Verdict is the result of a run in one word, such as Pass or Failed.
type Verdict = run.Verdict

// The values of Verdict.
const (
	Pass             = run.Pass
	Failed           = run.Failed           // a rule was violated
	Stuck            = run.Stuck            // a limit on events was reached, or virtual time did not advance
	Empty            = run.Empty            // too few records were written to show anything
	Nondeterministic = run.Nondeterministic // two runs of one plan differed
	Exhausted        = run.Exhausted        // a checker reached its limit of steps
)
