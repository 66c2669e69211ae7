package plog

import (
	"bytes"
	"fmt"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"trial/engine"
	"trial/engine/kafka/view"
	"trial/internal/kafka/record"
)

// content is the state of a log in the model: its start, its end if it has no batches, and the
// submitted batches. Batches below the start are removed, but their producers stay in the
// producer state.
type content struct {
	start   int64
	empty   int64
	batches []record.Batch // with their offsets and leader epochs
}

func (c content) next() int64 {
	next := max(c.start, c.empty)
	if n := len(c.batches); n > 0 {
		next = max(next, c.batches[n-1].NextOffset())
	}
	return next
}

func (c content) clone() content { return content{c.start, c.empty, slices.Clone(c.batches)} }

// truncate removes every batch that contains an offset at or above the given one.
func (c content) truncate(offset int64) content {
	for i, b := range c.batches {
		if b.LastOffset() >= offset {
			return content{min(c.start, b.BaseOffset()), b.BaseOffset(), slices.Clone(c.batches[:i])}
		}
	}
	return c.clone()
}

// from returns the batches that a consumer receives from an offset on.
func (c content) from(offset int64) []record.Batch {
	for i, b := range c.batches {
		if b.LastOffset() >= offset {
			return c.batches[i:]
		}
	}
	return nil
}

// epochs computes the leader epochs from the batches.
func (c content) epochs() []view.EpochStart {
	var es []view.EpochStart
	for _, b := range c.batches {
		if len(es) == 0 || es[len(es)-1].Epoch != b.LeaderEpoch() {
			es = append(es, view.EpochStart{Epoch: b.LeaderEpoch(), Start: max(b.BaseOffset(), c.start)})
		}
	}
	return es
}

// producers computes the producer state from the batches, with a different algorithm than plog.
func (c content) producers() []Producer {
	var ids []int64
	for _, b := range c.batches {
		if id := b.ProducerID(); id >= 0 && !slices.Contains(ids, id) {
			ids = append(ids, id)
		}
	}
	slices.Sort(ids)
	list, txns := []Producer{}, c.txns()
	for _, id := range ids {
		p := Producer{ID: id, CoordinatorEpoch: -1, TxnFirst: -1}
		met, full := false, false // found a batch of the producer; found a batch of another epoch
		if i := slices.IndexFunc(txns, func(x span) bool { return x.producer == id && x.last < 0 }); i >= 0 {
			p.TxnFirst = txns[i].first
		}
		for i := len(c.batches) - 1; i >= 0; i-- {
			b := c.batches[i]
			if b.ProducerID() != id {
				continue
			}
			if !met {
				p.Epoch, p.TimestampMs, met = b.ProducerEpoch(), b.MaxTimestamp(), true
			}
			if m, ends := b.EndTxn(); ends && p.CoordinatorEpoch < 0 {
				p.CoordinatorEpoch = m.CoordinatorEpoch
			}
			if b.ProducerEpoch() != p.Epoch || b.Control() || len(p.Batches) == 5 {
				full = full || b.ProducerEpoch() != p.Epoch
				continue
			}
			if full {
				continue
			}
			p.Batches = append(p.Batches, ProducerBatch{b.BaseSequence(), b.LastSequence(), b.BaseOffset(), b.LastOffset(), b.MaxTimestamp()})
		}
		slices.Reverse(p.Batches)
		list = append(list, p)
	}
	return list
}

// world runs a log and its model together.
type world struct {
	t     *rapid.T
	host  *fakeHost
	log   *Log
	cfg   Config
	epoch int32
	seqs  map[int64]int32

	point   int64 // the recovery point that the broker has stored
	started int64 // the log start offset that the broker has stored

	committed int64 // the last high watermark that was passed to the log
	told      int64 // the highest one of them

	now  content   // submitted
	old  []content // states that may be on disk until the truncation in progress has ended
	live int       // appends that have not ended
}

func (w *world) open(d *fakeDisk, k Known) {
	w.host = newHost(d, rapid.Uint64().Draw(w.t, "seed"))
	if rapid.Bool().Draw(w.t, "little memory") {
		w.host.site = &engine.Site{Choose: func() bool { return true }}
	}
	w.log = New(w.host, 0, "t-0", w.cfg)
	w.log.OnOffline(func(err error) { w.t.Fatalf("offline: %v", err) })
	opened := false
	w.log.Open(k, func(err error) {
		if err != nil {
			w.t.Fatalf("open: %v", err)
		}
		opened = true
	})
	w.host.settle()
	if !opened {
		w.t.Fatal("open does not end")
	}
	w.live = 0
}

