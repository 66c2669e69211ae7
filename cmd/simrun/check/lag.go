package check

import (
	"fmt"
	"maps"
	"slices"

	"trial/checks"
	"trial/checks/history"
	"trial/clock"
	"trial/sim/report/timeline"
)

// Fates is what became of the acknowledged records.
type Fates struct {
	Counts
	Missing       map[history.RecordID]bool
	committedLost bool                                         // a missing record had acks=all, or was delivered
	Acks          []Ack                                        // of the plain producers, in order
	Read          map[int32]map[history.RecordID]clock.Instant // by group, 0 for the plain consumer: the first delivery
}

// Ack is the acknowledgement of a record.
type Ack struct {
	At clock.Instant
	ID history.RecordID
}

// fates compares the acknowledgements with the final read, if that counts.
func (s *Saved) fates(h *history.History, final *finalRead, counts bool) *Fates {
	f := &Fates{Missing: map[history.RecordID]bool{}, Read: map[int32]map[history.RecordID]clock.Instant{}}
	readers := map[int32]map[history.RecordID]clock.Instant{} // by client
	for _, c := range s.Clients {
		if c.Name == consumerName || c.Group != 0 {
			if f.Read[c.Group] == nil {
				f.Read[c.Group] = map[history.RecordID]clock.Instant{}
			}
			readers[c.ID] = f.Read[c.Group]
		}
	}
	missing := func(k checks.Part, offset int64, id history.RecordID) bool {
		p := final.part(k)
		return counts && !p.has(offset, id) && (offset >= 0 || !slices.Contains(p.log, id))
	}
	open := map[int64]history.Event{}
	for e := range h.All() {
		switch ok := e.Outcome == history.OK; e.Kind {
		case history.SendInvoked:
			open[e.Op] = *e
		case history.SendDone:
			sent := open[e.Op]
			if delete(open, e.Op); !ok {
				continue
			}
			if f.Acked++; missing(partOf(&sent), e.Offset, sent.Record) {
				f.Missing[sent.Record], f.committedLost = true, f.committedLost || sent.Acks == -1
			}
			if sent.Topic == history.TopicID(s.Topics[0].ID) {
				f.Acks = append(f.Acks, Ack{e.At, sent.Record})
			}
		case history.Delivered:
			f.committedLost = f.committedLost || e.Bad == "" && missing(partOf(e), e.Offset, e.Record)
			if first := readers[e.Client]; first != nil && first[e.Record] == 0 {
				first[e.Record] = e.At
			}
		case history.CommitDone:
			if ok {
				f.Commits++
			}
		case history.TxnEndDone:
			if ok && e.Commit {
				f.Transactions++
			}
		}
	}
	f.Lost = int64(len(f.Missing))
	return f
}

// idleReader returns why a pass would be empty: a reader has got none of the records of the run, although it had time.
func (s *Saved) idleReader(f *Fates) string {
	first := slices.IndexFunc(f.Acks, func(a Ack) bool { return a.At >= s.Began })
	if first < 0 || s.Stopped.Sub(f.Acks[first].At) < 10*clock.Second {
		return ""
	}
	for _, group := range slices.Sorted(maps.Keys(f.Read)) {
		if !slices.ContainsFunc(f.Acks[first:], func(a Ack) bool { return f.Read[group][a.ID] != 0 }) {
			return fmt.Sprintf("the reader %s has got no record while the workloads ran", readerOf(group))
		}
	}
	return ""
}

func readerOf(group int32) string {
	if group == 0 {
		return consumerName
	}
	return fmt.Sprintf("g%d", group)
}

// mostSamples limits the values of a chart.
const mostSamples = 2000

// Charts returns for each reader of the plain records how many acknowledged ones it had not got, and the age of the oldest of
// them. A lost record that nobody got stays unread, but causes no lag. It also sets the longest times of the report.
func (s *Saved) Charts(f *Fates, r *Report) []timeline.Chart {
	step := max(clock.Duration(s.Stopped)/mostSamples, 50*clock.Millisecond)
	n := int(clock.Duration(s.Stopped)/step) + 1
	sample := func(t clock.Instant) int { return int(min(clock.Duration(t-1)/step+1, clock.Duration(n))) } // the first at or after t
	var unread, lags []timeline.Chart
	for _, group := range slices.Sorted(maps.Keys(f.Read)) {
		count, lag, filled := make([]int64, n+1), make([]int64, n), 0
		for _, a := range f.Acks {
			read, got := f.Read[group][a.ID]
			if !got {
				read = clock.Never
			}
			from, to := sample(a.At), sample(max(read, a.At))
			count[from]++
			count[to]--
			for i := max(from, filled); i < to && (got || !f.Missing[a.ID]); i++ {
				at := clock.Instant(step) * clock.Instant(i)
				lag[i], filled = int64(at.Sub(a.At)/clock.Microsecond), i+1
				if at >= s.Began {
					r.LongestLagMs = max(r.LongestLagMs, lag[i]/1000)
				}
			}
		}
		for i := 1; i < n; i++ {
			count[i] += count[i-1]
		}
		name := readerOf(group)
		unread = append(unread, timeline.Chart{Title: "Unread", Name: name, Unit: "record", Step: int64(step / clock.Microsecond), Values: count[:n]})
		lags = append(lags, timeline.Chart{Title: "Lag", Name: name, Unit: "time", Step: int64(step / clock.Microsecond), Values: lag})
	}
	last := s.Began
	for _, a := range append(f.Acks, Ack{At: s.Stopped}) {
		if at := min(a.At, s.Stopped); at > last {
			r.LongestSilenceMs, last = max(r.LongestSilenceMs, at.Sub(last).Ms()), at
		}
	}
	return append(unread, lags...)
}
