package share

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"pgregory.net/rapid"

	"trial/clock"
	"trial/engine/kafka/internal/share/state"
	"trial/engine/kafka/plog"
)

// bench is a window with a log.
type bench struct {
	window
	settings Settings
	log      []plog.BatchPlace
	aborted  []plog.Aborted
	now      clock.Instant
}

// newBench returns a log with ten batches of ten records.
func newBench(start int64, stored ...state.Batch) *bench {
	b := &bench{settings: Settings{LockDuration: 10, DeliveryLimit: 5, MaxLocks: 100, Renew: true}}
	b.window, _ = restore(start, stored)
	for first := int64(0); first < 100; first += 10 {
		b.log = append(b.log, plog.BatchPlace{First: first, Last: first + 9, Producer: -1})
	}
	return b
}

// fetch reads at most n batches. It returns the acquired records, and the last offset that it has read.
func (b *bench) fetch(member string, limits Limits, n int) ([]state.Batch, int64) {
	from, ok := b.next(b.settings.MaxLocks)
	i := slices.IndexFunc(b.log, func(p plog.BatchPlace) bool { return p.Last >= from })
	if !ok || i < 0 {
		return nil, -1
	}
	read := b.log[i:min(i+n, len(b.log))]
	a := acquisition{Limits: limits, w: &b.window, settings: &b.settings, member: member, expires: b.now.Add(b.settings.LockDuration), batches: read, aborted: b.aborted}
	return a.run(from), read[len(read)-1].Last
}

// expect fetches as member a. want lists ranges with their delivery counts.
func (b *bench) expect(t *testing.T, limits Limits, n int, want string) {
	t.Helper()
	var words []string
	got, _ := b.fetch("a", limits, n)
	for _, x := range got {
		words = append(words, fmt.Sprintf("%d-%d#%d", x.First, x.Last, x.Deliveries))
	}
	if got := strings.Join(words, " "); got != want {
		t.Fatalf("acquired %q, want %q", got, want)
	}
}

func (b *bench) ack(first, last int64, kinds ...int8) []change {
	return b.acknowledge([]Ack{{first, last, kinds}}, &b.settings, b.now)
}

var plenty = Limits{MaxRecords: 500, BatchSize: 500}

func TestTheAcquireModes(t *testing.T) {
	b := newBench(0)
	b.expect(t, Limits{MaxRecords: 25, BatchSize: 15}, 10, "0-19#1 20-29#1")
	b.expect(t, Limits{MaxRecords: 13, BatchSize: 1, Strict: true}, 10, "30-42#1")
	b.expect(t, Limits{MaxRecords: 9, Strict: true}, 10, "43-49#1 50-51#1")
}

func TestLateAttemptsGetFewerRecords(t *testing.T) { // KAFKA-17541
	b := newBench(0)
	for _, want := range []string{"0-9#1", "0-9#2", "0-9#3", "0-4#4", "0-0#5", "1-1#5"} {
		b.expect(t, plenty, 1, want)
		b.settle(b.releaseAll("a", &b.settings), true)
	}
}

func TestALateAttemptMayFollowManyEarlyOnes(t *testing.T) {
	b := newBench(90)
	b.expect(t, plenty, 1, "90-99#1")
	for _, want := range []string{"98-99#2", "98-99#3"} {
		b.settle(b.ack(98, 99, Release), true)
		b.expect(t, plenty, 1, want)
	}
	b.settle(b.ack(90, 99, Release), true)
	b.expect(t, plenty, 1, "90-97#2 98-99#4")
}

func TestGapsBetweenStoredBatchesAreDelivered(t *testing.T) { // KAFKA-18494
	b := newBench(0, state.Batch{Last: 4, Status: state.Acknowledged, Deliveries: 1}, state.Batch{First: 12, Last: 14, Status: state.Archived, Deliveries: 1})
	b.expect(t, plenty, 2, "5-11#1 15-19#1")
}

func TestTheStartMayBeInsideABatch(t *testing.T) { // KAFKA-19954
	b := newBench(4, state.Batch{First: 6, Last: 7, Deliveries: 1})
	b.expect(t, Limits{MaxRecords: 3, Strict: true}, 1, "4-5#1 6-6#2")
	b.expect(t, plenty, 1, "7-7#2 8-9#1")
}

func TestAFullWindowGivesOnlyWhatWasRead(t *testing.T) { // KAFKA-19808
	b := newBench(0)
	b.settings.MaxLocks = 40
	b.expect(t, plenty, 10, "0-39#1")
	b.settle(b.ack(10, 39, Release), true)
	b.expect(t, plenty, 1, "10-19#2")
	b.expect(t, plenty, 10, "20-39#2")
	b.expect(t, plenty, 10, "")
}

func TestRecordsWaitForTheWriteOfTheirRelease(t *testing.T) { // KAFKA-18084
	b := newBench(90)
	b.expect(t, plenty, 1, "90-99#1")
	changes := b.ack(90, 99, Release)
	b.expect(t, plenty, 1, "")
	b.settle(changes, true)
	if b.expect(t, plenty, 1, "90-99#2"); b.nextExpiry() != 10 {
		t.Errorf("the lock expires at %v", b.nextExpiry())
	}
}

