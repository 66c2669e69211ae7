package quorum

import (
	"encoding/base64"

	"github.com/twmb/franz-go/pkg/kbin"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/internal/kafka/record"
)

// controlRecord is the content of a control record: either the voters or the level of
// kraft.version.
type controlRecord struct {
	set   voterSet
	level int16
}

// parseControlRecord parses a control record. ok is false for a damaged record or one of another
// kind.
func parseControlRecord(r record.Record) (w controlRecord, ok bool) {
	b := kbin.Reader{Src: r.Value}
	switch kind, _ := record.ControlType(r.Key); kind {
	case record.ControlKRaftVoters:
		w.set = readVoters(&b)
		return w, len(w.set) > 0
	case record.ControlKRaftVersion:
		b.Int16() // version
		w.level = b.Int16()
		return w, b.Ok()
	}
	return w, false
}

// eachControlRecord calls f for each control record in complete batches, with its offset.
func eachControlRecord(batches []byte, f func(at int64, w controlRecord)) {
	for rest := batches; len(rest) > 0; {
		b, next, err := record.Next(rest)
		if err != nil {
			return
		}
		if b.Control() {
			at := b.BaseOffset()
			_ = b.Each(func(r record.Record) error { // damaged records are skipped
				if w, ok := parseControlRecord(r); ok {
					f(at, w)
				}
				at++
				return nil
			})
		}
		rest = next
	}
}

// RecordedVoters returns the ids of the voters according to the last record in a part of a
// metadata log, or of a snapshot, that contains them: a leader's first record, or a voters
// record (KIP-853). It reads up to the first incomplete batch. The result is nil if no record
// contains voters.
func RecordedVoters(log []byte) (ids []int32) {
	for {
		b, rest, err := record.Next(log)
		if err != nil || b.Check() != nil {
			return ids
		}
		if b.Control() {
			_ = b.Each(func(r record.Record) error { // damaged records are skipped
				if list := votersIn(r); len(list) > 0 {
					ids = list
				}
				return nil
			})
		}
		log = rest
	}
}

func votersIn(r record.Record) (ids []int32) {
	if kind, _ := record.ControlType(r.Key); kind == record.ControlLeaderChange {
		var m kmsg.LeaderChangeMessage
		if m.ReadFrom(r.Value) != nil {
			return nil
		}
		for _, v := range m.Voters {
			ids = append(ids, v.VoterID)
		}
		return ids
	}
	w, _ := parseControlRecord(r)
	return w.set.ids()
}

// readVoters parses a VotersRecord, which kmsg does not have. It returns nil if the record is
// damaged.
func readVoters(r *kbin.Reader) (set voterSet) {
	skipTags := func() {
		for n := r.Uvarint(); n > 0 && r.Ok(); n-- {
			r.Uvarint()
			r.Span(int(r.Uvarint()))
		}
	}
	r.Int16() // version
	for n := r.Uvarint(); n > 1 && r.Ok(); n-- {
		v := voter{ReplicaKey: ReplicaKey{ID: r.Int32(), Dir: r.Uuid()}}
		for m := r.Uvarint(); m > 1 && r.Ok(); m-- {
			v.Listeners = append(v.Listeners, listener{r.CompactString(), r.CompactString(), r.Uint16()})
			skipTags()
		}
		v.Levels = levels{r.Int16(), r.Int16()}
		skipTags()
		skipTags()
		set = set.with(v)
	}
	if !r.Ok() {
		return nil
	}
	return set
}

// appendTo appends the set as a VotersRecord of version 0.
func (s voterSet) appendTo(b []byte) []byte {
	b = kbin.AppendInt16(b, 0)
	b = kbin.AppendCompactArrayLen(b, len(s))
	for i := range s {
		v := &s[i]
		b = kbin.AppendUuid(kbin.AppendInt32(b, v.ID), v.Dir)
		b = kbin.AppendCompactArrayLen(b, len(v.Listeners))
		for _, l := range v.Listeners {
			b = kbin.AppendCompactString(kbin.AppendCompactString(b, l.Name), l.Host)
			b = append(kbin.AppendUint16(b, l.Port), 0)
		}
		b = kbin.AppendInt16(kbin.AppendInt16(b, v.Levels.Min), v.Levels.Max)
		b = append(b, 0, 0)
	}
	return append(b, 0)
}

// addControlRecords adds the control records with the level of kraft.version and with the voters.
func addControlRecords(w *record.Builder, now int64, level int16, set voterSet) {
	w.AddControl(now, record.ControlKRaftVersion, append(kbin.AppendInt16(kbin.AppendInt16(nil, 0), level), 0))
	w.AddControl(now, record.ControlKRaftVoters, set.appendTo(nil))
}

// Directory ids are written as Kafka prints them: base64 for URLs, 22 characters.
func encodeDir(id [16]byte) string { return base64.RawURLEncoding.EncodeToString(id[:]) }

func decodeDir(s string) (id [16]byte, err error) {
	b, err := base64.RawURLEncoding.DecodeString(s)
	copy(id[:], b)
	return id, err
}