// batch returns a random batch, sometimes idempotent.
func (w *world) batch() record.Batch {
	var b record.Builder
	b.Reset(nil)
	n := rapid.IntRange(1, 4).Draw(w.t, "records")
	if rapid.Bool().Draw(w.t, "idempotent") && !w.log.producers.stale {
		id := rapid.Int64Range(0, 2).Draw(w.t, "producer")
		epoch := int16(0)
		seq := w.seqs[id]
		if p, ok := w.log.Producer(id); ok {
			epoch = p.Epoch
			seq = w.log.producers.byID[id].nextSeq()
			if rapid.IntRange(0, 5).Draw(w.t, "bump") == 0 {
				epoch, seq = epoch+1, 0
			}
		}
		b.SetProducer(id, epoch, seq)
	}
	for range n {
		ts := w.host.wallMs - int64(rapid.IntRange(0, 1000).Draw(w.t, "age"))
		b.Add(ts, nil, bytes.Repeat([]byte{'v'}, rapid.IntRange(0, 300).Draw(w.t, "value")))
	}
	return b.Batch()
}

func (w *world) done(a *Append) {
	w.live--
	if a.Err == nil && w.log.End() < a.Next {
		w.t.Fatalf("done before it is visible: end %d, next %d", w.log.End(), a.Next)
	}
	if a.Err != nil && a.Err != ErrTruncated {
		w.t.Fatalf("append: %v", a.Err)
	}
}

func (w *world) appendLeader() {
	a := &Append{Data: w.batch(), Done: w.done}
	if rapid.IntRange(0, 3).Draw(w.t, "many") == 0 {
		a.Origin = OriginCoordinator
		a.Data = append(a.Data, w.plain()...)
	}
	res, code := w.log.AppendLeader(a, w.epoch)
	if code != 0 || res.Duplicate || res.Base != w.now.next() {
		w.t.Fatalf("append: code %d, %+v, want base %d", code, res, w.now.next())
	}
	w.submitted(a.Data)
}

func (w *world) plain() record.Batch {
	var b record.Builder
	b.Reset(nil)
	b.Add(w.host.wallMs, nil, []byte("second"))
	return b.Batch()
}

func (w *world) appendFollower() {
	var data []byte
	next := w.now.next()
	for range rapid.IntRange(1, 3).Draw(w.t, "batches") {
		b := w.plain()
		if kind := rapid.IntRange(0, 4).Draw(w.t, "kind"); kind == 0 {
			b = w.transaction(rapid.Bool().Draw(w.t, "offsets"))
		} else if kind == 1 {
			b, _ = w.marker()
		}
		b.SetBaseOffset(next)
		if rapid.IntRange(0, 4).Draw(w.t, "epoch") == 0 {
			w.epoch++
		}
		b.SetLeaderEpoch(w.epoch)
		next = b.NextOffset()
		data = append(data, b...)
	}
	if err := w.log.AppendFollower(&Append{Data: data, Done: w.done}); err != nil {
		w.t.Fatal(err)
	}
	w.submitted(data)
}

func (w *world) submitted(data []byte) {
	w.live++
	// Lower values are stored before the next append.
	w.point, w.started = min(w.point, w.log.RecoveryPoint()), min(w.started, w.log.SavedStart())
	for len(data) > 0 {
		b, rest, err := record.Next(data)
		if err != nil {
			w.t.Fatal(err)
		}
		w.now.batches, data = append(w.now.batches, bytes.Clone(b)), rest
	}
}

func (w *world) truncate() {
	offset := rapid.Int64Range(max(w.now.start-2, 0), w.now.next()+2).Draw(w.t, "offset")
	if offset < w.now.start {
		w.truncateFully(offset)
		return
	}
	for loaded := false; !w.log.Warm(offset, func(error) { loaded = true }); loaded = false {
		for !loaded {
			w.host.step()
		}
	}
	w.changed(w.now.truncate(offset))
	w.log.TruncateTo(offset, w.truncated)
}

func (w *world) truncateFully(start int64) {
	w.changed(content{start: start, empty: start})
	w.log.TruncateFully(start, w.truncated)
}

