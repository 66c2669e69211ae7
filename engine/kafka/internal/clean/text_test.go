package clean

import (
	"fmt"
	"strconv"
	"strings"

	"trial/engine/kafka/plog/format"
	"trial/internal/kafka/record"
)

// Tests write logs as text, with one batch per line:
//
// 	0 p7 a=1 _ b= =x
//
// This is a batch of producer 7 at offset 0: value 1 for key a, no record at offset 1, a
// tombstone for b, and a record without a key. txn marks a transactional batch, e2 sets the
// producer epoch, until=9 the delete horizon. "5 p7 commit" and "5 p7 abort" are markers, "5 p7
// marker _" is a marker without its record. Timestamps are 1000 + offset, sequence numbers
// equal offsets. A line of dashes begins a new segment.

func parseBatch(line string) record.Batch {
	f := strings.Fields(line)
	base, err := strconv.ParseInt(f[0], 10, 64)
	must(err == nil, line)
	var w record.Builder
	w.Reset(nil)
	pid, epoch, until := int64(-1), int64(0), int64(record.NoTimestamp)
	var kept []bool
	control := false
	for _, word := range f[1:] {
		at := base + int64(w.Count())
		key, value, pair := strings.Cut(word, "=")
		if rest, ok := strings.CutPrefix(word, "p"); ok && !pair {
			pid, err = strconv.ParseInt(rest, 10, 64)
			must(err == nil, line)
			continue
		}
		switch {
		case key == "until":
			until, err = strconv.ParseInt(value, 10, 64)
			must(err == nil, line)
			continue
		case word == "txn":
			w.SetTransactional()
			continue
		case word == "marker":
			control = true
			continue
		case word[0] == 'e' && !pair:
			epoch, err = strconv.ParseInt(word[1:], 10, 16)
			must(err == nil, line)
			continue
		case word == "commit":
			control = true
			w.AddControl(1000+at, record.ControlCommit, make([]byte, 6))
		case word == "abort":
			control = true
			w.AddControl(1000+at, record.ControlAbort, make([]byte, 6))
		case word == "_":
			w.Add(1000+at, nil, nil)
		case !pair:
			panic("what is " + word + " in " + line)
		case key == "":
			w.Add(1000+at, nil, []byte(value))
		case value == "":
			w.Add(1000+at, []byte(key), nil)
		default:
			w.Add(1000+at, []byte(key), []byte(value))
		}
		kept = append(kept, word != "_")
	}
	seq := int32(-1)
	if pid >= 0 && !control {
		seq = int32(base)
	}
	w.SetProducer(pid, int16(epoch), seq)
	if control {
		w.SetControl()
		w.SetTransactional()
	}
	w.SetBase(base, 3)
	return without(w.Batch(), kept, until)
}

// without returns b as an earlier cleaning would have left it: with the kept records only, and
// with until as its delete horizon.
func without(b record.Batch, kept []bool, until int64) record.Batch {
	var re record.Rewriter
	re.Reset(nil, b, until)
	n, i := 0, 0
	_ = b.Each(func(r record.Record) error {
		if kept[i] {
			re.Add(&r)
			n++
		}
		i++
		return nil
	})
	if n == 0 {
		return b.AppendEmpty(nil)
	}
	if n == len(kept) && until < 0 {
		return b
	}
	return re.Batch()
}

func must(ok bool, line string) {
	if !ok {
		panic("cannot read " + line)
	}
}

func printBatch(b record.Batch) string {
	var s strings.Builder
	fmt.Fprint(&s, b.BaseOffset())
	if b.ProducerID() >= 0 {
		fmt.Fprintf(&s, " p%d", b.ProducerID())
	}
	if b.ProducerEpoch() > 0 {
		fmt.Fprintf(&s, " e%d", b.ProducerEpoch())
	}
	if b.Transactional() && !b.Control() {
		s.WriteString(" txn")
	}
	if ms, set := b.DeleteHorizon(); set {
		fmt.Fprintf(&s, " until=%d", ms)
	}
	if b.Control() && b.NumRecords() == 0 {
		s.WriteString(" marker")
	}
	next := b.BaseOffset()
	gap := func(to int64) {
		for ; next < to; next++ {
			s.WriteString(" _")
		}
		next++
	}
	err := b.Each(func(r record.Record) error {
		gap(r.Offset)
		if r.Timestamp != 1000+r.Offset {
			return fmt.Errorf("timestamp %d at offset %d", r.Timestamp, r.Offset)
		}
		if b.Control() {
			kind, _ := record.ControlType(r.Key)
			s.WriteString([]string{" abort", " commit"}[kind])
			return nil
		}
		fmt.Fprintf(&s, " %s=%s", r.Key, r.Value)
		return nil
	})
	if err != nil {
		panic(err)
	}
	gap(b.NextOffset())
	return s.String()
}

// parseLog reads the segments and adds an empty active one. It builds the transaction indexes
// as a broker does.
func parseLog(text string) *partition {
	p := &partition{deleteRetention: 100, segmentBytes: 1 << 20, piece: 300}
	p.Checkpoint, p.MaxLagMs = -1, 1<<62
	end := int64(0)
	first := map[int64]int64{}
	cur := &file{}
	for _, line := range strings.Split(strings.TrimSpace(text), "\n") {
		line = strings.TrimSpace(line)
		if strings.HasPrefix(line, "--") {
			p.files = append(p.files, *cur)
			cur = &file{Segment: Segment{Base: end}}
			continue
		}
		b := parseBatch(line)
		cur.log = append(cur.log, b...)
		end = b.NextOffset()
		cur.index(b, first)
	}
	p.files = append(p.files, *cur, file{Segment: Segment{Base: end}})
	for i := range p.files {
		p.files[i].measure()
	}
	p.End, p.Stable = end, end
	return p
}

// index adds a transaction to the index if b is the marker that aborts it. first contains the
// open transactions.
func (s *file) index(b record.Batch, first map[int64]int64) {
	from, open := first[b.ProducerID()]
	switch {
	case !b.Transactional() || b.Control() && b.NumRecords() == 0:
	case !b.Control():
		if !open {
			first[b.ProducerID()] = b.BaseOffset()
		}
	case open:
		delete(first, b.ProducerID())
		_ = b.Each(func(r record.Record) error {
			if kind, _ := record.ControlType(r.Key); kind == record.ControlAbort {
				s.txns = append(s.txns, format.Aborted{Producer: b.ProducerID(), First: from, Last: b.LastOffset(), LastStable: b.NextOffset()})
			}
			return nil
		})
	}
}

// String prints all segments except the active one.
func (p *partition) String() string {
	var s strings.Builder
	for i := range p.files[:len(p.files)-1] {
		if i > 0 {
			s.WriteString("--\n")
		}
		for _, b := range batches(p.files[i].log) {
			s.WriteString(printBatch(b) + "\n")
		}
	}
	return s.String()
}