func TestTheLimitAppliesAfterAFailedWrite(t *testing.T) { // KAFKA-19476
	b := newBench(99, state.Batch{First: 99, Last: 99, Deliveries: 4})
	b.expect(t, plenty, 1, "99-99#5")
	changes := b.ack(99, 99, Accept)
	during := b.expire(20, &b.settings)
	b.settle(changes, false)
	if after := b.expire(20, &b.settings); len(during) != 0 || len(after) != 1 || after[0].Status != state.Archived {
		t.Errorf("expired during the write: %v; after it: %v", during, after)
	}
}

func TestAnErrorNamesABatchOrAnOffset(t *testing.T) {
	b := newBench(0)
	b.expect(t, Limits{MaxRecords: 40, BatchSize: 10}, 10, "0-9#1 10-19#1 20-29#1 30-39#1")
	b.ack(10, 19, Accept)
	b.ack(20, 21, Accept)
	b.ack(30, 39, slices.Repeat([]int8{Accept}, 10)...)
	for offset, want := range map[int64]string{
		0: "owner of batch record", 10: "The batch is not in the acquired state.", 20: "The offset is not acquired.", 22: "owner of offset", 30: "The offset is not acquired.",
	} {
		if got := b.checkAcks("b", []Ack{{offset, offset, []int8{Accept}}}, &b.settings); !strings.HasSuffix(got.Message, want) {
			t.Errorf("offset %d: got %q, want %q at its end", offset, got.Message, want)
		}
	}
}

func TestWrongAcknowledgements(t *testing.T) {
	one := []int8{Accept}
	for _, acks := range [][]Ack{
		{{2, 1, one}}, {{-2, 1, one}}, {{0, 1, nil}}, {{0, 2, []int8{1, 1}}}, {{0, 0, []int8{5}}}, {{0, 0, []int8{Renew}}}, {{3, 4, one}, {0, 1, one}},
	} {
		if ValidAcks(acks, false) {
			t.Errorf("%v is valid", acks)
		}
	}
	b := newBench(10)
	b.settings.Renew = false
	b.fetch("a", plenty, 1)
	for _, x := range []struct {
		acks []Ack
		want error
	}{
		{[]Ack{{0, 3, one}, {5, 19, one}}, nil},
		{[]Ack{{10, 1<<63 - 1, one}}, kerr.InvalidRequest},
		{[]Ack{{10, 12, one}, {12, 13, one}}, kerr.InvalidRecordState},
		{[]Ack{{10, 11, []int8{Accept, Renew}}}, kerr.InvalidRecordState},
	} {
		if got := b.checkAcks("a", x.acks, &b.settings); kerr.ErrorForCode(got.Code) != x.want {
			t.Errorf("%v: %+v, want %v", x.acks, got, x.want)
		}
	}
}

// model follows each record of a bench on its own.
type model struct {
	*bench
	records []modelRecord
	writes  []modelWrite
	stored  state.State
}

type modelRecord struct {
	holder          string
	expires         clock.Instant
	deliveries      int16
	exists, aborted bool
	storing         bool
	finished        bool
}

type modelWrite struct {
	start   int64
	changes []change
	kinds   map[int64]int8
}

func newModel(t *rapid.T) *model {
	m := &model{bench: newBench(0)}
	m.log, m.settings.MaxLocks, m.settings.DeliveryLimit = nil, rapid.Int64Range(3, 40).Draw(t, "locks"), rapid.Int16Range(2, 5).Draw(t, "limit")
	for i := range int64(12) {
		first, n, kind := int64(len(m.records)), rapid.IntRange(1, 6).Draw(t, "records"), rapid.IntRange(0, 5).Draw(t, "kind")
		r := modelRecord{exists: kind != 5 || i == 11, aborted: kind == 4}
		if m.records = append(m.records, slices.Repeat([]modelRecord{r}, n)...); r.exists {
			m.log = append(m.log, plog.BatchPlace{First: first, Last: first + int64(n) - 1, Producer: i})
		}
		if r.aborted {
			m.aborted = append(m.aborted, plog.Aborted{Producer: i, First: first, Last: 1000})
		}
	}
	return m
}

func (m *model) deliver(t *rapid.T, member string, limits Limits, batches int) []state.Batch {
	got, read := m.fetch(member, limits, batches)
	previous := int64(-1)
	for _, b := range got {
		for o := b.First; o <= b.Last; o++ {
			r := &m.records[o]
			if r.holder != "" || r.finished || r.aborted || o > read || o <= previous || b.Deliveries != r.deliveries+1 || b.Deliveries > m.settings.DeliveryLimit {
				t.Fatalf("acquired %v of a read up to %d; offset %d is %+v", got, read, o, *r)
			}
			r.holder, r.deliveries, r.expires, previous = member, b.Deliveries, m.now+10, o
		}
		if limits.MaxRecords -= size(b); limits.Strict && limits.MaxRecords < 0 {
			t.Fatalf("acquired too many: %v", got)
		}
	}
	return got
}

