package simtest

import (
	"slices"
	"strings"
	"time"

	"trial/internal/xslices"
	"trial/sim/simtest/internal/memory"
)

// A buffer, a cache and a log all have the id of a record. So a control run erases it there at the end of the process, as a real crash
// would. The service needs that memory if the record then gets no effect.

// erasure is the order for such a run. Its survivors are those of one process.
type erasure struct {
	Holders []memory.Holder
	Restore restoring
}

// restoring says which package variables also get their first content back. That can break the replicas that go on.
type restoring int

const (
	noVariables restoring = iota
	theirVariables
	ownVariables
)

// suspects returns the containers into which a service has put the record.
func (s survivor) suspects() []memory.Holder {
	return xslices.Filter(s.AtKill, func(h memory.Holder) bool { return h.Direct && h.OfProcess && !h.Fake && !h.OfTest })
}

// erased returns the suspects from which a control run has removed the record.
func (s survivor) erased() []memory.Holder {
	return xslices.Filter(s.suspects(), func(h memory.Holder) bool { return !slices.Contains(s.Left, h) })
}

func (s survivor) isLost() bool { return !s.Reached && len(s.erased()) > 0 }

// trySuspects returns the survivors of one process without their harmless holders, or else one survivor with the holder that it needs.
// They stay as they are if all control runs break.
func (r *runner) trySuspects(a attempt, list []survivor) []survivor {
	suspects := slices.Concat(xslices.Map(list, survivor.suspects)...)
	if len(suspects) == 0 {
		return list
	}
	after := r.erase(a, list, erasure{suspects, theirVariables})
	if after == nil {
		after = r.erase(a, list, erasure{suspects, noVariables})
	}
	if after == nil || slices.ContainsFunc(after, survivor.isLost) { // another variable may keep a restart from reading its store
		fresh := r.erase(a, list, erasure{suspects, ownVariables})
		if after == nil || fresh != nil && !slices.ContainsFunc(fresh, survivor.isLost) {
			after = fresh
		}
	}
	for i, s := range after {
		if s.isLost() {
			s.needs = r.neededOf(a, list[i], s.erased())
			return []survivor{s}
		}
		list[i].AtKill = xslices.Filter(s.AtKill, func(h memory.Holder) bool { return !slices.Contains(s.erased(), h) })
	}
	return list
}

// neededOf chooses the holder that a report names.
func (r *runner) neededOf(a attempt, s survivor, holders []memory.Holder) *memory.Holder {
	for _, h := range holders[1:] {
		after := r.erase(a, []survivor{s}, erasure{[]memory.Holder{h}, theirVariables})
		if slices.ContainsFunc(after, survivor.isLost) {
			return &h
		}
	}
	return &holders[0]
}

// erase makes a control run. It returns nil if that crashes, or fails before an effect is due.
func (r *runner) erase(a attempt, list []survivor, e erasure) []survivor {
	a.probe = &probeOrder{Erasure: &e, Survivors: xslices.Map(list, func(s survivor) survivor {
		s.Left = s.AtKill
		return s
	})}
	o := r.repeat(a, "")
	isEarly := func(s survivor) bool { return !s.Reached && o.key() != "" && time.Duration(o.fails[0].at) <= s.Done }
	if slices.ContainsFunc(o.Examined, isEarly) {
		return nil
	}
	return o.Examined
}

// erase obeys the erasure, in the process of the control run.
func (p *probe) erase() {
	e := p.Erasure
	p.heap.Erase(p.mains, e.Holders, p.blot)
	p.first.RestoreSome(func(variable string, ofLibrary bool) bool {
		isTheirs := slices.ContainsFunc(e.Holders, func(h memory.Holder) bool { return h.Variable == variable })
		return !ofLibrary && (e.Restore == ownVariables || e.Restore == theirVariables && isTheirs)
	})
	found, _ := p.holders()
	for i := range p.Survivors {
		p.Survivors[i].Left = found[i]
	}
}

// blot overwrites the survivors in a text. It keeps what surrounds an id, so that the service can still parse the text.
func (p *probe) blot(text string) string {
	for _, s := range p.Survivors {
		if !s.isIn(text) {
			continue
		}
		part := s.ID
		if !strings.Contains(text, part) {
			part = text
		}
		text = strings.ReplaceAll(text, part, strings.Repeat("_", len(part)))
	}
	return text
}

// noteReached marks the survivors of an erasure that have the id of an effect.
func (e *Effects) noteReached(id string) {
	if e.c.live == nil || e.c.live.probe == nil || e.c.live.probe.Erasure == nil {
		return
	}
	e.c.live.probe.mu.Lock()
	defer e.c.live.probe.mu.Unlock()
	list := e.c.live.probe.Survivors
	for i, s := range list {
		list[i].Reached = s.Reached || s.Effects == e.name && s.ID == id
	}
}
