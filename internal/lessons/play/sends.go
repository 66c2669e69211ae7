package play

import (
	"cmp"
	"slices"
	"strings"
	"unicode/utf8"

	"trial/checks/history"
	"trial/clock"
	"trial/engine"
	"trial/internal/phrase"
	"trial/internal/record"
	"trial/internal/wire"
	"trial/sim/cluster/plan"
)

// sends follows the records of all producers.
type sends struct {
	w    *watch
	open map[int64]*sending // by operation
	of   map[string]*sender // by client
	// acked has the latest acknowledged records of each partition, in the order of their acknowledgement.
	acked map[string][]acked
	lost  []loss
}

// sending is a record without a result.
type sending struct {
	client, partition string
	at                clock.Instant
	acks              int8
}

// acked is an acknowledged record.
type acked struct {
	offset int64
	acks   int8
}

// loss is a number of acknowledged records that a new leader does not have.
type loss struct {
	at        clock.Instant
	partition string
	leader    string
	acks      int8
	count     int64
}

// sender is a producer with its records by partition.
type sender struct {
	parts map[string]*sent
	err   string
}

type sent struct {
	Sends
	open   []clock.Instant // when the records without a result were sent, in order
	recent []clock.Instant // when the records of the last second were sent
}

func (s *sends) part(client, partition string) *sent {
	if s.of[client] == nil {
		s.of[client] = &sender{parts: map[string]*sent{}}
	}
	p := entry(s.of[client].parts, partition)
	p.Partition = partition
	return p
}

func (w *watch) onHistory(e history.Event) {
	if w.stage == nil {
		return
	}
	switch e.Kind {
	case history.SendInvoked:
		w.sends.begin(e)
	case history.SendDone:
		w.sends.end(e)
	case history.Delivered, history.Processed, history.ClientCrashed:
		w.onRead(e)
	}
}

func (w *watch) nameOf(topic history.TopicID, partition int32) string {
	name, known := w.topics[topic]
	if !known {
		for _, t := range w.stage.Topics() {
			w.topics[t.ID] = t.Name
		}
		name = w.topics[topic]
	}
	return plan.PartitionName(name, partition)
}

func (s *sends) begin(e history.Event) {
	o := &sending{client: s.w.stage.NodeName(engine.NodeID(e.Client)), partition: s.w.nameOf(e.Topic, e.Partition), at: e.At, acks: e.Acks}
	s.open[e.Op] = o
	p := s.part(o.client, o.partition)
	p.Sent++
	p.open = append(p.open, e.At)
	p.recent = append(p.recent, e.At)
	s.w.changes++
}

func (s *sends) end(e history.Event) {
	o := s.open[e.Op]
	if o == nil {
		return
	}
	delete(s.open, e.Op)
	p := s.part(o.client, o.partition)
	if i := slices.Index(p.open, o.at); i >= 0 {
		p.open = slices.Delete(p.open, i, i+1)
	}
	s.w.changes++
	if e.Outcome != history.OK {
		if p.Failed++; e.Err != 0 {
			s.of[o.client].err = failure(e.Err)
		}
		if p.Failed == 1 || p.Failed%100 == 0 {
			s.w.add(Event{At: us(e.At), Text: o.client + " has " + phrase.Count(p.Failed, "record") + " for " + o.partition + " without an acknowledgement: " + failure(e.Err), Tone: "bad", Node: o.client, Partition: o.partition})
		}
		return
	}
	p.Acked++
	s.w.rate.add(e.At, 1, 0)
	if e.Offset >= 0 {
		list := append(s.acked[o.partition], acked{e.Offset, o.acks})
		if len(list) > 4000 {
			list = append([]acked{}, list[len(list)-2000:]...)
		}
		s.acked[o.partition] = list
	}
}

// onLeader looks for acknowledged records that a new leader does not have.
func (s *sends) onLeader(at clock.Instant, leader, partition string, end int64) {
	l := loss{at: at, partition: partition, leader: leader, acks: -1}
	var kept []acked
	for _, a := range s.acked[partition] {
		if a.offset < end {
			kept = append(kept, a)
			continue
		}
		l.count++
		l.acks = max(l.acks, a.acks)
	}
	if l.count == 0 {
		return
	}
	s.acked[partition] = kept
	s.lost = append(s.lost, l)
	s.w.add(Event{At: us(at), Text: phrase.Count(l.count, "acknowledged record") + " of " + partition + " " + isAre(l.count) + " lost: " + leader + " leads now, and does not have " + map[bool]string{true: "it", false: "them"}[l.count == 1], Tone: "bad", Node: leader, Partition: partition})
}

func isAre(n int64) string {
	if n == 1 {
		return "is"
	}
	return "are"
}

// describe returns the key and the value of a record as text.
func describe(r *record.Record) Record {
	return Record{Offset: r.Offset, Key: text(r.Key), Value: text(history.UnwrapPayload(r.Value))}
}

// maxText is the largest number of bytes of a key or value in a state.
const maxText = 80

// text returns bytes as text; binary data become their size.
func text(b []byte) string {
	long := len(b) > maxText
	if long {
		b = b[:maxText]
		for i := 0; i < utf8.UTFMax-1 && !utf8.Valid(b); i++ { // the end may be a part of a character
			b = b[:len(b)-1]
		}
	}
	if !utf8.Valid(b) || strings.ContainsFunc(string(b), func(r rune) bool { return r < ' ' && r != '\n' && r != '\t' }) {
		return "binary data"
	}
	if long {
		return string(b) + "…"
	}
	return string(b)
}

// failure says why a send has no acknowledgement.
func failure(code int16) string { return cmp.Or(wire.ErrorName(code), "no response in time") }
