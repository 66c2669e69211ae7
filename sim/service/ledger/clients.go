package ledger

import (
	"cmp"
	"iter"
	"slices"
	"time"

	"trial/checks/history"
	"trial/checks/wiretap"
	"trial/internal/data/xslices"
)

// ClientEvent is an event in the history of the user's clients, with names in place of numbers; see wiretap.Tap.
type ClientEvent struct {
	history.Event
	In             wiretap.Partition
	At             time.Duration
	Machine, Group string
	Txn            *wiretap.Txn
	Done           time.Duration // when the success response to a commit arrived; 0 if none did

	Index      int   // its place in the history, or among the deliveries of share groups
	Shared     bool  // of a share group
	Deliveries int16 // of a record in a share group
}

// Consumer identifies the consumers on a machine as far as the tap can tell them apart.
type Consumer struct {
	Machine   string
	Groupless bool // only known of simulated clients
}

// Consumer returns the consumer of a fetch, a delivery or a lookup.
func (e *ClientEvent) Consumer() Consumer {
	return Consumer{e.Machine, e.Session == wiretap.GrouplessSession}
}

// ClientEvents are in the order of time. A commit is one event, with its result.
type ClientEvents []*ClientEvent

// Last returns the last matching event up to a time, or nil.
func (all ClientEvents) Last(until time.Duration, is Match) *ClientEvent {
	for _, e := range slices.Backward(all) {
		if e.At <= until && is(e) {
			return e
		}
	}
	return nil
}

// Next returns the first matching event from a time on, or nil.
func (all ClientEvents) Next(from time.Duration, is Match) *ClientEvent {
	for _, e := range all {
		if e.At >= from && is(e) {
			return e
		}
	}
	return nil
}

// Where returns the matching events.
func (all ClientEvents) Where(is Match) ClientEvents { return xslices.Filter(all, is) }

// ByPartition returns the events of each partition.
func (all ClientEvents) ByPartition() map[wiretap.Partition]ClientEvents {
	each := map[wiretap.Partition]ClientEvents{}
	for _, e := range all {
		each[e.In] = append(each[e.In], e)
	}
	return each
}

// FirstCommits returns a function that finds the first confirmed commit past a record, or nil.
func (all ClientEvents) FirstCommits() func(Record) *ClientEvent {
	rising := map[wiretap.Partition]ClientEvents{}
	for _, e := range all.Where(Confirmed) {
		if own := rising[e.In]; len(own) == 0 || e.Offset > own[len(own)-1].Offset {
			rising[e.In] = append(own, e)
		}
	}
	return func(r Record) *ClientEvent {
		own := rising[r.In()]
		return own[own.CountBelow(r.Offset+1):].Next(0, Confirmed)
	}
}

// CountBelow returns how many events precede an offset. Their offsets must rise.
func (all ClientEvents) CountBelow(offset int64) int {
	n, _ := slices.BinarySearchFunc(all, offset, func(e *ClientEvent, offset int64) int { return cmp.Compare(e.Offset, offset) })
	return n
}

// EventsOf returns the events of consumers with some kinds.
func (h *History) EventsOf(kinds ...history.Kind) ClientEvents {
	events := h.Tap.History.Only(append(slices.Clip(kinds), history.CommitDone)...)
	return h.selectAmong(events, func(k history.Kind, _ wiretap.Partition) bool { return slices.Contains(kinds, k) })
}

func (h *History) selectEvents(f func(history.Kind, wiretap.Partition) bool) ClientEvents {
	return h.selectAmong(h.Tap.History.All(), f)
}

func (h *History) selectAmong(events iter.Seq[*history.Event], f func(history.Kind, wiretap.Partition) bool) (list ClientEvents) {
	commits := map[int64]*ClientEvent{}
	for e := range events {
		switch p := h.Tap.Partition(e); {
		case e.Kind == history.SendInvoked || e.Kind == history.SendDone:
		case e.Kind == history.CommitDone:
			if c := commits[e.Op]; c != nil && e.Outcome == history.OK {
				c.Done = time.Duration(e.At)
			} else if c != nil {
				c.Err = e.Err
			}
		case f(e.Kind, p):
			list = append(list, &ClientEvent{Event: *e, Index: int(e.Seq) + 1, In: p, At: time.Duration(e.At), Machine: h.Tap.Machine(e), Group: h.Tap.Group(e), Txn: h.Tap.Txn(e)})
			commits[e.Op] = list[len(list)-1]
		}
	}
	if h.UsesShareGroups() {
		list = append(list, h.shareEvents(f)...)
		slices.SortStableFunc(list, func(a, b *ClientEvent) int { return cmp.Compare(a.At, b.At) })
	}
	return list
}

// Sent returns all records that guests have tried to send, with each attempt. The caller must not change them: a check asks many times,
// so they are decoded again only after a send or a response.
func (h *History) Sent() Records {
	batches := h.Tap.SentBatches()
	if replies := xslices.Map(batches, func(b *wiretap.Batch) [2]time.Duration { return [2]time.Duration{b.Answered, b.Acked} }); !slices.Equal(replies, h.replies) {
		h.sent, h.replies = slices.Clip(slices.Concat(xslices.Map(batches, OfBatch)...)), replies
	}
	return h.sent
}

// Position is the place of a record in a topic.
type Position struct {
	In     wiretap.Partition
	Offset int64
}

// DeliveriesByPosition returns those of each record, in order.
func (h *History) DeliveriesByPosition() map[Position][]*ClientEvent {
	return xslices.GroupBy(h.EventsOf(history.Delivered), func(e *ClientEvent) Position { return Position{e.In, e.Offset} })
}

// PositionOf returns that of a record.
func PositionOf(r Record) Position { return Position{r.In(), r.Offset} }
