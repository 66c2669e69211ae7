// Package explain (internal) tells in a few plain sentences what happened in a recorded run: what led to a
// violation, and the stories of one record, one partition and one consumer group.
//
// # Invariants
//
//   - stories are made from facts of the brokers, the history of clients and requests, never from the text of a
//     trace or of a log line; that of a described engine also quotes its log
//   - nodes are named as in the plan: n2, c9
//   - the steps of a story are in the order in which they happened
//
// Not here: verdicts. The packages below checks decide what is wrong.
package explain

import (
	"trial/checks/history"
	"trial/clock"
)

// Story explains one matter of a run.
type Story struct {
	Tone     string // Kept, Allowed or Broken
	Headline string // one sentence: who did what, with the numbers
	Rule     string // the violated rule, such as W13; "" without one
	Name     string // what the violation is, in a few words
	Promise  string // what the rule guarantees, in one short sentence
	Did      string // the wrong act; "" without a violation
	Why      string // the cause of a violation of a described engine, or that it is unknown
	Should   string // what would have been right instead; empty unless the events of the run show that
	Steps    []Step // what led there, oldest first
	Log      []Step // what a described engine has printed at the time of the wrong act

	Partition string // the partition that the story is about, such as t-0; "" without one
	Offset    int64  // an offset of it, or -1
	Record    history.RecordID
	Group     string // the consumer group that the story is about; "" without one
	API       string // of the request that is a service's wrong act, such as OffsetCommit; "" if that is no request
	// Gone is when the brokers lost Record, or 0. The steps of a loss go on after that, and none of them is a wrong act.
	Gone clock.Instant

	unusual    []Step // the lines of the log for Brief, the most important one first
	brief      bool   // Did is told first, and is no step
	moreFaults int    // that Brief has left out
}

// The tones of a story.
const (
	Kept    = "kept"    // nothing was lost, and no rule was violated
	Allowed = "allowed" // the configuration allows what was lost or repeated
	Broken  = "broken"  // a rule was violated
)

// Step is one event of a story.
type Step struct {
	At        clock.Instant
	Node      string // n2, c9; "" if the step is about none
	Text      string // a sentence that names the node
	Partition string
	Group     string
	Wrong     bool // this is the wrong act; if no step says so, it is the last one

	weight int // how much the step explains
	fault  bool
	detail bool // Brief leaves it out
}
