package recording

import (
	"cmp"
	"slices"
	"time"

	"trial/checks/wiretap"
	"trial/internal/data/xslices"
)

// Placement says where a leader appended a record.
type Placement struct {
	In     wiretap.Partition
	Offset int64
	Leader string
	At     time.Duration
	// A leader may not know yet that it was replaced. So an election also counts if it is after Since, or has a higher Epoch.
	Since time.Duration
	Epoch int32
	// IsGone reports whether nobody saw the record after a time. Only then does a truncation prove a loss.
	IsGone func(time.Duration) bool
}

// Fate is what the brokers did with an appended record. Reports on services and on cluster runs both tell it.
type Fate struct {
	// Steps are the events that took the record from a log, in order: Election, Deletion, and each truncation or recovery of a replica
	// that had it.
	Steps []BrokerEvent
	// Election made the first leader without the record. Its Offset is above that of the record if it had another one there.
	Election *BrokerEvent
	Deletion *BrokerEvent // by retention or DeleteRecords, before any loss
	Shrunk   *BrokerEvent // the ISR shrank to the leader, and stayed so until the loss
	// Gone is when a log without the record replaced that of its leader, or 0.
	Gone time.Duration
}

// FateOf follows a record through the events of the brokers.
func FateOf(events []BrokerEvent, a Placement) (f Fate) {
	holders := []string{a.Leader}
	var latest *BrokerEvent // election
	elect := func(e *BrokerEvent) { f.Election, f.Gone, f.Steps = e, cmp.Or(f.Gone, e.At), append(f.Steps, *e) }
	isLater := func(e *BrokerEvent) bool {
		return e.Epoch > a.Epoch || e.At > a.Since || e.At == a.Since && e.Node != a.Leader
	}
	for i := range events {
		switch e, had := &events[i], slices.Index(holders, events[i].Node); {
		case e.In != a.In:
		case e.Kind == Elected && latest != nil && e.Epoch == latest.Epoch && e.Node == latest.Node:
			// A leader that has crashed resumes its epoch until it has the newer metadata. That is no election.
		case e.Kind == Elected:
			if latest = e; f.Election == nil && e.Offset <= a.Offset && isLater(e) {
				elect(e)
			}
		case e.At < a.At:
		case e.Kind == Copied && e.Epoch == a.Epoch && e.Offset <= a.Offset && a.Offset < e.End:
			holders = xslices.AppendNew(holders, e.Node)
		case e.Kind == Truncated && e.Offset <= a.Offset && a.Offset < e.End && had >= 0:
			if f.Election == nil && latest != nil && latest.Node != e.Node && isLater(latest) && a.IsGone(e.At) {
				elect(latest)
			}
			holders, f.Steps = slices.Delete(holders, had, had+1), append(f.Steps, *e)
		case e.Kind == Recovered && e.Offset <= a.Offset && had >= 0:
			if holders, f.Steps = slices.Delete(holders, had, had+1), append(f.Steps, *e); e.Node == a.Leader {
				f.Gone = cmp.Or(f.Gone, e.At)
			}
		case e.Kind == Deleted && a.Offset < e.Offset && f.Deletion == nil && f.Gone == 0:
			f.Deletion, f.Steps = e, append(f.Steps, *e)
		}
	}
	f.Shrunk = shrinking(events, a, f.Gone)
	return f
}

// shrinking returns the change that left a leader alone in the ISR until a time, or nil. Each broker reports each change.
func shrinking(events []BrokerEvent, a Placement, until time.Duration) (alone *BrokerEvent) {
	var previous BrokerEvent
	for _, e := range events {
		switch {
		case e.Kind != ISRChanged || e.In != a.In || e.Offset <= previous.Offset:
			continue
		case e.At >= until || e.At > a.At && e.Node != a.Leader:
			return alone
		case e.InSync != 1 || e.Node != a.Leader:
			alone = nil
		case previous.InSync > 1 || previous.InSync == 1 && previous.Node != e.Node:
			alone = &e
		}
		previous = e
	}
	return alone
}