func (w *world) changed(to content) {
	w.committed = min(w.committed, to.next())
	w.old = append(w.old, w.now)
	w.now = to
}

func (w *world) truncated(err error) {
	if err != nil {
		w.t.Fatalf("truncate: %v", err)
	}
	w.old = w.old[1:]
}

// agree compares the visible state of the log with the model.
func (w *world) agree() {
	l := w.log
	if l.Next() != w.now.next() || l.Start() != w.now.start || l.End() > l.Next() || l.Synced() > l.End() {
		w.t.Fatalf("start %d end %d next %d synced %d, model start %d next %d", l.Start(), l.End(), l.Next(), l.Synced(), w.now.start, w.now.next())
	}
	if d := cmp.Diff(w.now.producers(), l.Producers()); d != "" && !l.producers.stale {
		w.t.Fatalf("producers: %s", d)
	}
	w.agreeTxns()
	if w.live == 0 && len(w.old) == 0 && len(w.host.pending) == 0 && l.End() != l.Next() {
		w.t.Fatalf("at rest with end %d, next %d", l.End(), l.Next())
	}
	for i, e := range l.Epochs() {
		if i > 0 && (l.Epochs()[i-1].Epoch >= e.Epoch || l.Epochs()[i-1].Start >= e.Start) {
			w.t.Fatalf("epochs %v", l.Epochs())
		}
	}
}

// readSome compares the result of a read with the bytes of the model.
func (w *world) readSome() {
	offset := rapid.Int64Range(w.now.start, w.log.End()).Draw(w.t, "from")
	limit := rapid.Int64Range(w.now.start, w.log.End()+1).Draw(w.t, "limit")
	maxBytes := rapid.IntRange(0, 2000).Draw(w.t, "max bytes")
	s, err := w.log.Locate(offset, maxBytes, limit, rapid.Bool().Draw(w.t, "min one"))
	if err == ErrCold {
		w.log.Load(offset, func(err error) {
			if _, again := w.log.Locate(offset, maxBytes, limit, false); err != nil || again != nil && again != errOutOfRange {
				w.t.Fatalf("load %d: %v, then %v", offset, err, again)
			}
		})
		return
	}
	if err != nil {
		w.t.Fatal(err)
	}
	var want []byte
	for _, b := range w.now.batches {
		if b.BaseOffset() >= s.Base && b.NextOffset() <= s.Next {
			want = append(want, b...)
		}
	}
	if s.Next > limit && s.Len > 0 || s.Len > 0 && (s.Base > offset || s.Next <= offset) || s.Len != len(want) {
		w.t.Fatalf("slice %+v for offset %d limit %d", s, offset, limit)
	}
	l, cut := w.log, w.log.gen
	l.Read(s, make([]byte, s.Len), func(n int, err error) {
		if err == nil && n != len(want) || err != nil && l.gen == cut && l.state == open {
			w.t.Fatalf("read %d of %d: %v", n, len(want), err)
		}
	})
	buf := make([]byte, s.Len)
	w.log.Read(s, buf, func(n int, err error) {
		if err == nil && !bytes.Equal(buf, want) {
			w.t.Fatal("read other bytes")
		}
	})
}

// crash ends the incarnation, opens the log again and checks whether its content is allowed.
func (w *world) crash(power bool) {
	synced := w.log.Synced()
	keep := w.log.End() // after a kill, the page cache has all visible records
	if power {
		keep = synced
	}
	disk := w.host.crash(power)
	known := Known{Recovery: w.point, Start: w.started}
	whole, interrupted := disk.clone(), disk.clone()
	w.open(whole, known)
	got := w.readAll(w.log, w.host)
	var may []content // the allowed logs
	for _, c := range append(w.old, w.now) {
		left := c.from(got.start)
		if (got.start == w.started || got.start <= c.start && got.start >= min(c.start, w.started)) && len(got.batches) <= len(left) &&
			cmp.Equal(append([]record.Batch{}, got.batches...), append([]record.Batch{}, left[:len(got.batches)]...)) {
			may = append(may, c)
		}
	}
	// The log was being replaced, or was replaced by an empty one with a lower start. This
	// start is stored before the next append.
	if len(got.batches) == 0 && (len(w.old) > 0 || len(w.now.batches) == 0 && got.start == w.started) {
		may = append(may, got)
	}
	if len(may) == 0 {
		w.t.Fatalf("recovered %d..%d, not a prefix of what was written (%d..%d)", got.start, got.next(), w.now.start, w.now.next())
	}
	if got.next() < keep && len(w.old) == 0 {
		w.t.Fatalf("recovery ends at %d, but %d was kept (power %v)", got.next(), keep, power)
	}
	if w.log.End() != got.next() || w.log.Synced() != got.next() || w.log.Next() != got.next() {
		w.t.Fatalf("after recovery: end %d synced %d next %d, want %d", w.log.End(), w.log.Synced(), w.log.Next(), got.next())
	}
	if d := cmp.Diff(got.epochs(), w.log.Epochs()); d != "" && len(got.batches) > 0 {
		w.t.Fatalf("epoch cache is not the fold of the log: %s", d)
	}
	least := got.next()
	if !power {
		least = min(least, synced)
		if len(w.old) > 0 {
			least = -1 // removals may be undone, too
		}
	}
	w.interruptedRecovery(interrupted, known, got, least)
	w.now, w.old = w.identify(may, got), nil
	w.committed = min(w.told, w.now.next()) // a truncation may have been undone
	w.agree()
}

