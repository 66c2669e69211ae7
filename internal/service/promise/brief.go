package promise

import (
	"slices"

	"trial/internal/xslices"
)

// briefEvents is the number of events that a short report aims for.
const briefEvents = 6

// Brief returns the lines of the story that lead to the failure, without their indentation. It leaves out what the reason says.
func (f *Failure) Brief() []string {
	s := f.Story
	s.Events, s.releaseDoubt = f.briefEvents(), ""
	s.Facts = xslices.Filter(s.Facts, func(text string) bool {
		code := s.codes[text]
		return code == "" || f.Reason == "" && code != factMoreVaried || code == factUndecoded || code == factUnordered || code == factOld || code == factWaitedInVain || code == FactOutputsCounted
	})
	_, lines := Lines(s.Details())
	return lines
}

// briefEvents drops minor events, the least telling first, until few are left. The way of the record, its commits, the writes to a
// database and the injected faults always stay.
func (f *Failure) briefEvents() []Event {
	events := xslices.Filter(f.Events, func(e Event) bool { return !e.aside || e.Proves })
	var lastDelivery Event
	if i := lastIndex(events, func(e Event) bool { return e.Kind == EvConsumed }); i >= 0 {
		lastDelivery = events[i]
	}
	isMinor := []func(Event) bool{
		func(e Event) bool { return e.Kind == EvFault && e.fault != nil && e.fault.Implied },
		func(e Event) bool { return e.detail && e.Kind != EvFault },
		func(e Event) bool { return e.Kind == EvPositioned && f.Loss != Skipped && f.Loss != AfterBrokerLoss },
		func(e Event) bool { return e.Kind == EvConsumed && e.Again && e.At < lastDelivery.At && f.Missing() },
		func(e Event) bool { return e.Kind == EvRetries || e.Kind == EvRebalance || e.Kind == EvTruncated },
		func(e Event) bool { return e.Kind == EvOutput && f.Reason != "" },
		func(e Event) bool { return e.Kind == EvRemoved || e.Kind == EvRevoked },
		func(e Event) bool {
			return e.Kind == EvStatement && !e.Writes && e.Outcome == succeeded && f.Reason != "" && f.Code != whyLostUpdate
		},
	}
	for _, minor := range isMinor {
		for i := len(events) - 1; i >= 0 && len(events) > briefEvents; i-- {
			if minor(events[i]) && !events[i].Wrong && !events[i].Proves {
				events = slices.Delete(events, i, i+1)
			}
		}
	}
	return events
}

// BlamesWeakAcks reports whether the cause is that the brokers lost a record that was sent with acks=1.
func (f *Failure) BlamesWeakAcks() bool { return f.Code == whyAcks1 }
