package simtest

import (
	"cmp"
	"slices"
	"time"

	"trial/checks/history"
	"trial/clock"
	"trial/engine/kafka/view"
	"trial/internal/wiretap"
	"trial/sim/recording"
	"trial/sim/timeline"
)

// clientHistory adds to a recording what the user's clients did, as their frames show it.
type clientHistory struct {
	rec      *recording.Recording
	contents map[history.RecordID]timeline.Content
	nodes    map[string]int32
	topics   map[string]history.TopicID
	groups   map[string]int32
	ids      map[place]history.RecordID
	values   map[string]history.RecordID // the first record with a value
	readers  map[history.RecordID][]*wiretap.Event
	ops      int64
}

// place is the place of a record in a log.
type place struct {
	topic     string
	partition int
	offset    int64
}

// Numbers of external clients, which are above those of simulated ones.
const (
	firstExternalGroup = 5001
	firstExternalOp    = 1 << 40
)

func newClientHistory(rec *recording.Recording, contents map[history.RecordID]timeline.Content) *clientHistory {
	h := &clientHistory{
		rec: rec, contents: contents, nodes: map[string]int32{}, topics: map[string]history.TopicID{}, groups: map[string]int32{},
		ids: map[place]history.RecordID{}, values: map[string]history.RecordID{}, readers: map[history.RecordID][]*wiretap.Event{}, ops: firstExternalOp,
	}
	for id, name := range rec.Nodes { // unordered: builds a map
		h.nodes[name] = id
	}
	for _, f := range rec.Facts {
		if p, ok := f.Fact.(view.PartitionRegistered); ok {
			h.topics[p.Topic] = history.TopicID(p.ID)
		}
	}
	return h
}

// known notes where a record is in the log.
func (h *clientHistory) known(at place, value string, id history.RecordID) {
	if at.offset >= 0 {
		h.ids[at] = id
	}
	if h.values[value] == 0 {
		h.values[value] = id
	}
}

func (h *clientHistory) add(tap *wiretap.Tap) {
	h.sends(tap.SentBatches())
	for e := range tap.All() {
		h.event(e)
	}
	slices.SortStableFunc(h.rec.History, func(a, b history.Event) int { return cmp.Compare(a.At, b.At) })
}

func (h *clientHistory) emit(at time.Duration, machine string, p *wiretap.Partition, e history.Event) {
	e.At, e.Client = clock.Instant(at), h.nodes[machine]
	if p != nil {
		e.Topic, e.Partition = h.topics[p.Topic()], int32(p.Number)
	}
	h.rec.History = append(h.rec.History, e)
}

// group returns the number of a group in the history.
func (h *clientHistory) group(id string) int32 {
	n, ok := h.groups[id]
	if !ok {
		n = int32(firstExternalGroup + len(h.groups))
		h.groups[id], h.rec.Groups[n] = n, id
	}
	return n
}

// sending is a batch with its retries.
type sentBatch struct {
	first, last *wiretap.Batch
	acked       *wiretap.Batch
}

// recentBatches is the number of earlier batches that a retry is compared with.
const recentBatches = 50

