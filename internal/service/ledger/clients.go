package ledger

import (
	"cmp"
	"slices"
	"time"

	"trial/checks/history"
	"trial/internal/wiretap"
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

// ClientEvents returns the events of consumers that f selects. A commit is one event, with its result.
func (h *History) ClientEvents(f func(history.Kind, wiretap.Partition) bool) (list []*ClientEvent) {
	commits := map[int64]*ClientEvent{}
	index := 0
	for e := range h.Tap.History.All() {
		index++
		switch p := h.Tap.Partition(e); {
		case e.Kind == history.SendInvoked || e.Kind == history.SendDone:
		case e.Kind == history.CommitDone:
			if c := commits[e.Op]; c != nil && e.Outcome == history.OK {
				c.Done = time.Duration(e.At)
			} else if c != nil {
				c.Err = e.Err
			}
		case f(e.Kind, p):
			list = append(list, &ClientEvent{Event: *e, Index: index, In: p, At: time.Duration(e.At), Machine: h.Tap.Machine(e), Group: h.Tap.Group(e), Txn: h.Tap.Txn(e)})
			commits[e.Op] = list[len(list)-1]
		}
	}
	if h.UsesShareGroups() {
		list = append(list, h.shareEvents(f)...)
		slices.SortStableFunc(list, func(a, b *ClientEvent) int { return cmp.Compare(a.At, b.At) })
	}
	return list
}

// Sent returns all records that guests have tried to send, with each attempt.
func (h *History) Sent() (all Records) {
	for _, b := range h.Tap.SentBatches() {
		all = append(all, OfBatch(b)...)
	}
	return all
}

// Position is the place of a record in a topic.
type Position struct {
	In     wiretap.Partition
	Offset int64
}

// DeliveriesByPosition returns those of each record, in order.
func (h *History) DeliveriesByPosition() map[Position][]*ClientEvent {
	all := map[Position][]*ClientEvent{}
	for _, e := range h.ClientEvents(func(k history.Kind, _ wiretap.Partition) bool { return k == history.Delivered }) {
		p := Position{In: e.In, Offset: e.Offset}
		all[p] = append(all[p], e)
	}
	return all
}

// PositionOf returns that of a record.
func PositionOf(r Record) Position { return Position{r.In(), r.Offset} }
