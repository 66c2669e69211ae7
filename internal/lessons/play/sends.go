package play

import (
	"cmp"
	"fmt"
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
	"trial/sim/cluster/scripted"
)

// sends follows the records of all producers.
type sends struct {
	w       *watch
	open    map[int64]*sending // by operation
	records map[history.RecordID]*sending
	of      map[string]*sender    // by client
	logs    map[string]*leaderLog // by partition
	latest  *loss                 // nil without one
}

// sending is a record that a producer has sent.
type sending struct {
	client, partition string
	op                int64
	at, succeeded     clock.Instant // succeeded is 0 unless its result was no error
	acks              int8
	from              *sent
	log               *leaderLog
	copies            int   // in log; a retry can add one
	offset            int64 // of the first copy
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

	missing map[*sending]bool // that have succeeded, but have no copy in the log
	stored  int64             // the latest operation whose record has reached the log
}

func (s *sends) part(client, partition string) *sent {
	if s.of[client] == nil {
		s.of[client] = &sender{parts: map[string]*sent{}}
	}
	p := entry(s.of[client].parts, partition)
	if p.Partition == "" {
		p.Partition, p.missing = partition, map[*sending]bool{}
	}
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
	o := &sending{client: s.w.stage.NodeName(engine.NodeID(e.Client)), partition: s.w.nameOf(e.Topic, e.Partition), op: e.Op, at: e.At, acks: e.Acks}
	p := s.part(o.client, o.partition)
	s.open[e.Op], s.records[e.Record], o.from, o.log = o, o, p, entry(s.logs, o.partition)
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
	p := o.from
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
	if o.acks != 0 {
		p.Acked++
	}
	s.w.rate.add(e.At, 1, 0)
	if o.succeeded = e.At; o.copies == 0 {
		p.missing[o] = true
	}
}

// whereabouts says what has become of a record of a "send" action.
func (x *snapshot) whereabouts(m *scripted.Sent) string {
	what := "The record without a key"
	if len(m.Key) > 0 {
		what = "Key " + text(m.Key)
	}
	o := x.w.sends.records[m.Record]
	switch {
	case o != nil && o.isLost():
		return what + " was lost."
	case o != nil && o.copies > 0:
		committed := m.OK() && o.acks < 0 || slices.ContainsFunc(x.Partitions, func(p Partition) bool { return p.Name == o.partition && o.offset < p.HW })
		return fmt.Sprintf("%s went to %s, offset %d, and is %s.", what, o.partition, o.offset, map[bool]string{true: "committed", false: "not committed yet"}[committed])
	case m.Err != nil:
		return what + " has no acknowledgement: " + m.Err.Error() + "."
	}
	return what + " is on its way."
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
