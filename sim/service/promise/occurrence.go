package promise

import (
	"slices"

	"trial/sim/service"
	"trial/sim/service/baseline"
)

// Occurrence is what one run has shown of an accepted mistake.
type Occurrence struct {
	Entry baseline.Entry
	// Records has the ids of the wrong records, and Story the events of the first one.
	Records []string
	Story   []Event
	// Unlisted says that the entry could list the situation of the run, and does not.
	Unlisted bool
	// Later says that the entry accepts the run only because its scenario or timing is newer than the entry.
	Later bool
}

// Add adds a failure with its mistake. f may be nil.
func (o *Occurrence) Add(seen baseline.Entry, f *Failure) {
	canList := o.Entry.IsExact() && seen.Drawn != baseline.AtRandom && seen.Situation != "" && !service.NamesWindow(seen.Situation)
	o.Unlisted = canList && !o.Entry.Lists(seen.Situation)
	o.Later = o.Later || o.Entry.CoversOnlyByAge(seen)
	if f == nil {
		return
	}
	if o.Story == nil {
		o.Story = f.Events
	}
	if f.Record.Topic != "" && !slices.Contains(o.Records, f.Record.ID()) {
		o.Records = append(o.Records, f.Record.ID())
	}
}