// sends adds the records that clients sent. Retries belong to the first attempt.
func (h *clientHistory) sends(batches []*wiretap.Batch) {
	var all []*sentBatch
	of := map[*wiretap.Partition][]*sentBatch{}
	for _, b := range batches {
		earlier := of[b.Partition]
		earlier = earlier[max(0, len(earlier)-recentBatches):]
		i := slices.IndexFunc(earlier, func(s *sentBatch) bool { return b.Same(s.first) })
		if i < 0 {
			s := &sentBatch{first: b}
			earlier = append(of[b.Partition], s)
			of[b.Partition], all, i = earlier, append(all, s), len(earlier)-1
		}
		s := earlier[i]
		if s.last = b; b.Acked > 0 && s.acked == nil {
			s.acked = b
		}
	}
	count := map[string]uint64{}
	for _, s := range all {
		b := cmp.Or(s.acked, s.last)
		instance := uint32(timeline.ExternalProducer) + uint32(h.nodes[b.Machine])
		for _, r := range s.first.Records() {
			count[b.Machine]++
			id := history.MakeID(instance, count[b.Machine])
			h.ops++
			h.contents[id] = timeline.Content{Key: string(r.Key), Value: string(r.Value)}
			h.emit(s.first.Sent, b.Machine, b.Partition, history.Event{Kind: history.SendInvoked, Op: h.ops, Record: id, Acks: int8(b.Acks)})
			done := history.Event{Kind: history.SendDone, Op: h.ops, Offset: -1, Outcome: history.Info}
			if b.Offset >= 0 {
				done.Offset = b.Offset + int64(r.Index)
			}
			h.known(place{b.Topic(), b.Number, done.Offset}, string(r.Value), id)
			switch {
			case b.Acked > 0:
				done.Outcome = history.OK
				h.emit(b.Acked, b.Machine, b.Partition, done)
			case b.Answered > 0:
				if b.Code != 0 {
					done.Outcome = history.Fail
				}
				h.emit(b.Answered, b.Machine, b.Partition, done)
			}
		}
	}
}

// event adds what consumers received and committed.
func (h *clientHistory) event(e *wiretap.Event) {
	switch e.Kind {
	case wiretap.Received:
		for o := e.Offset; o < e.End; o++ {
			id := h.ids[place{e.Partition.Topic(), e.Partition.Number, o}]
			h.readers[id] = append(h.readers[id], e)
			h.emit(e.At, e.Machine, e.Partition, history.Event{Kind: history.Delivered, Offset: o, Record: id})
		}
	case wiretap.Assigned, wiretap.Revoked, wiretap.Lost:
		kind := map[wiretap.Kind]history.Kind{wiretap.Assigned: history.Assigned, wiretap.Revoked: history.Revoked, wiretap.Lost: history.Lost}[e.Kind]
		h.emit(e.At, e.Machine, e.Partition, history.Event{Kind: kind, Group: h.group(e.Member.Group)})
	case wiretap.Committed:
		h.ops++
		h.emit(e.At, e.Machine, e.Partition, history.Event{Kind: history.CommitInvoked, Op: h.ops, Group: h.group(e.Member.Group), Offset: e.Offset})
		switch {
		case e.Done > 0:
			h.emit(e.Done, e.Machine, e.Partition, history.Event{Kind: history.CommitDone, Op: h.ops, Outcome: history.OK})
		case e.Code != 0:
			h.emit(e.At, e.Machine, e.Partition, history.Event{Kind: history.CommitDone, Op: h.ops, Outcome: history.Fail, Err: e.Code})
		}
	}
}

// effects returns the effects of all services, with the records that caused them.
func (h *clientHistory) effects(all []*Effects, found *finding) (out []timeline.TestEffect) {
	for _, e := range all {
		ids := h.values
		if found != nil && found.name == e.name { // this check has said which effect belongs to which record
			ids = map[string]history.RecordID{}
			for _, r := range found.records {
				if id := h.ids[place{r.Topic, r.Partition, r.Offset}]; id != 0 {
					ids[r.id()] = id
				}
			}
		}
		for _, x := range e.all() {
			wrong := found != nil && found.name == e.name && slices.ContainsFunc(found.wrong(), func(y effect) bool { return y.n == x.n })
			out = append(out, timeline.TestEffect{At: clock.Instant(x.at), Machine: cmp.Or(x.machine, h.reader(ids[x.id], x.at)), Text: e.name + ` "` + x.id + `"`, Record: ids[x.id], Wrong: wrong})
		}
	}
	slices.SortStableFunc(out, func(a, b timeline.TestEffect) int { return cmp.Compare(a.At, b.At) })
	return out
}

// reader returns the machine that was the last one to receive a record before a time. Effects do not name their machine
// with plain go test.
func (h *clientHistory) reader(id history.RecordID, at time.Duration) (machine string) {
	for _, e := range h.readers[id] {
		if e.At <= at {
			machine = e.Machine
		}
	}
	return machine
}
