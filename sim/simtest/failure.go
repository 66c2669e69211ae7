package simtest

import (
	"strings"

	"trial/clock"
	"trial/internal/report/overview"
	"trial/internal/service/baseline"
	"trial/internal/service/identity"
	"trial/internal/service/promise"
)

// failure is one failed check. Shrinking looks for a failure with the same key.
type failure struct {
	Key  string
	At   clock.Instant
	Text string
}

// String returns the text with the time after its first line.
func (f failure) String() string {
	first, rest, long := strings.Cut(f.Text, "\n")
	if f.At != unknown && f.Key != losslessKey { // a loss shows only in the final read
		first += " (at " + ms(f.At) + ")"
	}
	if long {
		first += "\n" + rest
	}
	return first
}

// Breaks implements verdict.Failure.
func (f *failure) Breaks() (promise string, round int) { return f.Key, 1 }

// ms formats an instant, rounded to milliseconds.
func ms(at clock.Instant) string { return clock.Ms(at.Ms()).String() }

// unknown is the time of a failure outside virtual time.
const unknown = -1

// panicRule is violated by a program that panics.
const panicRule = "ASSERT"

// panicKey begins the key of a panic in the function or a service. Its position follows.
const panicKey = "panic "

// misuseKey begins the key of a call that is wrong with any seed, such as a fault with a typo. Such a failure is not stored.
const misuseKey = "misuse "

// failedT begins the key of a failure that was reported with a testing.T. Its position follows, if that is known.
const failedT = "testing.T"

// The keys of runs that real time has ended. The position of a goroutine can follow frozenKey.
const (
	frozenKey = "frozen"
	timedOut  = "timeout"
)

// clientLock is the key of a run that only the patched runtime can continue. It says nothing about the user's code.
const clientLock = "client lock"

// cClient is the key of a run with a Kafka client that is written in C. It says nothing about the user's code.
const cClient = "cgo"

// noProcess is the key of a run whose process could not start, or was killed from outside.
const noProcess = "process"

// unsimulated is the key of a run that has failed because of something that a test cannot simulate. It says nothing about the service.
const unsimulated = "not simulated"

// losslessKey is the key of a run in which the brokers have lost records without violating a rule.
const losslessKey = "lossless"

// permittedLoss follows the number of lost records in the text of that failure, if a setting is to blame.
const permittedLoss = ", as the configuration permits"

// weaknessKey begins the key of such a failure, so that shrinking never turns a bug of the service into it.
const weaknessKey = "weakness "

func keyWith(w *promise.Weakness, key string) string {
	if w == nil {
		return key
	}
	return weaknessKey + string(w.Kind) + " " + key
}

func isKafkas(f failure) bool { return strings.HasPrefix(f.Key, weaknessKey) }

// tooLong is the message of tooSlow.
const tooLong = "go test's -timeout interrupted this run: raise -timeout, or run fewer seeds"

// Why a run can't be simulated.
const (
	realServerText = "A real database or another real server is not simulated: all runs share its data, and virtual time stops until it responds. " +
		"Use Cluster.Transaction or a fake in its place, or run the whole program beside its database with try.Test"
	outerGroupText = "a sync.WaitGroup that is a package variable, or is used outside the run"
)

// realClock is the subject of the coverage gap for a call that got real time.
const realClock = "real clock"

// brief is a violated guarantee as go test prints it. The HTML report uses the whole text of the failure.
type brief struct {
	Text   string
	Faults promise.Faults // that its events show
	// TellsLoss is set if its cause and events already show how the brokers lost a record.
	TellsLoss bool
	Told      *overview.Story   // for the HTML report
	Codes     []string          // for Config.WantCode
	Weakness  *promise.Weakness // nil unless Kafka is to blame
}

// ownMistake returns that of a failure that is no broken promise. It has only its place in the test.
func ownMistake(place string, faults tally) baseline.Entry {
	return baseline.Entry{Kind: promise.NotWorking, Subject: place, Harm: identity.NoHarmShown.Name(), Needs: faults.Families()}
}

// failedWith returns the outcome of a run that has nothing but a failure.
func failedWith(key string, at clock.Instant, text string) outcome {
	return outcome{journal: journal{Fails: []failure{{key, at, text}}}}
}
