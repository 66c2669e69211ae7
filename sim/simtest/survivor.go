package simtest

import (
	"cmp"
	"fmt"
	"slices"

	"trial/internal/service/ledger"
	"trial/internal/service/promise"
	"trial/internal/xslices"
	"trial/sim/simtest/internal/memory"
)

// survivor is such a record.
type survivor struct {
	promise.Survivor
	Effects string

	// The second run adds the memory that had the record at the end of its process, and at the end of the run.
	AtKill, AtLast []memory.Holder
	Taken          bool // no memory of the test had it at its effect, whereas a correct service leaves it in a database until then
	HasFakes       bool

	// A run with an erasure adds the memory that still had the record, and whether it has got its effect.
	Left    []memory.Holder
	Reached bool
	needs   *memory.Holder // see trySuspects
}

func (s survivor) isIn(text string) bool {
	return text == s.ID || text == s.Value || ledger.HasID(s.ID, text)
}

func (s survivor) kind() string {
	return fmt.Sprintln(promise.ServiceOf(s.Machine), s.Topic, s.Effects, s.MayBeStored)
}

// inMemory reports whether a real crash would have erased the record. The holder is zero if it is not known.
func (s survivor) inMemory() (memory.Holder, bool) {
	if s.needs != nil {
		return *s.needs, true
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

func (s survivor) subject() string { return "memory of " + promise.ServiceOf(s.Machine) }

// suspects returns the containers into which a service has put the record.
func (s survivor) suspects() []memory.Holder {
	return xslices.Filter(s.AtKill, func(h memory.Holder) bool { return h.Direct && h.OfProcess && !h.Fake && !h.OfTest })
}

// erased returns the suspects from which a control run has removed the record.
func (s survivor) erased() []memory.Holder {
	return xslices.Filter(s.suspects(), func(h memory.Holder) bool { return !slices.Contains(s.Left, h) })
}

func (s survivor) isLost() bool { return !s.Reached && len(s.erased()) > 0 }
