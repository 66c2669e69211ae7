package report

import (
	"trial/sim/service/causes"
	"trial/sim/service/identity"
	"trial/sim/service/promise"
	"trial/try/internal/ruling"
)

// Breach is a failure as JSON has it.
type Breach struct {
	Kind     promise.Symptom `json:"kind"`
	Promise  string          `json:"promise,omitempty"`
	Service  string          `json:"service,omitempty"`
	Replica  string          `json:"replica,omitempty"`
	Record   *BreachRecord   `json:"record,omitempty"`
	Headline string          `json:"headline"`
	Caveats  []string        `json:"caveats,omitempty"` // why the service may not be to blame
	// Why is the cause in words, and Code identifies it. Both are omitted unless the run establishes one. A service that
	// does not work has only Code, because its headline gives the cause.
	Why  string       `json:"why,omitempty"`
	Code promise.Code `json:"code,omitempty"`
	// Cause is the class of bug.
	Cause    identity.Cause `json:"cause,omitempty"`
	NamesBug bool           `json:"namesBug,omitempty"` // Why ends with a known bug of a library
	Loss     causes.Loss    `json:"loss,omitempty"`
	// Expected and Actual are the values that the guarantee compared.
	Expected string `json:"expected,omitempty"`
	Actual   string `json:"actual,omitempty"`
	// Affected records out of Checked ones break the guarantee.
	Affected int `json:"affected,omitempty"`
	Checked  int `json:"checked,omitempty"`

	Events []Event          `json:"events"`
	Facts  []promise.Remark `json:"facts,omitempty"`
	Doubts []promise.Remark `json:"doubts,omitempty"`
	// Story has the lines that follow the cause and the code in a report, and ShortStory those of a short report.
	Story      []string `json:"story,omitempty"`
	ShortStory []string `json:"shortStory,omitempty"`
}

// BreachRecord is the record or the request of a failure.
type BreachRecord struct {
	Topic     string `json:"topic"`
	Partition int    `json:"partition"`
	Offset    int64  `json:"offset"`
	Key       string `json:"key"`
}

// Event is a line of a story.
type Event struct {
	AtMs  int64  `json:"atMs"`
	Text  string `json:"text"`
	Wrong bool   `json:"wrong,omitempty"`
	// Proves says that the event is evidence for the cause.
	Proves bool `json:"proves,omitempty"`
	promise.Data
}

func breachOf(f *ruling.Failure) *Breach {
	b := &Breach{Kind: f.Kind, Promise: f.Promise, Headline: f.Headline, Caveats: f.Caveats, Events: []Event{}}
	b.Service, b.Replica = f.Service, f.Replica
	b.Why, b.Loss, b.ShortStory = f.Reason, f.Loss, f.Brief()
	b.Code, b.Cause, b.NamesBug = f.Code, f.ProvenCause(), f.NamesBug
	b.Expected, b.Actual, b.Affected, b.Checked = f.Expected, f.Actual, f.Affected, f.Checked
	b.Facts, b.Doubts = f.Facts, f.Doubts
	_, b.Story = promise.Lines(f.Story.Details())
	if x := f.Record; x.Topic != "" {
		b.Record = &BreachRecord{x.Topic, x.Partition, x.Offset, x.Key}
	}
	for _, e := range f.Events {
		b.Events = append(b.Events, Event{e.At.Milliseconds(), e.Text, e.Wrong, e.Proves, e.Data})
	}
	return b
}
