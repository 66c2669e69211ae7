package load

import (
	"slices"
	"time"

	"trial/faults"
	"trial/internal/data/xslices"
	"trial/sim/service"
	"trial/sim/service/rounds"
	"trial/sim/service/spec"
)

// loadChanges has the events of the load that last.
type loadChanges struct {
	silentUntil, largeUntil, burstUntil time.Duration
	ending                              ending
	Grown                               map[string]int32 // the new numbers of partitions, by topic
	singleUntil                         time.Duration
	nextSingle                          map[int]time.Duration // by load
	// NewTopics has those of the event AddTopics, by the topic of their load.
	NewTopics map[string][]string
	// Placed says that a record went to another partition than its key chooses.
	Placed bool
	// Odd has the unusual records of the load, such as tombstones. No promise applies to them.
	Odd []SentRecord
}

// Cause begins an event of the load.
func (t *Traffic) Cause(in *rounds.Injection) {
	end := t.w.Now() + time.Duration(in.For)
	switch in.Action {
	case service.StartWith, service.StartAlone: // the run has begun with them
	case service.Watch: // it only makes the round last
	case service.Silence:
		t.silentUntil = end
	case service.SingleRecords:
		t.singleUntil, t.nextSingle = end, map[int]time.Duration{}
	case service.AddTopics:
		t.addTopics(in)
	case service.EndLoad, service.EndHalfLoad:
		t.ending = ending{event: in.Action, ended: map[string]bool{}}
	case service.FastForward, service.MonthEnd:
		t.silentUntil = max(t.silentUntil, end)
		t.w.FastForward(in.Fault)
	case service.LargeRecords:
		t.largeUntil = end
	case service.Burst:
		t.beginBurst(end)
	case service.AddPartitions:
		t.addPartitions(in)
	case service.AddReplica:
		t.w.AddReplica(t.w.Services[in.Left[0].Node])
	case service.VariedRecord:
		t.sendVaried(service.VariationOf(in.Fault))
	case service.HotKey:
		t.beginHotKey(end)
	case service.ConcurrentCopies:
		t.sendCopies()
	case service.ReversedParts:
		t.sendReversed()
	case service.Transactions, service.AbortedRecord:
		t.beginTransactions(in)
	case service.DeleteRecords:
		t.deleteRecords(in)
	case service.Compaction:
		t.compact(in)
	default:
		t.sendOdd(in.Action)
	}
}

func (t *Traffic) beginBurst(end time.Duration) {
	const every = 20 * time.Millisecond
	t.burstUntil = end
	for at := t.w.Now(); at < end; at += every {
		t.w.At(at, func() {
			for k, l := range t.w.Spec.Loads {
				for i := 0; i < int(t.w.Spec.BurstRate(l)*every.Seconds()); i++ {
					t.SendOne(k)
				}
			}
		})
	}
}

func (t *Traffic) addPartitions(in *rounds.Injection) {
	admin, err := t.w.AdminClient()
	t.w.Abort(err)
	if t.Grown == nil {
		t.Grown = map[string]int32{}
	}
	for _, l := range t.w.Spec.Loads {
		if err != nil || !l.IsEndless() {
			continue
		}
		count := t.w.Stage.Partitions(l.Topic) + 2
		asked := admin.CreatePartitions(l.Topic, count)
		t.w.At(t.w.Now()+time.Second, func() {
			if asked.OK() {
				t.Grown[l.Topic] = count
			} else {
				in.Explain("%s has no new partitions after a second: %v", l.Topic, asked.Err)
			}
		})
	}
}

func (t *Traffic) addTopics(in *rounds.Injection) {
	admin, err := t.w.AdminClient()
	if err != nil {
		t.w.Abort(err)
		return
	}
	if t.NewTopics == nil {
		t.NewTopics = map[string][]string{}
	}
	loads := xslices.Filter(t.w.Spec.Loads, (*spec.Load).IsEndless)
	for _, topic := range xslices.Union(xslices.Map(loads, func(l *spec.Load) string { return l.Topic })) {
		t.w.Injector.AddTopics(in, admin, topic, func(name string) { t.NewTopics[topic] = append(t.NewTopics[topic], name) })
	}
}

// topicFor returns the topic for the next record of a load. The new topics get every second one, in turn.
func (t *Traffic) topicFor(l *spec.Load) string {
	added := t.NewTopics[l.Topic]
	if n := len(t.Tried[l.Topic]); len(added) > 0 && n%2 == 0 && len(t.Grown) == 0 && t.w.Spec.MayDivert(l) {
		return added[n/2%len(added)]
	}
	return l.Topic
}

// partitionFor returns the partition for the next record of a load, or -1 to choose it by the key. The producer of the load would
// notice new partitions only after minutes.
func (t *Traffic) partitionFor(l *spec.Load, u *Unit) int32 {
	if u != nil && u.partition > 0 {
		return u.partition - 1
	}
	if count := t.Grown[l.Topic]; count > 0 {
		return int32(t.Sent) % count
	}
	if t.w.Now() < t.burstUntil && t.Sent%2 == 0 && t.mayPlace(l) { // one partition gets a long backlog
		return 0
	}
	return -1
}

// mayPlace reports whether a record may go to any partition. A join or the reference of a result needs each key in its own one.
func (t *Traffic) mayPlace(l *spec.Load) bool {
	return l.OwnKeys && len(t.w.Spec.Loads) == 1 && t.w.Spec.SameResult() == nil
}

// sendOdd sends a record that no promise covers: a service may skip it.
func (t *Traffic) sendOdd(kind faults.Action) {
	k := slices.IndexFunc(t.w.Spec.Loads, func(l *spec.Load) bool {
		return l.IsEndless() && (kind != service.OversizedRecord || t.w.Spec.CanPad(l))
	})
	l, x := t.w.Spec.Loads[k], t.latest[k]
	if kind != service.RepeatedRecord {
		x = t.extraRecord(k, true)
	}
	switch kind {
	case service.Tombstone:
		x.Value = spec.Part{Null: true}
	case service.MalformedRecord:
		x.Value.Text = x.Value.Text[:len(x.Value.Text)/2]
	case service.OversizedRecord:
		x.Value = oversized(x, t.w.Spec.SizeLimit(l.Topic))
	}
	// An ordinary record follows in the same batch, because a service may abandon the rest of a batch. With keys it has the same one.
	next, partition := t.next(k, twist{}), t.partitionFor(l, nil)
	isFollowed := kind != service.RepeatedRecord && t.w.Now() >= t.silentUntil && t.ending.event == "" && len(l.Templates) == 1 && l.Entity == ""
	if isFollowed && t.mayPlace(l) {
		partition = int32(t.Sent) % t.w.Stage.Partitions(l.Topic)
		next.partition = partition + 1
	}
	t.Odd = append(t.Odd, t.produceIn(nil, l, x, nil, partition))
	if isFollowed {
		t.sendUnit(next)
	}
}

// extraRecord returns a record of the k-th load with a new id, which belongs to no unit. If it is optional, so are the records that
// services derive from it.
func (t *Traffic) extraRecord(k int, optional bool) spec.Template {
	t.Sent++
	l, u := t.w.Spec.Loads[k], &Unit{index: t.counts[k], Number: t.Sent, at: t.w.Now(), jumped: t.w.Jumped(), twist: twist{optional: optional}}
	t.noteOdd(l, u)
	return t.recordOf(l, u)
}
