package replica

import (
	"slices"

	"trial/engine"
	"trial/engine/kafka/view"
)

// lentFacts is the memory for the facts that each batch causes.
type lentFacts struct {
	appended lent[view.Appended]
	served   lent[view.FetchServed]
	fetched  lent[view.FollowerFetched]
	applied  lent[view.FetchApplied]
	moved    lent[view.HWMoved]
	acked    lent[view.ProduceAcked]
}

// lent is the memory for the facts of one type.
type lent[F engine.Fact] struct {
	fact F
	loan engine.LentFact
}

// lent returns the memory for frequent facts. It must only be called if facts are observed.
func (p *Partition) lent() *lentFacts {
	if p.facts == nil {
		p.facts = new(lentFacts)
	}
	return p.facts
}

// emit emits the fact.
func (l *lent[F]) emit(h engine.Host) {
	if l.loan.Fact == nil {
		l.loan = engine.LentFact{Fact: any(&l.fact).(engine.Fact), Copy: l.copy}
	}
	h.Emit(&l.loan)
}

func (l *lent[F]) copy() engine.Fact {
	switch f := any(&l.fact).(type) {
	case *view.HWMoved:
		f.MaximalISR = slices.Clone(f.MaximalISR)
	case *view.ProduceAcked:
		f.MaximalISR = slices.Clone(f.MaximalISR)
	}
	return l.fact
}
