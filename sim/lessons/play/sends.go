package play

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"trial/checks/history"
	"trial/clock"
	"trial/internal/kafka/record"
	"trial/internal/kafka/wire"
	"trial/internal/text/phrase"
	"trial/sim/cluster/scripted"
	"trial/sim/report/recording"
)

func (w *watch) onHistory(e history.Event) {
	w.index.AddEvent(&e)
	if e.Kind == history.SendInvoked || e.Kind == history.SendDone || e.Kind == history.Delivered {
		w.changes++
	}
	if e.Kind != history.SendDone || e.Outcome == history.OK {
		return
	}
	client := w.name(e.Client)
	if w.failures[client]++; w.failures[client] == 1 || w.failures[client]%100 == 0 {
		w.add(Event{At: us(e.At), Text: client + " has " + phrase.Count(w.failures[client], "record") + " without an acknowledgement: " + failure(e.Err), Tone: "bad", Node: client})
	}
}

// countSends adds the records of the run to their producers.
func (x *snapshot) countSends() {
	producers := map[int32]*Producer{}
	for i := range x.Producers {
		producers[int32(x.w.stage.NodeID(x.Producers[i].Name))] = &x.Producers[i]
	}
	for _, part := range x.w.partitions() {
		for _, r := range part.Records {
			if p := producers[r.Client]; p != nil {
				p.count(r, x.now)
			}
		}
	}
}

// count adds a record. Those of one partition come in a row.
func (p *Producer) count(r *recording.Record, now clock.Instant) {
	if n := len(p.To); n == 0 || p.To[n-1].Partition != r.Partition.Name {
		p.To = append(p.To, Sends{Partition: r.Partition.Name})
	}
	to := &p.To[len(p.To)-1]
	if p.Sent++; r.Sent > now.Add(-clock.Second) {
		to.Rate++
	}
	switch {
	case r.IsWaiting():
		p.Waiting, to.Waiting, to.Since = p.Waiting+1, to.Waiting+1, cmp.Or(to.Since, us(r.Sent))
	case r.Outcome != history.OK:
		if p.Failed++; r.Err != 0 {
			p.Error = failure(r.Err)
		}
	case r.IsAcked():
		p.Acked++
	}
	if r.IsMissing() {
		p.Lost++
	}
}

// maxBars is the number of bars in a state.
const maxBars = 240

// rate counts the successful sends over time.
func (w *watch) rate() Rate {
	width := 250 * clock.Millisecond
	for clock.Duration(w.stage.Now())/width >= maxBars {
		width *= 2
	}
	bars := make([]int64, 1+clock.Duration(w.stage.Now())/width)
	for _, r := range w.index.Records {
		if r.Outcome == history.OK {
			bars[min(int(clock.Duration(r.Done)/width), len(bars)-1)]++ // the clock of a client may be ahead
		}
	}
	return Rate{Width: us(clock.Instant(width)), Acked: bars}
}

// whereabouts says what has become of a record of a "send" action.
func (x *snapshot) whereabouts(m *scripted.Sent) string {
	what := "The record without a key"
	if len(m.Key) > 0 {
		what = "Key " + text(m.Key)
	}
	switch r := x.w.index.Record(m.Record); {
	case r != nil && r.IsMissing():
		return what + " was lost."
	case r != nil && r.Copies() != nil && r.LostBy() == nil:
		offset := r.Copies()[len(r.Copies())-1].Offset
		committed := m.OK() && r.Acks < 0 || slices.ContainsFunc(x.Partitions, func(p Partition) bool { return p.Name == r.Partition.Name && offset < p.HW })
		return fmt.Sprintf("%s went to %s, offset %d, and is %s.", what, r.Partition.Name, offset, map[bool]string{true: "committed", false: "not committed yet"}[committed])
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
