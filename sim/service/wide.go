package service

import (
	"slices"
	"strings"

	"trial/clock"
	"trial/faults"
	"trial/faults/catalog"
	"trial/internal/data/xslices"
	"trial/internal/text/phrase"
)

// Some mistakes need more connections or partitions than the usual cluster has. So a part of the situations runs in a wide one.

const (
	wideBrokers, widePartitions = 8, 30
	// longestWide keeps long faults in the usual cluster. An idle second of the wide one costs about three times as much.
	longestWide = clock.Minute
)

// IsWide reports whether a shape is that of the wide cluster, which many runs share.
func (r Round) IsWide() bool {
	return len(r) > 0 && !slices.ContainsFunc(r, func(f faults.Fault) bool { return BrokersOf(f) != wideBrokers && PartitionsOf(f) != widePartitions })
}

// Faults returns the round of a run of the situation.
func (s Situation) Faults() Round { return slices.Concat(s.Size, s.Round) }

// AtUsualSize returns the situation without the wide cluster.
func (s Situation) AtUsualSize() Situation {
	s.Size = nil
	return s
}

// hasShape reports whether the situation is written for its own numbers.
func (s Situation) hasShape() bool { return slices.ContainsFunc(s.Round, IsShape) }

// WithoutFaults returns the situation that shows whether the services work at all in the cluster of this one.
func (s Situation) WithoutFaults() Situation {
	return Situation{Family: Shapes, Name: "the wide cluster without faults", Round: s.Size, Advisory: true, rank: rare}
}

// Wide returns the events of the wide cluster, or nil if there is none. They follow from the first map, so all runs share them.
func (s *Search) Wide() Round {
	if s.wide != nil {
		return *s.wide
	}
	var size Round
	usesKafka := slices.ContainsFunc(s.Map.Services, func(v Service) bool { return len(v.Requests) > 0 })
	add := func(may bool, n int, unit string) {
		if may && usesKafka && s.Setting.Has(AllFaults) {
			size = append(size, faults.Fault{Action: StartWith, Detail: phrase.Count(n, unit)})
		}
	}
	add(s.Setting.MayAddBrokers, wideBrokers, "broker")
	add(s.Setting.MayAddPartitions && !slices.ContainsFunc(s.Map.Services, s.Setting.needsItsPartitions), widePartitions, "partition")
	s.wide = &size
	return size
}

// needsItsPartitions reports whether more partitions can break a correct service. A topic that it creates itself would no longer be
// co-partitioned with the others. A stream processor has a store and a stream time for each partition, and each client has buffers.
func (s *Setting) needsItsPartitions(v Service) bool {
	isOwn := func(name string) bool {
		return !slices.ContainsFunc(s.Topics, func(t Topic) bool { return t.Name == name })
	}
	return v.readsWithoutGroup() || slices.ContainsFunc(v.Reads, isOwn) || slices.ContainsFunc(v.Writes, IsChangelog) || v.MemoryLimit > 0
}

// sized gives the situations of a list their sizes. A second try has the usual one, because the wide one may have kept the
// situation from occurring.
func (s *Search) sized(list []Situation, secondTry bool) []Situation {
	size := s.Wide()
	if secondTry || size == nil {
		return list
	}
	allLead := slices.ContainsFunc(size, func(f faults.Fault) bool { return PartitionsOf(f) > 0 }) ||
		slices.ContainsFunc(s.Setting.Topics, func(t Topic) bool { return t.Partitions >= wideBrokers })
	return xslices.Map(list, func(x Situation) Situation {
		wide := x
		wide.Size, wide.Round = size, xslices.Map(x.Round, s.Setting.forAnyBrokers)
		// Rows name a broker for its role in the usual cluster. A likely dense round needs only some leader.
		needsRole := slices.ContainsFunc(wide.Round, s.Setting.namesBroker) && !(allLead && s.listedIngredients(x) != nil)
		if needsRole || !x.suitsWide() {
			return x
		}
		if x.Family != Dense && x.Likely() && slices.ContainsFunc(x.Round, s.Setting.endsSession) {
			x.wasWide = true
			return x
		}
		return wide
	})
}

// endsSession reports whether a fault crashes or pauses a replica. The wait for its session costs twice as much in the wide cluster,
// whose dense rounds have enough crashes.
func (s *Setting) endsSession(f faults.Fault) bool {
	return f.Action != faults.Stop && s.FamilyOf(f) == Ends
}

// suitsWide depends only on the situation itself, so neither the seed nor another row changes the division.
func (s Situation) suitsWide() bool {
	switch {
	case s.forWide:
		return true
	case s.Advisory || s.usualSize || s.hasShape() || slices.ContainsFunc(s.Round, needsUsualSize):
		return false
	case s.rank.level == first.level || s.rank.place != 0: // most trials that fail end in these, and never pay for a second start
		return false
	case s.Family == Dense: // many leaders move at once there, but a backlog would be shallow
		losesBroker := slices.ContainsFunc(s.ingredients, func(c Ingredient) bool { return c.Dimension == brokersDimension && c.Value != "" })
		return losesBroker && !slices.Contains(valuesOf(s.ingredients), backlogValue)
	}
	// An error does most harm if the next batch of its partition is already under way, so Refusals is not among these.
	return slices.Contains([]Family{Ends, PeerFails, Pairs, Sequences, Load, Operations}, s.Family)
}

// repeatedTimeouts stands in for the long outages of a producer, which keep the usual size. It outlasts three timeouts of a request.
func (l *lister) repeatedTimeouts() {
	if l.MayAddPartitions && l.Has(AllFaults) && !slices.ContainsFunc(l.Services, l.needsItsPartitions) && len(l.of.Leaders) > 0 && l.of.mayWait() {
		l.addAs(Situation{Family: PeerFails, Name: "its sends time out again and again", rank: likely, forWide: true}, "0s hold produce from {all} for 100s")
	}
}

// needsUsualSize reports whether a fault is long, or needs several records of one partition at a time. A held OffsetFetch also
// holds the later requests to its broker, and in a wide cluster the coordinator gets few of them.
func needsUsualSize(f faults.Fault) bool {
	return f.Action == faults.Hold && f.Class == "offset-fetch" || f.Longest() > longestWide || f.Topic != "" || AwaitsLine(f) || DelaysLine(f) ||
		catalog.Of(f.Action).Target == catalog.Thread || f.Action == Transactions || f.Action == Compaction
}

func (s *Setting) namesBroker(f faults.Fault) bool {
	return slices.ContainsFunc(slices.Concat(f.Left, f.Right), func(t faults.Target) bool { return slices.Contains(s.brokers(), t.Node) })
}

// forAnyBrokers returns a fault of the links from all brokers without their names, so that it means the same in both clusters.
func (s *Setting) forAnyBrokers(f faults.Fault) faults.Fault {
	if f.Right != nil && slices.Equal(f.Left, xslices.Map(s.brokers(), target)) {
		f.Left = []faults.Target{{Node: faults.Rest}}
	}
	return f
}

// Numbers describes the events StartWith of a round, as in "8 brokers and 30 partitions". It is "" without any.
func (r Round) Numbers() string {
	own := xslices.Filter(r, func(f faults.Fault) bool { return f.Action == StartWith })
	return strings.Join(xslices.Map(own, func(f faults.Fault) string { return f.Detail }), " and ")
}
