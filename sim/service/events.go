package service

import (
	"fmt"
	"slices"
	"strings"

	"trial/clock"
	"trial/faults"
)

// An event is a change of the load, of its topics or of the replicas. It stands among the faults of a round.
const (
	Burst           faults.Action = "burst"            // BurstRate more records in a second
	LargeRecords    faults.Action = "large-records"    // each has LargeSize bytes
	Silence         faults.Action = "silence"          // no record is sent
	SingleRecords   faults.Action = "single-records"   // each load sends one record in SingleGap
	Watch           faults.Action = "watch"            // the round goes on, with its load and its clients
	AddTopics       faults.Action = "add-topics"       // each topic of the load gets its SimilarTopics
	EndLoad         faults.Action = "end-load"         // no record is sent until the promises are checked
	EndHalfLoad     faults.Action = "end-half-load"    // the same for half of the keys
	AddPartitions   faults.Action = "add-partitions"   // each topic of the load gets two more
	AddReplica      faults.Action = "add-replica"      // the service that is its target gets one more
	RepeatedRecord  faults.Action = "repeated-record"  // the latest record is sent again
	Tombstone       faults.Action = "tombstone"        // a record without a value
	MalformedRecord faults.Action = "malformed-record" // a record whose value is cut off
	OversizedRecord faults.Action = "oversized-record" // a record that fills the limit of its topic
)

// The events that vary the input within what its description allows.
const (
	VariedRecord     faults.Action = "varied-record"     // one more record or request, with a Variation
	HotKey           faults.Action = "hot-key"           // all records and requests have the same {{key}}, several at once
	ConcurrentCopies faults.Action = "concurrent-copies" // some records or requests are sent twice at once
	ReversedParts    faults.Action = "reversed-parts"    // one more entity, with its last part first
)

// The events that give the topics of the load the gaps that real logs have.
const (
	Transactions  faults.Action = "transactions"   // records are sent in transactions, whose markers take offsets
	AbortedRecord faults.Action = "aborted-record" // one more record, in a transaction that is aborted
	DeleteRecords faults.Action = "delete-records" // all records so far are deleted, as by retention
	Compaction    faults.Action = "compaction"     // brokers compact without waiting for full segments
)

// The sizes of events. An oversized record fits the default limit of a broker, but not that of librdkafka.
const (
	BurstRate     = 1000
	LargeSize     = 100_000
	OversizedSize = 1_040_000 // in Go tests
	// DefaultSizeLimit is the default of message.max.bytes.
	DefaultSizeLimit = 1<<20 + 12
	// SingleGap is longer than most services wait for a batch to fill.
	SingleGap = 2 * clock.Second
	// LongestBurst keeps the records of a run within memory.
	LongestBurst = 100 * clock.Second
)

var (
	lasting = []faults.Action{Burst, LargeRecords, Silence, HotKey, Transactions, Compaction, SingleRecords, Watch}
	events  = append([]faults.Action{AddPartitions, AddTopics, AddReplica, RepeatedRecord, Tombstone, MalformedRecord, OversizedRecord, EndLoad, EndHalfLoad,
		FastForward, MonthEnd, VariedRecord, ConcurrentCopies, ReversedParts, AbortedRecord, DeleteRecords, ShortTCPTimeouts}, lasting...)
)

// Events returns all events.
func Events() []faults.Action { return slices.Clone(events) }

// RemovesRecords reports whether an event makes the brokers remove records of the load.
func RemovesRecords(event faults.Action) bool { return event == DeleteRecords || event == Compaction }

// IsEvent reports whether an entry of a round is an event.
func IsEvent(f faults.Fault) bool {
	return slices.Contains(events, f.Action) || OfPlatform(f) || IsShape(f)
}

// ParseEntry parses a fault or an event.
func ParseEntry(line string) (faults.Fault, error) {
	words := strings.Fields(line)
	if len(words) >= 2 && OfPlatform(faults.Fault{Action: faults.Action(words[1])}) {
		return parsePlatform(line, words)
	}
	if len(words) >= 2 && IsShape(faults.Fault{Action: faults.Action(words[1])}) {
		return parseShape(line, words)
	}
	if len(words) >= 2 && IsSudden(faults.Fault{Action: faults.Action(words[1])}) {
		return parseSudden(line)
	}
	if len(words) < 2 || !slices.Contains(events, faults.Action(words[1])) {
		return faults.ParseFault(line)
	}
	f := faults.Fault{Action: faults.Action(words[1])}
	if Jumps(f) {
		return parseJumps(line, words)
	}
	at, err := clock.Parse(words[0])
	f.At = clock.Instant(at)
	if f.Action == VariedRecord && err == nil && at >= 0 {
		return parseVariedRecord(f, line)
	}
	lasts, example := slices.Contains(lasting, f.Action), ""
	if lasts {
		example = " for 3s"
	}
	if f.Action == VariedRecord {
		example = " with amount=0"
	}
	if f.Action == AddReplica {
		example = " app"
		if len(words) == 3 {
			f.Left, words = []faults.Target{{Node: words[2]}}, words[:2]
		}
	}
	if err == nil && lasts && len(words) == 4 && words[2] == "for" {
		f.For, err = clock.Parse(words[3])
	}
	switch {
	case err != nil || at < 0 || lasts && f.For <= 0 || !lasts && len(words) > 2 || f.Action == AddReplica && f.Left == nil:
		return f, fmt.Errorf("fault %q: write it as in: 2s %s%s", line, f.Action, example)
	case (f.Action == Burst || f.Action == HotKey) && f.For > LongestBurst:
		return f, fmt.Errorf("fault %q: a %s can last at most %v", line, f.Action, LongestBurst)
	}
	return f, nil
}

// LiftsDeadline reports whether the round makes a backlog, lets batches fill more slowly, or changes the size of the cluster. The user
// has chosen a deadline for the usual rate and size, so the guarantee within then requires only the outputs.
func (r Round) LiftsDeadline() bool {
	return slices.ContainsFunc(r, func(f faults.Fault) bool {
		return f.Action == Burst || f.Action == HotKey || f.Action == SingleRecords || IsShape(f)
	})
}
