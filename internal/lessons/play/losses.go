package play

import (
	"fmt"

	"trial/checks/history"
	"trial/clock"
	"trial/engine/kafka/view"
	"trial/internal/phrase"
	"trial/internal/record"
)

// leaderLog is a partition's log as its newest leader has it. A session has no final read, so this shows which records are lost.
type leaderLog struct {
	epoch   int32
	elected clock.Instant
	copies  []storedCopy // by offset
}

type storedCopy struct {
	*sending
	offset int64
}

// loss is a number of acknowledged records that a new leader does not have.
type loss struct {
	at        clock.Instant
	partition string
	leader    string
	acks      int8
	count     int64
}

// idOf returns the id in a record's payload.
func idOf(r *record.Record) history.RecordID {
	var inHeader []byte
	for _, h := range r.Headers() {
		if h.Key == history.Identity {
			inHeader = h.Value
		}
	}
	payload, _ := history.FindPayload(r.Value, inHeader)
	id, _, _, _ := history.ParsePayload(payload)
	return id
}

// onAppended notes that the leader has stored a record. What a deposed leader still appends will be truncated.
func (s *sends) onAppended(f *view.Appended, r *record.Record) {
	o := s.records[idOf(r)]
	if o == nil {
		return
	}
	if o.log = entry(s.logs, o.partition); f.LeaderEpoch < o.log.epoch {
		return
	}
	if o.copies++; o.copies == 1 {
		o.offset = r.Offset
	}
	o.log.copies = append(o.log.copies, storedCopy{o, r.Offset})
	delete(o.from.missing, o)
	o.from.stored = max(o.from.stored, o.op)
}

// onLeader finds the records that a new leader does not have.
func (s *sends) onLeader(at clock.Instant, leader, partition string, f *view.BecameLeader) {
	log, l := entry(s.logs, partition), loss{at: at, partition: partition, leader: leader, acks: -1}
	if f.LeaderEpoch <= log.epoch { // a restarted broker may resume its old epoch, while another replica still has the records
		return
	}
	log.epoch, log.elected = f.LeaderEpoch, at
	for n := len(log.copies); n > 0 && log.copies[n-1].offset >= f.Start; n-- {
		o := log.copies[n-1]
		log.copies = log.copies[:n-1]
		if o.copies--; o.copies > 0 || o.succeeded == 0 {
			continue
		}
		o.from.missing[o.sending] = true
		if o.acks != 0 {
			l.count, l.acks = l.count+1, max(l.acks, o.acks)
		}
	}
	if l.count > 0 {
		s.latest = &l
		s.w.add(Event{At: us(at), Text: l.sentence(), Tone: "bad", Node: leader, Partition: partition})
	}
}

// isLost reports whether a producer got no error for a record that is not in the log. With acks=0 it may still be on its way, unless
// the leader has changed or a later record has arrived.
func (o *sending) isLost() bool {
	return o.from.missing[o] && (o.acks != 0 || o.succeeded < o.log.elected || o.op < o.from.stored)
}

// lost counts the lost records of a producer in a partition.
func (p *sent) lost() (n int64) {
	for o := range p.missing { // unordered: a count
		if o.isLost() {
			n++
		}
	}
	return n
}

func (l *loss) sentence() string {
	reason := "with acks=all this needs an unclean election, or the loss of all in-sync replicas"
	if l.acks == 1 {
		reason = "with acks=1 only the leader had them"
	}
	return fmt.Sprintf("%s of %s %s lost when %s took over: %s.", phrase.Count(l.count, "acknowledged record"), l.partition, wasWere(l.count), l.leader, reason)
}
