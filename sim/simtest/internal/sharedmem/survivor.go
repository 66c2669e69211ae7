package sharedmem

import (
	"cmp"
	"fmt"
	"slices"

	"trial/internal/data/xslices"
	"trial/sim/service/ledger"
	"trial/sim/service/promise"
	"trial/sim/simtest/internal/memory"
)

// Survivor is a record that has got its effect after the end of the process that consumed it, without a redelivery.
type Survivor struct {
	promise.Survivor
	Effects string

	// The second run adds the memory that had the record at the end of its process, and at the end of the run.
	AtKill, AtLast []memory.Holder
	Taken          bool // no memory of the test had it at its effect, whereas a correct service leaves it in a database until then
	HasFakes       bool

	// A run with an erasure adds the memory that still had the record, and whether it has got its effect.
	Left    []memory.Holder
	Reached bool
	Needs   *memory.Holder // without which it got no effect in a control run
}

func (s Survivor) isIn(text string) bool {
	return text == s.ID || text == s.Value || ledger.HasID(s.ID, text)
}

// Kind is equal for survivors that probably have the same holder.
func (s Survivor) Kind() string {
	return fmt.Sprintln(promise.ServiceOf(s.Machine), s.Topic, s.Effects, s.MayBeStored)
}

// InMemory reports whether a real crash would have erased the record. The holder is zero if it is not known.
func (s Survivor) InMemory() (memory.Holder, bool) {
	if s.Needs != nil {
		return *s.Needs, true
	}
	others := xslices.Filter(s.AtKill, func(h memory.Holder) bool { return !h.Fake && (!h.OfTest || s.Taken) })
	for _, h := range others {
		if isBuffer := h.Direct && !slices.Contains(s.AtLast, h); isBuffer { // a cache or a log keeps the record
			return h, true
		}
	}
	inFake := len(others) < len(s.AtKill) || len(others) == 0 && s.HasFakes
	return cmp.Or(others...), !s.MayBeStored && !inFake
}

// Subject is that of its coverage gap.
func (s Survivor) Subject() string { return "memory of " + promise.ServiceOf(s.Machine) }

// Suspects returns the containers into which a service has put the record.
func (s Survivor) Suspects() []memory.Holder {
	return xslices.Filter(s.AtKill, func(h memory.Holder) bool { return h.Direct && h.OfProcess && !h.Fake && !h.OfTest })
}

// Erased returns the suspects from which a control run has removed the record.
func (s Survivor) Erased() []memory.Holder {
	return xslices.Filter(s.Suspects(), func(h memory.Holder) bool { return !slices.Contains(s.Left, h) })
}

// IsLost reports whether erasing the record has cost it its effect.
func (s Survivor) IsLost() bool { return !s.Reached && len(s.Erased()) > 0 }

// Findings are the signs of shared memory in a run.
type Findings struct {
	Survivors, Examined []Survivor // the latter are those of its probe
	Ended               string     // the first machine of a service whose process has ended
	Redelivered         bool       // a record has come again after such an end, without a second effect
	Shared              string     // see Obstacle
}
