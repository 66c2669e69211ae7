package simtest

import (
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"slices"
	"strings"
	"time"

	"trial/clock"
	"trial/faults"
	"trial/faults/catalog"
	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/where"
	"trial/sim/service"
	"trial/sim/service/promise"
)

// feed has the records of one call of SendEvery. The events of a situation change when they are sent.
type feed struct {
	p       *Producer
	topic   string
	left    []pair
	latest  pair
	silence clock.Duration // by which the records that are left come later
	reserve int            // so many of the last records wait for the end of a fault
	overdue int            // the time of so many of these has come
}

type pair struct{ key, value string }

// generate returns the records of a feed, and a checksum by which two runs are compared. It refuses more than a run can keep.
func (c *Cluster) generate(n int, record func(i int) (key, value string)) ([]pair, uint32) {
	if n < 0 {
		c.misuse("SendEvery: the number of records is %d", n)
	}
	c.must(plan.CheckRecords(int64(n), 0))
	const sample = 64 << 20 // after this many bytes, the records so far predict the size of all
	records, sum, size := make([]pair, n), uint32(0), int64(0)
	var buf []byte
	for i := range records {
		r := &records[i]
		r.key, r.value = record(i)
		buf = binary.AppendUvarint(binary.AppendUvarint(buf[:0], uint64(len(r.key))), uint64(len(r.value)))
		buf = append(append(buf, r.key...), r.value...)
		sum = crc32.Update(sum, crc32.IEEETable, buf)
		if size += int64(len(r.key) + len(r.value)); size > sample && i >= 100 {
			c.must(plan.CheckRecords(int64(n), size/int64(i+1)*int64(n)))
		}
	}
	defer c.own()()
	c.must(c.fed.add(int64(n), size))
	return records, sum
}

// workload is the size of what the test function has sent.
type workload struct {
	records, bytes int64
	at             clock.Instant // of the latest Send
	burst          int           // the calls of Send at that instant
}

// longestBurst ends a loop of Send in seconds. Unlike SendEvery, it can't tell its length before it has filled the memory.
const longestBurst = 1_000_000

func (w *workload) add(records, bytes int64) error {
	w.records, w.bytes = w.records+records, w.bytes+bytes
	return plan.CheckRecords(w.records, w.bytes)
}

func (w *workload) addSend(now clock.Instant, bytes int) error {
	if now != w.at {
		w.at, w.burst = now, 0
	}
	if w.burst++; w.burst > longestBurst {
		return fmt.Errorf("more than %d records were sent at one instant, and all wait in memory; send fewer, or use SendEvery", longestBurst)
	}
	return w.add(1, int64(bytes))
}

// harmlessEvents returns service.Map.Events.
func (c *live) harmlessEvents(acked promise.Records) []faults.Action {
	if len(c.feeds) == 0 {
		return nil
	}
	return xslices.Filter(service.Events(), func(event faults.Action) bool {
		if event == service.AddPartitions { // Live adds none, but it tells other rows that the order of records does not matter
			return !c.ordered && !slices.ContainsFunc(c.feeds, func(f *feed) bool { return f.repeatsKeys(acked) })
		}
		return where.Of(catalog.Live, event).Need == catalog.Nothing
	})
}

func (f *feed) repeatsKeys(acked promise.Records) bool {
	keys := xslices.Map(xslices.Filter(acked, func(r promise.Record) bool { return r.Topic == f.topic }), promise.Key)
	slices.Sort(keys)
	return len(slices.Compact(keys)) < len(keys)
}

// A long fault outlasts the load of a test. As for a program, a few records follow it, and show a client that has not recovered.
const mostReserved, reservedEvery = 15, 100 * clock.Millisecond

func (f *feed) keepReserve() { f.reserve = max(f.reserve, min(len(f.left)/4, mostReserved)) }

// sendReserve returns when those records will have been sent.
func (f *feed) sendReserve() time.Duration {
	stage := f.p.c.stage
	at := stage.Now()
	for range f.overdue {
		stage.At(at, f.next)
		at = at.Add(reservedEvery)
	}
	f.reserve, f.overdue = 0, 0
	return time.Duration(at)
}

// vary sends the next record now, with another timestamp.
func (f *feed) vary(v service.Variation) varied {
	f.latest, f.left = f.left[0], f.left[1:]
	f.p.due--
	sent := f.p.p.SendSkewed(f.topic, -1, keyBytes(f.latest.key), []byte(f.latest.value), nil, v.Shift)
	return varied{f.p.add(f.topic, f.latest.key, f.latest.value, sent), v}
}

// varied is a record of a feed that a service may drop.
type varied struct {
	sent *Sent
	service.Variation
}

// withoutVaried returns the records that the checks of effects cover.
func (c *Cluster) withoutVaried(all promise.Records) promise.Records {
	s := c.situation
	if s == nil {
		return all
	}
	return xslices.Filter(all, func(r promise.Record) bool {
		return !slices.ContainsFunc(s.varied, func(v varied) bool {
			x := v.sent.s
			return x.Topic == r.Topic && int(x.Partition) == r.Partition && x.Offset == r.Offset
		})
	})
}

// tellVaried adds the varied records to the story of a broken promise.
func (c *Cluster) tellVaried(f *promise.Failure) {
	if s := c.situation; s != nil {
		all := xslices.Map(s.varied, func(v varied) promise.Varied { return promise.Varied{Record: simulated(v.sent), How: v.How()} })
		f.TellVaried(all, c.Now())
	}
}

// due is called at the planned time of each record.
func (f *feed) due() {
	if stage := f.p.c.stage; f.silence > 0 {
		stage.At(stage.Now().Add(f.silence), f.next)
	} else {
		f.next()
	}
}

func (f *feed) next() {
	if len(f.left) == 0 { // a burst has sent it
		return
	}
	if len(f.left) <= f.reserve {
		f.overdue++
		return
	}
	f.latest, f.left = f.left[0], f.left[1:]
	f.p.due--
	f.p.send(f.topic, -1, f.latest.key, f.latest.value)
}

func (f *feed) change(event faults.Fault) {
	sendOdd := func(value []byte) {
		f.p.p.Send(f.topic, -1, keyBytes(f.latest.key), value)
		for range min(2*int(f.p.c.stage.Partitions(f.topic)), len(f.left)/2) { // some follow it in its batch, which a service may abandon
			f.next()
		}
	}
	switch value := f.latest.value; event.Action {
	case service.Silence:
		f.silence = event.For
	case service.SingleRecords:
		f.silence = event.For
		for stage, after := f.p.c.stage, service.SingleGap; after < event.For; after += service.SingleGap {
			stage.At(stage.Now().Add(after), f.next)
		}
	case service.Watch: // half of the records are spread over its time, and the others follow
		f.silence = event.For
		for stage, n, i := f.p.c.stage, len(f.left)/2, 0; i < n; i++ {
			stage.At(stage.Now().Add(event.For*clock.Duration(i)/clock.Duration(n)), f.next)
		}
	case service.Burst: // some records stay for the time after it
		for range min(int(service.BurstRate*event.For.Ms()/1000), len(f.left)*3/4) {
			f.next()
		}
	case service.RepeatedRecord:
		f.p.p.Send(f.topic, -1, keyBytes(f.latest.key), []byte(value))
	case service.Tombstone:
		sendOdd(nil)
	case service.MalformedRecord:
		sendOdd([]byte(value[:len(value)/2]))
	case service.OversizedRecord:
		sendOdd([]byte(value + strings.Repeat(" ", max(service.OversizedSize-len(value), 0))))
	}
}
