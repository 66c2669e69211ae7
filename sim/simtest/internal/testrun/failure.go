package testrun

import (
	"strings"

	"trial/checks"
	"trial/clock"
	"trial/sim/service/baseline"
	"trial/sim/service/identity"
	"trial/sim/service/overview"
	"trial/sim/service/promise"
	"trial/sim/simtest/internal/usercode"
)

// Failure is one failed check. Shrinking looks for a failure with the same key.
type Failure struct {
	Key  string
	At   clock.Instant
	Text string // whole, as the HTML report has it

	// The others are set for a violated guarantee, and some for a wait that Kafka has kept from ending.
	Brief    string            // what go test prints in place of Text
	Pointers []string          // see report.Warning
	Faults   promise.Faults    // that the events of Brief show
	Told     *overview.Story   // for the HTML report
	Codes    []string          // for Config.WantCode
	Weakness *promise.Weakness // nil unless Kafka is to blame
}

// String returns the text with the time after its first line.
func (f Failure) String() string {
	first, rest, long := strings.Cut(f.Text, "\n")
	if f.At != UnknownTime && f.Key != LosslessKey { // a loss shows only in the final read
		first += " (at " + Millis(f.At) + ")"
	}
	if long {
		first += "\n" + rest
	}
	return first
}

// Breaks implements verdict.Failure.
func (f *Failure) Breaks() (promise string, round int) { return f.Key, 1 }

// Millis formats an instant, rounded to milliseconds.
func Millis(at clock.Instant) string { return clock.Ms(at.Ms()).String() }

// UnknownTime is the time of a failure outside virtual time.
const UnknownTime = -1

// PanicRule is violated by a program that panics.
const PanicRule = "ASSERT"

// PanicKey begins the key of a panic in the function or a service. Its position follows.
const PanicKey = "panic "

// MisuseKey begins the key of a call that is wrong with any seed, such as a fault with a typo. Such a failure is not stored.
const MisuseKey = "misuse "

// FailedT begins the key of a failure that was reported with a testing.T. Its position follows, if that is known.
const FailedT = "testing.T"

// The keys of runs that real time has ended. The position of a goroutine can follow FrozenKey.
const (
	FrozenKey = "frozen"
	TimedOut  = "timeout"
)

// ClientLock is the key of a run that only the patched runtime can continue. It says nothing about the user's code.
const ClientLock = "client lock"

// CgoClient is the key of a run with a Kafka client that is written in C. It says nothing about the user's code.
const CgoClient = "cgo"

// NoProcess is the key of a run whose process could not start, or was killed from outside.
const NoProcess = "process"

// Unsimulated is the key of a run that has failed because of something that a test cannot simulate. It says nothing about the service.
const Unsimulated = "not simulated"

// LosslessKey is the key of a run in which the brokers have lost records without violating a rule.
const LosslessKey = "lossless"

// PermittedLoss follows the number of lost records in the text of that failure, if a setting is to blame.
const PermittedLoss = ", as the configuration permits"

// Loss has the parts of that failure.
type Loss struct {
	Count    string   // how many records are lost
	Detail   string   // the reason and an example
	Reason   string   // Detail without the example
	Settings string   // a line for each unsafe setting
	Codes    []string // for Config.WantCode
}

func (l Loss) String() string { return l.Count + l.Detail + l.Settings }

// weaknessKey begins the key of such a failure, so that shrinking never turns a bug of the service into it.
const weaknessKey = "weakness "

// KeyWith marks the key of a failure for which a weakness is to blame. w may be nil.
func KeyWith(w *promise.Weakness, key string) string {
	if w == nil {
		return key
	}
	return weaknessKey + string(w.Kind) + " " + key
}

func isKafkas(f Failure) bool { return strings.HasPrefix(f.Key, weaknessKey) }

// TooLong is the failure with the key TimedOut.
const TooLong = "go test's -timeout interrupted this run: raise -timeout, or run fewer seeds"

// Why a run can't be simulated.
const (
	RealServerText = "A real database or another real server is not simulated: all runs share its data, and virtual time stops until it responds. " +
		"Use Cluster.Transaction or a fake in its place, or run the whole program beside its database with try.Test"
	OuterGroupText = "a sync.WaitGroup that is a package variable, or is used outside the run"
)

// RealClock is the subject of the coverage gap for a call that got real time.
const RealClock = "real clock"

// OwnMistake returns that of a failure that is no broken promise. It has only its place in the test.
func OwnMistake(place string, faults Tally) baseline.Entry {
	return baseline.Entry{Kind: promise.NotWorking, Subject: place, Harm: identity.NoHarmShown.Name(), Needs: faults.Families()}
}

// FailedWith returns the outcome of a run that has nothing but a failure.
func FailedWith(key string, at clock.Instant, text string) Outcome {
	return Outcome{Journal: Journal{Fails: []Failure{{Key: key, At: at, Text: text}}}}
}

// CheckOf names the check that has failed with a key, for the page's list of guarantees. It is "" for a crash or a misuse.
func CheckOf(key string) string {
	switch {
	case key == LosslessKey:
		return "Config.Lossless"
	case checks.RuleTitle(key) != key:
		return "rule " + checks.RuleTitle(key)
	case key == usercode.Position.FindString(key):
		return "the check at " + key
	}
	return ""
}
