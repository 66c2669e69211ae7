package promise

import (
	"fmt"
	"slices"
	"strings"

	"trial/checks"
	"trial/clock"
	"trial/engine/kafka/weakness"
	"trial/internal/data/xslices"
	"trial/sim/service/causes"
	"trial/sim/service/ledger"
)

// This file decides whether one of Kafka's weaknesses is to blame for a failure. weakness_range.go has the ranges.

// Weakness is one of Kafka's weaknesses, with the range in which it has caused a failure.
type Weakness struct {
	Kind  weakness.Kind
	Where string
	// Unreplicated says that the partition has one replica, so the test's own settings let any broker fault reach the weakness.
	Unreplicated bool
}

// Name returns the name of the weakness in a headline.
func (w *Weakness) Name() string { return "Kafka's weakness " + string(w.Kind) }

// Cause says where the weakness took effect, and what Kafka does there.
func (w *Weakness) Cause() string {
	return fmt.Sprintf("%s took effect in %s: %s", w.Name(), w.Where, w.Kind.Row().Effect)
}

// Helps says what helps on real Kafka.
func (w *Weakness) Helps() string {
	if w.Unreplicated {
		return "give this partition more than one replica; " + w.Kind.Row().Helps
	}
	return w.Kind.Row().Helps
}

// Unavoidable reports whether no design and no setting prevents the weakness. w may be nil.
func (w *Weakness) Unavoidable() bool { return w != nil && !w.Kind.Row().Avoidable && !w.Unreplicated }

// AffectingClients returns the weaknesses that can make a user's check fail. The others stay inside the brokers.
func AffectingClients(all []checks.Weakness) []checks.Weakness {
	return xslices.Filter(all, func(x checks.Weakness) bool {
		hasRecords := x.Name != "" && !strings.HasPrefix(x.Name, "__") && (lacksMarker(&x) || x.Kind == weakness.RestoredRecords)
		return hasRecords || x.Group != "" || hasOffsets(&x) || blocksPartition(&x)
	})
}

// Unrelated returns a sentence for a failure that none of the weaknesses is known to have caused. It is "" if there are none.
func Unrelated(affecting []checks.Weakness) string {
	if len(affecting) == 0 {
		return ""
	}
	x := &affecting[0]
	return fmt.Sprintf("Kafka's weakness %s took effect in %s, but the run does not show that it caused this failure", x.Kind, x.Where())
}

// knownWeaknesses caches Stage.Weaknesses, which is slow, for one instant.
type knownWeaknesses struct {
	at   clock.Instant
	list []checks.Weakness
}

func (w *Witness) weaknesses() []checks.Weakness {
	if now := w.Stage.Now(); !w.OtherEngine && now != w.known.at { // other engines report none
		w.known = knownWeaknesses{now, AffectingClients(w.Stage.Weaknesses())}
	}
	return w.known.list
}

// blamed describes a weakness that has caused a failure. It returns nil for nil.
func (w *Witness) blamed(x *checks.Weakness) *Weakness {
	if x == nil {
		return nil
	}
	p := partitionOf(x)
	return &Weakness{x.Kind, x.Where(), x.Name != "" && len(w.Stage.Replicas(p.Topic, int32(p.Number))) == 1}
}

// blameKafka returns the weakness that explains the failure that Broken has found, if weaknesses explain every wrong record. Otherwise it
// returns nil, and moves the check to the first wrong record outside their ranges, so that they hide no bug of the service.
func (b *Check) blameKafka(w *Witness) (first *Weakness) {
	if b.record.Topic == "" || len(w.weaknesses()) == 0 {
		return nil
	}
	rest := *b
	ranges := newRanges(w, &rest, rest.Ledger(w, nil))
	for rest.inRange = map[string]bool{}; ; {
		found := xslices.Map(ranges.explain(), w.blamed)
		if len(found) == 0 {
			*b = rest
			return nil
		}
		for _, x := range found {
			if first == nil || first.Unavoidable() && !x.Unavoidable() { // an unavoidable one must not excuse the others
				first = x
			}
		}
		rest.record, rest.before, rest.at, rest.violating, rest.headline, rest.affected, rest.checked = Record{}, nil, nil, nil, "", 0, 0
		if !rest.Broken() {
			return first
		}
	}
}

// BlameKafka sets Failure.Weakness if one of Kafka's weaknesses keeps an instance from working; Check.Explain does that for records. If
// the failure has none, it adds a fact about those that took effect in the run.
func (w *Witness) BlameKafka(f *Failure) {
	if f.Kind == BrokenRule || len(w.weaknesses()) == 0 {
		return
	}
	if slices.Contains([]Symptom{Stopped, Crashing, Rebalancing, Looping}, f.Kind) {
		f.Weakness = w.blamed(xslices.Find(w.weaknesses(), func(x *checks.Weakness) bool { return w.waitsForOffsets(x, f.Replica) > 0 }))
	}
	if f.Weakness == nil {
		f.Facts = xslices.AppendNew(slices.Clip(f.Facts), Remark{Text: Unrelated(w.weaknesses())})
	}
}

// TellWeakness replaces the cause and the advice of a failure with those of its weakness. No instance is to blame then.
func (f *Failure) TellWeakness() {
	w := f.Weakness
	f.Reason, f.Code, f.Advice, f.Service = w.Cause(), Code(w.Kind), Advice{Text: w.Helps()}, ""
	f.Events, f.Doubts, f.why = slices.Clone(f.Events), nil, causes.Explanation{Waits: f.Loss == causes.StillWaiting}
	for i := range f.Events {
		f.Events[i].Wrong = false
	}
}

// Withholding returns the weakness that keeps records from the consumers on some machines. It is nil unless weaknesses explain all of them.
func (w *Witness) Withholding(missing Records, machines []string) *Weakness {
	if len(missing) == 0 || len(w.weaknesses()) == 0 {
		return nil
	}
	ranges := newRanges(w, nil, &ledger.Ledger{History: &w.History, Effects: xslices.Map(machines, func(name string) Effect { return Effect{Machine: name} })})
	found := xslices.Map(missing, ranges.withholding)
	if slices.Contains(found, nil) {
		return nil
	}
	return w.blamed(found[0])
}

// Impairing returns the weakness that keeps a partition from having a leader and a full ISR, or nil. Only chosen partitions count.
func (w *Witness) Impairing(chosen func(topic string, partition int) bool) *Weakness {
	return w.blamed(xslices.Find(w.weaknesses(), func(x *checks.Weakness) bool {
		p := partitionOf(x)
		return w.impairs(x) && chosen(p.Topic, p.Number)
	}))
}

// Holding returns the weakness that holds back the last stable offset of a partition, or nil.
func (w *Witness) Holding(topic string, partition int) *Weakness {
	return w.blamed(xslices.Find(w.weaknesses(), func(x *checks.Weakness) bool { return x.Open && isIn(x, Record{Topic: topic, Partition: partition}) }))
}
