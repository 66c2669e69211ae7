package causes

import (
	"slices"
	"time"

	"trial/internal/data/xslices"
	"trial/sim/service/ledger"
)

// Instrumented code shows what the traffic can't: exceptions, and the lines that ran for a record. Package blame finds those, and
// then calls the rules in this file.

// MetError adds that the work on a lost record ended with an exception. dropped says that the process then gave the record up.
func (x *Explanation) MetError(dropped bool) {
	if x.symptom.Code == Stalled {
		x.Cause = claim(ErrorThenSkip, Proof{"fetch": x.symptom.fetch()})
	}
	if x.completion == nil {
		return
	}
	x.dropDoubt(DoubtInFlight)
	if x.Waits = false; !x.attempted || x.Loss == CommittedEarly {
		x.Loss, x.Cause = GivenUp, claim(ErrorThenCommit, x.completion)
	}
	if dropped && x.Bug == "" && !x.Fix.Exists() {
		x.Fix = Claim{Wording: "fix-retry"}
	}
}

// KeepsRetrying adds that the same exception still recurs for a stalled record, also without any request.
func (x *Explanation) KeepsRetrying() {
	if x.symptom.Code == Stalled {
		x.Cause = claim(Retrying, Proof{"fetch": x.symptom.fetch()}).as("retries-in-code")
	}
}

// LeftPath adds that some lines ran for a record without any attempt, and for no healthy record.
func (x *Explanation) LeftPath() {
	if x.Cause.Code == NoOutput {
		x.Cause = claim(OtherPath, x.completion)
	}
}

// MarkedOnVolume adds that a statement for a lost record wrote to a volume at a time, and after its redelivery none did. It returns
// false unless the process ended soon after that write.
func (x *Explanation) MarkedOnVolume(machine string, at, redelivered time.Duration) bool {
	write := xslices.LastIndex(x.Entries, func(e *Entry) bool { return e.Kind == ledger.FileWrite && e.Machine == machine && e.At <= at })
	end := slices.IndexFunc(x.Entries, func(e *Entry) bool {
		return at <= e.At && e.At < min(at+ledger.Recently, redelivered) && e.ends(machine)
	})
	if write < 0 || end < 0 || x.completion == nil {
		return false
	}
	x.dropDoubt(DoubtInFlight)
	x.Cause = claim(MarkedEarly, Proof{"write": x.Entries[write], "end": x.Entries[end], "release": x.completion["release"]}).as("marked-on-volume")
	return true
}

// KeepOnlyStoreLoss withdraws the cause of a cluster's failure, unless its row was seen to vanish. The other causes assume that one
// process does all the work on a request, but Trial can't read what the instances of a cluster tell each other.
func (x *Explanation) KeepOnlyStoreLoss() {
	if x.Cause.Code != StoreLoss {
		x.Withdraw()
		x.dropDoubt(DoubtInFlight)
	}
}

func (x *Explanation) dropDoubt(code Code) {
	x.Doubts = xslices.Filter(x.Doubts, func(c Claim) bool { return c.Code != code })
}

func (c Claim) fetch() *Entry {
	for c.Then != nil {
		c = *c.Then
	}
	return c.Proof["fetch"]
}

// Line is a kind of line in the code of a service.
type Line int

// The kinds of lines.
const (
	ReleaseLine Line = 1 << iota // commits, stores or acknowledges an offset
	AttemptLine                  // sends, calls or runs a statement
	ErrorLine                    // raises or catches an exception
	RecordLine                   // ran only for the failing record
	SettingLine
)

// involved has the lines that belong to each cause. A commit without an output has none, because the bug is in whatever skipped the
// work. A duplicate that is not listed has the line of the repeated side effect, and its setting.
var involved = map[Code]Line{
	EarlyCommit: ReleaseLine | SettingLine, CommitBeforeAck: ReleaseLine | AttemptLine | SettingLine, OtherMember: ReleaseLine,
	OffsetsOutside: ReleaseLine, LowCommit: ReleaseLine, NoRewind: ErrorLine | RecordLine,
	ErrorThenCommit: ErrorLine, ErrorThenSkip: ErrorLine, Retrying: ErrorLine, Exits: ErrorLine, ThreadExited: ErrorLine, NotProducing: ErrorLine,
	SendDropped: ErrorLine | RecordLine | AttemptLine | SettingLine, AttemptDropped: ErrorLine | RecordLine | AttemptLine,
	KeyReused: AttemptLine, SilentProducer: ErrorLine,
	OtherPath: RecordLine, MarkedEarly: AttemptLine, RowSkipped: AttemptLine, LostUpdate: AttemptLine, StaleOverwrite: AttemptLine,
	Acks1: SettingLine, Acks0: SettingLine, ResetToLatest: SettingLine, ReadUncommitted: SettingLine, NoIdempotence: SettingLine,
	RetryOvertaken: ErrorLine | AttemptLine, OutOfOrder: AttemptLine, LateWork: AttemptLine, SwappedUpstream: AttemptLine,
	CommitMovedBack: 0, Rewound: 0, CommitIgnored: 0, LookupFailed: 0,
}

// Involves reports whether the proof of the cause involves a line that a machine ran.
func (x *Explanation) Involves(machine string, line Line) bool {
	lines, isListed := involved[x.Cause.Code]
	if !isListed && x.Loss == "" && x.Cause.Cites(func(e *Entry) bool { return e.Kind == ledger.Consumed }) {
		lines = AttemptLine | SettingLine
	}
	return lines&line != 0 && x.Cause.Cites(func(e *Entry) bool {
		return ledger.ServiceOf(e.Machine) == ledger.ServiceOf(machine) || e.Kind == ledger.Requested && e.Peer == machine
	})
}
