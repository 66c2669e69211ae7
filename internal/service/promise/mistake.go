package promise

import (
	"cmp"
	"slices"
	"strings"

	"trial/internal/service"
	"trial/internal/xslices"
)

// Cause is a mistake that a run has proved. One change of the service removes all failures with that cause. JSON has its values.
type Cause string

const (
	earlyRelease     Cause = "early-release" // a commit, an acceptance or a response during the work
	startsAtEnd      Cause = "starts-at-end"
	weakAcks         Cause = "weak-acks"
	notDurable       Cause = "not-durable"
	noDeadLetters    Cause = "no-dead-letters"
	missedTruncation Cause = "missed-truncation"
	noRewind         Cause = "no-rewind" // after a transaction has failed
	reusedSequence   Cause = "reused-sequence"

	notIdempotent     Cause = "not-idempotent" // an effect outside Kafka
	changingKey       Cause = "changing-idempotency-key"
	producerRetries   Cause = "producer-not-idempotent"
	noFinalCommit     Cause = "no-commit-at-revocation"
	lowCommit         Cause = "commit-too-low" // of the finished record, and not of the next one
	noTransaction     Cause = "no-transaction"
	outputOutside     Cause = "output-outside-transaction"
	offsetsOutside    Cause = "offsets-outside-transaction"
	writtenAgain      Cause = "written-again"
	noFencing         Cause = "no-fencing" // KIP-447
	readsUncommitted  Cause = "reads-uncommitted"
	worksAfterLoss    Cause = "works-after-revocation"
	orderInShareGroup Cause = "order-in-share-group"
)

// Causes has all causes. A file of mistakes may have no other one.
var Causes = []Cause{earlyRelease, startsAtEnd, weakAcks, notDurable, noDeadLetters, missedTruncation, noRewind, reusedSequence, notIdempotent, changingKey,
	producerRetries, noFinalCommit, lowCommit, noTransaction, outputOutside, offsetsOutside, writtenAgain, noFencing, readsUncommitted, worksAfterLoss, orderInShareGroup}

// IsEarlyRelease reports whether the cause is a commit, an acceptance or a response during the work.
func (c Cause) IsEarlyRelease() bool { return c == earlyRelease }

// Step is where a record was lost. Several mistakes can lose records at the same step. JSON has its values.
type Step string

const (
	inLog       Step = "log"       // the brokers do not have it any more
	atDelivery  Step = "delivery"  // the consumers have skipped it, or wait for it
	atRelease   Step = "release"   // a commit, an acceptance or a response
	atRejection Step = "rejection" // a share group has archived it
	atOutput    Step = "output"
	inStore     Step = "store"
	// atReleaseOrInStore is either step: a power failure may have destroyed the effect before a check could see it.
	atReleaseOrInStore Step = "release-or-store"
)

// LossSteps has all steps.
var LossSteps = []Step{inLog, atDelivery, atRelease, atRejection, atOutput, inStore, atReleaseOrInStore}

// includes reports whether a loss at another step may be one at this step.
func (s Step) includes(other Step) bool {
	return s == other || s == atReleaseOrInStore && (other == atRelease || other == inStore)
}

// Mistake identifies what is wrong with a service. It depends on no wording, time, record, replica or broker, so failures of
// different runs and hunts can be compared. Its JSON keys must not change.
type Mistake struct {
	Kind    Symptom `json:"kind"`
	Promise string  `json:"promise,omitempty"`
	Subject string  `json:"subject,omitempty"`
	Service string  `json:"service,omitempty"`
	Step    Step    `json:"step,omitempty"`
	Cause   Cause   `json:"cause,omitempty"`
	// Needs has the families of the faults of the run, sorted.
	Needs []service.Family `json:"needs,omitempty"`
}

// Mistake returns that of a failure under faults of some families.
func (f *Failure) Mistake(needs []service.Family) Mistake {
	m := Mistake{Kind: f.Kind, Promise: f.Promise, Service: f.Service, Cause: f.Advice.Cause, Needs: xslices.Union(needs)}
	if f.Kind != NotWorking { // its subject is the form of a message
		m.Subject = f.Subject
	}
	if f.Weakness != nil {
		m.Service, m.Cause = "", ""
	} else if f.Missing() {
		m.Step = f.step()
	}
	return m
}

// Explains reports whether another failure needs no further mistake than m. Only some runs with a mistake prove its cause. Without
// two causes, the other failure must be wrong at the same step, and have met all faults that m needs.
func (m Mistake) Explains(other Mistake) bool {
	otherSymptom := m.Kind != other.Kind || m.Promise != other.Promise || m.Subject != other.Subject
	otherService := m.Service != other.Service && m.Service != "" && other.Service != ""
	switch {
	case otherSymptom || otherService:
		return false
	case m.Cause != "" && other.Cause != "":
		return m.Cause == other.Cause
	}
	lacks := func(f service.Family) bool { return !slices.Contains(other.Needs, f) }
	sameStep := m.Step.includes(other.Step) || other.Step.includes(m.Step)
	return sameStep && !slices.ContainsFunc(m.Needs, lacks)
}

// Learn takes over the cause, the step and the service from a mistake that m explains, if only its run has shown them. So one failure that
// proves little cannot stand for two that are known to differ.
func (m *Mistake) Learn(other Mistake) {
	if m.Step.includes(other.Step) {
		m.Step = other.Step
	}
	m.Cause, m.Service = cmp.Or(m.Cause, other.Cause), cmp.Or(m.Service, other.Service)
}

// String returns a name for the mistake. Mistakes with the same name explain each other.
func (m Mistake) String() string {
	var details []string
	add := func(preposition, value string) {
		if value != "" {
			details = append(details, joinWords(preposition, value))
		}
	}
	add("", joinWords(string(m.Kind), m.Subject))
	add("in", m.Service)
	add("by", string(m.Cause))
	if m.Cause == "" {
		add("at the", string(m.Step))
		add("under", strings.Join(xslices.Map(m.Needs, func(f service.Family) string { return string(f) }), "+"))
	}
	return joinWords(m.Promise, "("+strings.Join(details, ", ")+")")
}