func (m *model) acknowledge(t *rapid.T, member string, first int64, kinds []int8) {
	acks, allowed := []Ack{{first, first + int64(len(kinds)) - 1, kinds}}, true
	for o := first; o <= acks[0].Last; o++ {
		allowed = allowed && o < int64(len(m.records)) && m.records[o].holder == member && !m.records[o].storing
	}
	if got := m.checkAcks(member, acks, &m.settings); (got.Code == 0) != allowed {
		t.Fatalf("%v of %s: %+v", acks, member, got)
	}
	if !allowed {
		return
	}
	w := modelWrite{m.start, m.ack(first, acks[0].Last, kinds...), map[int64]int8{}}
	for i, kind := range kinds {
		if o := first + int64(i); kind == Renew {
			m.records[o].expires = m.now + 10
		} else {
			m.records[o].storing, w.kinds[o] = true, kind
		}
	}
	m.writes = append(m.writes, w)
}

func (m *model) store(start int64, changes []change) {
	for _, c := range changes {
		m.stored.StartOffset, m.stored.Batches = max(m.stored.StartOffset, start), append(m.stored.Batches, c.Batch)
	}
}

func (m *model) endWrite(i int, ok bool) {
	w := m.writes[i]
	m.writes = slices.Delete(m.writes, i, i+1)
	if m.settle(w.changes, ok); ok {
		m.store(w.start, w.changes)
	}
	for o, kind := range w.kinds {
		r := &m.records[o]
		if r.storing = false; ok {
			m.unlock(r, kind)
		}
	}
}

func (m *model) unlock(r *modelRecord, kind int8) {
	r.holder, r.finished = "", r.finished || kind != Release || r.deliveries == m.settings.DeliveryLimit
}

func (m *model) pass(d clock.Instant) {
	m.now += d
	m.store(m.start, m.expire(m.now, &m.settings))
	m.advance()
	for i := range m.records {
		if r := &m.records[i]; r.holder != "" && !r.storing && r.expires <= m.now {
			m.unlock(r, Release)
		}
	}
}

func (m *model) failOver(t *rapid.T) {
	var err error
	m.writes, m.stored.Batches = nil, state.Combine(m.stored.StartOffset, m.stored.Batches)
	if m.window, err = restore(m.stored.StartOffset, m.stored.Batches); err != nil {
		t.Fatal(err)
	}
	for i, r := range m.records {
		m.records[i] = modelRecord{exists: r.exists, aborted: r.aborted, finished: r.finished}
	}
	for _, b := range m.stored.Batches {
		for o := b.First; o <= b.Last; o++ {
			m.records[o].deliveries = b.Deliveries
		}
	}
}

func (m *model) check(t *rapid.T) {
	for o, r := range m.records[:m.start] {
		if r.exists && !r.aborted && !r.finished {
			t.Fatalf("the start %d has passed offset %d: %+v", m.start, o, r)
		}
	}
	next := m.start
	for _, s := range m.spans {
		if s.First != next || s.Last < s.First {
			t.Fatalf("from %d: %+v", m.start, m.spans)
		}
		next = s.Last + 1
	}
	if next != m.end {
		t.Fatalf("up to %d: %+v", m.end, m.spans)
	}
}

func TestAWindowAgainstAModelOfEachRecord(t *testing.T) {
	member := rapid.SampledFrom([]string{"a", "b"})
	rapid.Check(t, func(t *rapid.T) {
		m := newModel(t)
		t.Repeat(map[string]func(*rapid.T){
			"fetch": func(t *rapid.T) {
				limits := Limits{rapid.Int64Range(1, 20).Draw(t, "records"), rapid.Bool().Draw(t, "strict"), rapid.Int64Range(0, 9).Draw(t, "size")}
				m.deliver(t, member.Draw(t, "member"), limits, rapid.IntRange(1, 6).Draw(t, "batches"))
			},
			"acknowledge": func(t *rapid.T) {
				for range 3 {
					m.acknowledge(t, member.Draw(t, "member"), rapid.Int64Range(m.start, m.end).Draw(t, "first"), rapid.SliceOfN(rapid.Int8Range(Gap, Renew), 1, 4).Draw(t, "types"))
				}
			},
			"end of a write": func(t *rapid.T) {
				if len(m.writes) > 0 {
					m.endWrite(rapid.IntRange(0, len(m.writes)-1).Draw(t, "write"), rapid.IntRange(0, 3).Draw(t, "result") < 3)
				}
			},
			"time":     func(*rapid.T) { m.pass(6) },
			"failover": m.failOver,
			"":         m.check,
		})
		for len(m.writes) > 0 {
			m.endWrite(0, false)
		}
		for round := 0; m.start < int64(len(m.records)); round++ { // a consumer that never acknowledges
			if round > 1000 {
				t.Fatalf("no progress: %+v", m.window)
			}
			m.deliver(t, "a", plenty, 3)
			m.pass(10)
		}
		m.check(t)
	})
}
