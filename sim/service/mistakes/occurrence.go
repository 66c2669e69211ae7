package mistakes

import (
	"slices"

	"trial/sim/service"
	"trial/sim/service/promise"
)

// Occurrence is what one run has shown of an accepted mistake.
type Occurrence struct {
	Entry Entry
	// Records has the ids of the wrong records, and Story the events of the first one.
	Records []string
	Story   []promise.Event
	// Unlisted says that the entry could list the situation of the run, and does not.
	Unlisted bool
}

// Add adds a failure with its mistake. f may be nil.
func (o *Occurrence) Add(seen Entry, f *promise.Failure) {
	canList := o.Entry.IsExact() && seen.Drawn != AtRandom && seen.Situation != "" && !service.NamesWindow(seen.Situation)
	o.Unlisted = canList && !o.Entry.Lists(seen.Situation)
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