// identify returns which of the allowed logs was recovered. Batches below the start cannot be
// read, but the producer state shows them: all of them if the snapshots were durable, otherwise
// the later ones.
func (w *world) identify(may []content, got content) content {
	for _, c := range may {
		c = c.truncate(got.next())
		c.start, c.empty = got.start, got.next()
		for ; ; c.batches = c.batches[1:] {
			if cmp.Equal(c.producers(), w.log.Producers()) {
				return c
			}
			if len(c.batches) == 0 || c.batches[0].LastOffset() >= c.start {
				break
			}
		}
	}
	w.t.Fatalf("producers of no log that this could be: %+v", w.log.Producers())
	return got
}

// interruptedRecovery recovers the same disk, with a crash during recovery. The result must be
// the same. Exception: if the power fails, records may be lost that an earlier kill had left
// unsynced.
func (w *world) interruptedRecovery(d *fakeDisk, k Known, want content, least int64) {
	h := newHost(d, rapid.Uint64().Draw(w.t, "seed"))
	New(h, 0, "t-0", w.cfg).Open(k, func(error) {})
	for range rapid.IntRange(0, 12).Draw(w.t, "steps of recovery") {
		h.step()
	}
	power := rapid.Bool().Draw(w.t, "power fails in recovery")
	if !power {
		least = want.next()
	}
	h = newHost(h.crash(power), 1)
	l := New(h, 0, "t-0", w.cfg)
	l.Open(k, func(err error) {
		if err != nil {
			w.t.Fatal(err)
		}
	})
	h.settle()
	if least < 0 {
		return
	}
	again := w.readAll(l, h)
	same := len(again.batches) <= len(want.batches)
	for i, b := range again.batches {
		same = same && bytes.Equal(b, want.batches[i])
	}
	if l.Start() != want.start || !same || l.End() < least {
		w.t.Fatalf("recovering again changes the log: %d..%d, want %d..%d", l.Start(), l.End(), want.start, want.next())
	}
}

// readAll reads a log without operations in progress.
func (w *world) readAll(l *Log, h *fakeHost) content {
	got := content{start: l.Start(), empty: l.End()}
	for offset := l.Start(); offset < l.End(); {
		s, err := l.Locate(offset, 0, l.End(), true)
		if err == ErrCold {
			l.Load(offset, func(failed error) {
				if err = failed; err == nil {
					s, err = l.Locate(offset, 0, l.End(), true)
				}
			})
			h.settle()
		}
		if err != nil {
			w.t.Fatalf("locate %d: %v", offset, err)
		}
		if s.Next <= offset {
			w.t.Fatalf("nothing at %d of a log that ends at %d", offset, l.End())
		}
		buf := make([]byte, s.Len)
		l.Read(s, buf, func(n int, err error) {
			if err != nil {
				w.t.Fatal(err)
			}
		})
		h.settle()
		got.batches = append(got.batches, buf)
		offset = s.Next
	}
	return got
}

