package cluster

import "trial/sim/cluster/run"

// Result is the outcome of a run. It comes from Run or Stage.Finish. Its main methods:
//
//	Failed    reports whether the verdict is anything but Pass
//	Sentence  returns the verdict with its reason, for the message of a test
//	Rules     returns the codes of the violated rules, such as "L1"
//	Reached   reports whether the run reached a rare case (a Probe)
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

// Handled counts the Records that a group processed, and how many of them produced no output (Lost), duplicate outputs
// (Twice) or an out-of-order output (Late).
type Handled = run.Handled

// LossLine describes an allowed loss: its Case, a Sentence, and how many records are Lost.
type LossLine = run.LossLine

// PartitionLoss is an allowed loss of committed records in a Partition of a Topic, with its Case.
type PartitionLoss = run.PartitionLoss

// Margin measures how close a run came to losing an acknowledged record. Copies is the smallest number of brokers that
// stored such a record and could become leader. A power failure of Broker at the time At is the most likely to lose it.
type Margin = run.Margin

// Exposure is an interval (From, Until) during which the newest acknowledged record in a Partition is stored on a
// constant number of brokers that could become leader. Copies is that number, Broker is one of those brokers, and ISR
// is the size of the ISR. Sent means that the record is in flight to a follower.
type Exposure = run.Exposure

// Risk is a Setting that lets a single broker failure lose acknowledged records. Topics lists the affected topics,
// Effect explains the risk, and Fix is the safe value.
type Risk = run.Risk

// Probe is a coverage counter for a rare case in the code. Name identifies it, and Hits counts how often a run reached
// it.
type Probe = run.Probe

// Outage records the longest write outage (Write) and the longest read outage (Read) for a Partition of a Topic, each
// as a Span.
type Outage = run.Outage

// Span is an interval of virtual time, with From, To and Length. Open means that it was still going on when the run
// ended.
type Span = run.Span

// Availability is the state of a partition during an Outage: its Leader and Replicas, and those that are Running and
// InSync.
type Availability = run.Availability

// Recovery is the time between From and To in which a Partition of a Topic had no running leader after a crash.
type Recovery = run.Recovery

// Restriction describes a Client that the brokers denied (Errors) or Throttled.
type Restriction = run.Restriction

// The values of Verdict.
const (
	Pass             = run.Pass
	Failed           = run.Failed           // a rule was violated
	Stuck            = run.Stuck            // a limit on events was reached, or virtual time did not advance
	Empty            = run.Empty            // too few records were written to show anything
	Nondeterministic = run.Nondeterministic // two runs of one plan differed
	Exhausted        = run.Exhausted        // a checker reached its limit of steps
)
