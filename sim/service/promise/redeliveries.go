package promise

import (
	"maps"
	"slices"
	"time"

	"trial/checks/history"
	"trial/checks/wiretap"
)

// rereads follows the consumers that go back to records which they, or their group, have already received. It runs for every
// delivery, so it only counts. Loops decides what the counts mean.
type rereads struct {
	byClient map[readerKey]*reader
	byGroup  map[readerKey]*reader
	all      []*reader // in a fixed order
}

// readerKey has the id of a client or of a group.
type readerKey struct {
	id int32
	in wiretap.Partition
}

// reader is a group that consumes a partition, or a machine that does so without a group.
type reader struct {
	in        wiretap.Partition
	group     string
	next      int64           // the offset after the latest delivery
	fetched   time.Duration   // its time
	committed int64           // the highest offset that the group has committed
	laps      map[int64][]lap // since that commit, by the offset to which the reader went back
	pass      lap             // the present pass over the records; its machine is "" until the owner has fetched one
	evicted   eviction        // that has ended the previous pass
}

// lap is a delivery that begins a pass over some records.
type lap struct {
	at      time.Duration
	machine string
	after   eviction // zero unless one has led to it
	// suspect is its first record, or else its first large one, which is the more likely cause of a failure. Only a redelivery has it.
	suspect *suspect
}

// suspect is the beginning of a record, with its whole size.
type suspect struct {
	Record
	size int
}

// largeRecord is half of Kafka's default limits for a record.
const largeRecord = 500_000

func (s *suspect) isLarge() bool { return s.size >= largeRecord }

func (s *suspect) consider(in wiretap.Partition, offset int64, key, value []byte) {
	const kept = 100
	if size := len(key) + len(value); s.Topic == "" || size >= largeRecord && !s.isLarge() {
		*s = suspect{Record{Topic: in.Topic, Partition: in.Number, Offset: offset}.With(slices.Clone(key[:min(len(key), kept)]), slices.Clone(value[:min(len(value), kept)])), size}
	}
}

// eviction says that a member has lost its partition through a timeout, after it had worked on it from one time to another.
type eviction struct {
	machine, member string
	from, to        time.Duration
}

// series has the redeliveries of one record, in order.
type series struct {
	*reader
	offset int64
}

func (s series) all() []lap { return s.laps[s.offset] }

func (s series) latest() lap { return s.all()[len(s.all())-1] }

// series returns all that have a redelivery, in a fixed order.
func (d *rereads) series() (list []series) {
	for _, r := range d.all {
		for _, offset := range slices.Sorted(maps.Keys(r.laps)) {
			list = append(list, series{r, offset})
		}
	}
	return list
}

func (d *rereads) reader(readers map[readerKey]*reader, k readerKey) *reader {
	if readers[k] == nil {
		readers[k] = &reader{in: k.in, laps: map[int64][]lap{}}
		d.all = append(d.all, readers[k])
	}
	return readers[k]
}

// WatchLoops calls check whenever a record has been redelivered so often that Loops.Check may find a loop. It does so in the middle of
// a simulation event.
func (w *Witness) WatchLoops(check func()) {
	d := &w.rereads
	d.byClient, d.byGroup = map[readerKey]*reader{}, map[readerKey]*reader{}
	ofGroup := func(e *history.Event, in wiretap.Partition) *reader {
		r := d.reader(d.byGroup, readerKey{e.Group, in})
		r.group, d.byClient[readerKey{e.Client, in}] = w.Tap.Group(e), r
		return r
	}
	var latest *reader // of the last delivery
	w.Tap.OnDelivery = func(key, value []byte) {
		if s := latest.pass.suspect; s != nil {
			s.consider(latest.in, latest.next-1, key, value)
		}
	}
	w.Tap.OnEvent = func(e history.Event, in wiretap.Partition) {
		switch at := time.Duration(e.At); e.Kind {
		case history.Delivered:
			r := d.reader(d.byClient, readerKey{e.Client, in})
			isBack := e.Offset < r.next
			if isBack || r.pass.machine == "" {
				r.pass, r.evicted = lap{at: at, machine: w.Tap.Machine(&e), after: r.evicted}, eviction{}
			}
			if isBack {
				r.pass.suspect = &suspect{}
				r.laps[e.Offset] = append(r.laps[e.Offset], r.pass)
			}
			if isBack && mayBeLoop(r.laps[e.Offset]) {
				check()
			}
			r.next, r.fetched, latest = e.Offset+1, at, r
		case history.Assigned:
			ofGroup(&e, in)
		case history.Revoked, history.Lost:
			r, machine := ofGroup(&e, in), w.Tap.Machine(&e)
			if r.pass.machine != machine {
				return
			}
			// A Java client leaves by itself after max.poll.interval.ms. Others learn of their eviction only when they join again.
			if timeout := w.Tap.UseOf(machine).Rebalance; e.Kind == history.Lost || timeout > 0 && at >= r.pass.at+timeout {
				r.evicted = eviction{machine, e.Why, r.pass.at, at}
			}
			r.pass = lap{}
		case history.CommitDone:
			if r := ofGroup(&e, in); e.Outcome == history.OK && e.Offset > r.committed {
				r.committed = e.Offset
				clear(r.laps)
			}
		}
	}
}