// close closes the log cleanly and opens it again. Nothing may be lost, and recovery is
// skipped.
func (w *world) close() {
	w.log.Close(func(err error) {
		if err != nil {
			w.t.Fatalf("close: %v", err)
		}
	})
	w.host.settle()
	w.point, w.started = w.log.RecoveryPoint(), w.log.SavedStart()
	producers, epochs := w.log.Producers(), w.log.Epochs()
	w.open(w.host.crash(rapid.Bool().Draw(w.t, "power")), Known{Clean: true, Recovery: w.point, Start: w.started})
	w.old = nil
	w.agree()
	if got := w.readAll(w.log, w.host); !cmp.Equal(append([]record.Batch{}, w.now.from(got.start)...), append([]record.Batch{}, got.batches...)) {
		w.t.Fatalf("after a clean end the log is another one: %d..%d", got.start, got.next())
	}
	if d := cmp.Diff(producers, w.log.Producers()); d != "" {
		w.t.Fatalf("producers after a clean end: %s", d)
	}
	if d := cmp.Diff(epochs, w.log.Epochs()); d != "" && len(epochs) > 0 && epochs[len(epochs)-1].Start < w.log.End() {
		w.t.Fatalf("leader epochs after a clean end: %s", d)
	}
}

func TestLogFollowsTheModelThroughCrashes(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		w := &world{t: t, seqs: map[int64]int32{}, cfg: Config{
			SegmentBytes:       int32(rapid.SampledFrom([]int{1400, 5000, 1 << 30}).Draw(t, "segment.bytes")),
			IndexIntervalBytes: rapid.SampledFrom([]int64{0, 1, 700}).Draw(t, "index.interval.bytes"),
			RetentionBytes:     rapid.SampledFrom([]int64{-1, 1000, 5000}).Draw(t, "retention.bytes"), RetentionMs: -1, Delete: true,
			FlushMessages: rapid.SampledFrom([]int64{0, 1, 4}).Draw(t, "flush.messages"),
		}}
		w.open(newDisk(), Known{})
		t.Repeat(map[string]func(*rapid.T){
			"":              func(*rapid.T) { w.agree() },
			"append leader": func(*rapid.T) { w.appendLeader() },
			"append again":  func(*rapid.T) { w.appendLeader() },
			"transaction":   func(*rapid.T) { w.transact(false) },
			"marker":        func(*rapid.T) { w.transact(true) },
			"commit": func(t *rapid.T) {
				w.committed = max(w.committed, rapid.Int64Range(w.log.Start(), w.log.End()).Draw(t, "high watermark"))
				w.told = max(w.told, w.committed)
				w.log.Committed(w.committed)
			},
			"append follow": func(*rapid.T) { w.appendFollower() },
			"new epoch":     func(*rapid.T) { w.epoch++; w.log.AssignEpoch(w.epoch, w.log.Next()) },
			"truncate":      func(*rapid.T) { w.truncate() },
			"truncate fully": func(t *rapid.T) {
				if rapid.IntRange(0, 3).Draw(t, "really") == 0 {
					w.truncateFully(rapid.Int64Range(0, w.now.next()+50).Draw(t, "start"))
				}
			},
			"sync": func(*rapid.T) {
				end, gen := w.log.End(), w.log.gen
				w.log.Sync(func(err error) {
					if err != nil || w.log.Synced() < end && w.log.gen == gen {
						w.t.Fatalf("synced %d of %d: %v", w.log.Synced(), end, err)
					}
				})
			},
			"events": func(t *rapid.T) {
				for range rapid.IntRange(1, 8).Draw(t, "events") {
					w.host.step()
				}
			},
			"checkpoint": func(*rapid.T) { w.point, w.started = w.log.RecoveryPoint(), w.log.SavedStart() },
			"raise start": func(t *rapid.T) {
				if to := rapid.Int64Range(0, w.log.End()).Draw(t, "to"); w.log.RaiseStart(to) {
					w.now.start = to
				}
			},
			"expire": func(t *rapid.T) {
				hw := rapid.Int64Range(0, w.log.End()).Draw(t, "high watermark")
				w.log.Expire(func() int64 { return hw })
				w.now.start = w.log.Start() // other tests check this offset
			},
			"close":         func(*rapid.T) { w.close() },
			"settle":        func(*rapid.T) { w.host.settle() },
			"read":          func(*rapid.T) { w.readSome() },
			"kill":          func(*rapid.T) { w.crash(false) },
			"power failure": func(*rapid.T) { w.crash(true) },
		})
	})
}

var _ = fmt.Sprint
var _ engine.Host = (*fakeHost)(nil)
