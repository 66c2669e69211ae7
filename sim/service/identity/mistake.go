package identity

import (
	"cmp"
	"slices"
	"strings"

	"trial/internal/data/xslices"
	"trial/sim/service"
)

// Cause names a class of bug, such as "not-idempotent". It comes from the explanation, so it only labels and groups the failures of a
// search. No stored entry is matched by it.
type Cause string

// EarlyRelease is a commit, an acknowledgement or a response during the work. The ledger shows it without any explanation.
const EarlyRelease Cause = "early-release"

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
			details = append(details, strings.TrimSpace(preposition+" "+value))
		}
	}
	add("", strings.TrimSpace(string(m.Kind)+" "+m.Subject))
	add("in", m.Service)
	add("by", string(m.Cause))
	if m.Cause == "" {
		add("at the", string(m.Step))
		add("under", strings.Join(xslices.Map(m.Needs, func(f service.Family) string { return string(f) }), "+"))
	}
	return strings.TrimSpace(m.Promise + " (" + strings.Join(details, ", ") + ")")
}
