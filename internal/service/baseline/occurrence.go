package baseline

import (
	"slices"

	"trial/internal/service"
	"trial/internal/service/promise"
)

// Occurrence is what one run has shown of an accepted mistake.
type Occurrence struct {
	Entry Entry
	// Records has the ids of the wrong records, and Story the events of the first one.
	Records []string
	Story   []promise.Event
	// Unlisted says that the entry could list the situation of the run, and does not.
	Unlisted bool
	// Later says that the entry accepts the run only because its scenario or timing is newer than the entry.
	Later bool
}

// Add adds a failure with its mistake. f may be nil.
func (o *Occurrence) Add(seen Entry, f *promise.Failure) {
	canList := o.Entry.IsExact() && seen.Drawn != AtRandom && seen.Situation != "" && !service.NamesWindow(seen.Situation)
	o.Unlisted = canList && !o.Entry.Lists(seen.Situation)
	if o.Entry.predates(seen) && !o.Later {
		isCovered := o.Entry.Covers(seen)
		seen.Since = 0
		o.Later = isCovered && !o.Entry.Covers(seen)
	}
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
