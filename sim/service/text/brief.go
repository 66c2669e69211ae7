package text

import (
	"slices"
	"time"

	"trial/internal/data/xslices"
	"trial/sim/service/causes"
	"trial/sim/service/ledger"
)

// alwaysShown are the facts that a short report has even with a cause.
var alwaysShown = []causes.Code{"", causes.FactUndecoded, causes.FactUnordered, causes.FactOld, causes.FactWaitedInVain, causes.FactOutputsCounted}

// Brief returns the part of a story that leads to its failure, without what the cause says. The cause and the loss may be "".
func (s Story) Brief(cause causes.Code, loss causes.Loss) Story {
	const most = 6
	s.Facts = xslices.Filter(s.Facts, func(r Remark) bool {
		return slices.Contains(alwaysShown, r.Code) || cause == "" && r.Code != causes.FactMoreVaried
	})
	s.Doubts = xslices.Filter(s.Doubts, func(r Remark) bool { return r.Code != causes.DoubtInFlight })
	s.Events = xslices.Filter(s.Events, func(e Event) bool { return !e.source().Aside || e.Proves })
	var lastDelivery time.Duration
	if i := xslices.LastIndex(s.Events, func(e Event) bool { return e.Kind == ledger.Consumed }); i >= 0 {
		lastDelivery = s.Events[i].At
	}
	// The least telling events go first. The way of the record, its commits, the writes to a database and the injected faults stay.
	for _, isMinor := range []func(Event) bool{
		func(e Event) bool { return e.Kind == ledger.FaultInjected && e.fault() != nil && e.fault().Implied },
		func(e Event) bool { return e.source().Minor && e.Kind != ledger.FaultInjected },
		func(e Event) bool {
			return e.Kind == ledger.Positioned && loss != causes.Skipped && loss != causes.AfterBrokerLoss
		},
		func(e Event) bool { return e.Kind == ledger.Consumed && e.Again && e.At < lastDelivery && loss != "" },
		func(e Event) bool {
			return e.Kind == ledger.Repeats || e.Kind == ledger.Rebalance || e.Kind == ledger.Truncated
		},
		func(e Event) bool { return e.Kind == ledger.Output && cause != "" },
		func(e Event) bool { return e.Kind == ledger.Removed || e.Kind == ledger.Revoked },
		func(e Event) bool {
			return e.Kind == ledger.Statement && !e.Writes && e.Outcome == ledger.Succeeded && cause != "" && cause != causes.LostUpdate
		},
	} {
		s.Events = shortened(s.Events, most, func(e Event) bool { return isMinor(e) && !e.Wrong })
	}
	return s
}
