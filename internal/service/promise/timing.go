package promise

import (
	"slices"
	"time"

	"trial/checks/history"
	"trial/internal/wiretap"
	"trial/internal/xslices"
)

// The wire shows when a client fetched a record or sent an output. The application may get that record much later or never, and a
// broker may store that output much later.

// handover is the time at which a range of offsets was returned by Poll, or appended by a leader.
type handover struct {
	at          time.Duration
	in          wiretap.Partition
	first, last int64
}

func (h handover) has(in wiretap.Partition, offset int64) bool {
	return h.in == in && h.first <= offset && offset <= h.last
}

// Polled notes that Poll has returned a record to the application on a machine. Only simulated clients can report that.
func (w *Witness) Polled(machine string, r Record, at time.Duration) {
	own, in, offset := w.polls[machine], wiretap.Partition{Topic: r.Topic, Number: r.Partition}, r.Offset
	if n := len(own) - 1; n >= 0 && own[n].at == at && own[n].has(in, offset-1) {
		own[n].last = offset
		return
	}
	w.polls[machine] = append(own, handover{at, in, offset, offset})
}

// tellDelivery tells that a machine has received a record. what names it, and detail may follow.
func (s *recordStory) tellDelivery(got *ClientEvent, what, detail string) {
	at, verb, d := got.At, "fetched", EvConsumed.of(got).group(s.groupOf(got.Machine))
	if polls := s.w.polls[got.Machine]; len(polls) > 0 {
		all := s.w.ClientEvents(func(k history.Kind, p wiretap.Partition) bool { return k == history.Delivered && p == got.in })
		again := xslices.Find(all, func(e **ClientEvent) bool {
			return (*e).At > got.At && (*e).Machine == got.Machine && (*e).Offset == got.Offset
		})
		poll := xslices.Find(polls, func(h *handover) bool { return h.at >= got.At && h.has(got.in, got.Offset) })
		if poll != nil && (again == nil || poll.at < (*again).At) {
			at, verb = poll.at, "consumed"
		} else {
			d.Outcome, detail = discarded, detail+", but Poll never returned it"
		}
	}
	s.tellFrom(origin{deliveryLog, got.index}, at, d, "%s %s %s%s", got.Machine, verb, what, detail)
}

// tellRedelivery tells that a machine has received the record of the story again.
func (s *recordStory) tellRedelivery(got *ClientEvent, detail string) {
	s.tellDelivery(got, "it again", detail)
	s.latest().Again = true
}

// storedLate tells when a leader stored a record, and returns that time. It returns 0 if that was right after the send, or is not known.
func (s *recordStory) storedLate(r Record, what string) time.Duration {
	const noticeable = 100 * time.Millisecond
	i := slices.IndexFunc(s.w.appends, func(h handover) bool {
		return h.at >= r.sent.at && h.has(wiretap.Partition{Topic: r.Topic, Number: r.Partition}, r.Offset)
	})
	if i < 0 || r.sent.batch == nil || s.w.appends[i].at < r.sent.at+noticeable {
		return 0
	}
	s.tell(s.w.appends[i].at, EvStored.by(r.sent.broker).to(r.sent.producer).record(r), "broker %s stored %s", r.sent.broker, what)
	return s.w.appends[i].at
}
