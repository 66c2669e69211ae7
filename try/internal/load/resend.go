package load

import (
	"cmp"
	"slices"
	"time"

	"trial/internal/data/xslices"
	"trial/sim/service"
	"trial/sim/service/promise"
	"trial/sim/service/spec"
)

// Send is a unit that another run sends again.
type Send struct {
	Load, Index, Number int           // as in Unit
	Stamp               time.Duration // of its content; 0 for the time of its sending
	After               time.Duration // the branch point
	Partition           int           // of a record, or -1
	Large               bool
	Variation           service.Variation // if its Field is not ""
}

// Sends returns the units since the branch point that may have had an effect.
func (t *Traffic) Sends() (list []Send) {
	records := map[*Unit]SentRecord{}
	for _, s := range t.Records {
		records[s.unit] = s
	}
	for _, u := range t.Units[t.WarmUnits:] {
		x := Send{Load: u.load, Index: u.index, Number: u.Number, Stamp: u.at + u.jumped, After: max(u.at-t.warmAt, 0), Partition: -1}
		if s, ok := records[u]; ok && t.w.Spec.Loads[u.load].Topic != "" {
			x.Partition, x.Large = int(s.Partition), len(s.Value) == service.LargeSize
		}
		if u.change != nil && !u.loose {
			x.Variation = u.change.Variation
		}
		if u.Result != UnitRefused {
			list = append(list, x)
		}
	}
	return list
}

// Packed returns the units at the rate of their loads, without the pauses. So runs with equally many share a reference.
func Packed(s *spec.Spec, sends []Send) []Send {
	const paced = 300 // of a burst, the further records follow faster
	rate := 0.0
	for _, l := range s.Loads {
		rate += l.Rate
	}
	timed := xslices.Map(s.Loads, (*spec.Load).HasTimes)
	sends = slices.Clone(sends)
	var after time.Duration
	for i := range sends {
		x, gap := &sends[i], time.Duration(float64(time.Second)/rate)
		if i > paced && x.Partition >= 0 {
			gap /= 10
		}
		if !timed[x.Load] {
			x.Stamp = 0
		}
		x.After, after = after, after+gap
	}
	return sends
}

// Continued returns packed units, with the next ones of their load up to a number. It returns nil unless they are the ordinary units of
// the only load, without gaps and without times in their content.
func Continued(s *spec.Spec, sends []Send, n int) []Send {
	first := sends[0]
	if len(s.Loads) > 1 || s.Loads[0].IsCommand() || first.Index+n > s.Loads[0].Size() {
		return nil
	}
	all := make([]Send, n)
	for i := range all {
		all[i] = Send{Index: first.Index + i, Number: first.Number + i}
	}
	if !Same(sends, all[:len(sends)]) {
		return nil
	}
	return Packed(s, all)
}

// Same reports whether two lists have units with the same content, in the same order.
func Same(a, b []Send) bool {
	return slices.EqualFunc(a, b, func(x, y Send) bool {
		x.After, x.Partition = y.After, y.Partition
		return x == y
	})
}

// Rushed returns the units as a service meets them after an outage: at once, and one partition after the other. Requests may depend
// on each other, so they only follow faster.
func Rushed(s *spec.Spec, sends []Send) []Send {
	sends = Packed(s, sends)
	if slices.ContainsFunc(sends, func(x Send) bool { return x.Partition < 0 }) {
		for i := range sends {
			sends[i].After /= 20
		}
		return sends
	}
	slices.SortStableFunc(sends, func(a, b Send) int { return cmp.Compare(b.Partition, a.Partition) })
	for i := range sends {
		sends[i].After = time.Duration(i) * time.Millisecond
	}
	return sends
}

// Slowed returns the units with a pause in their middle.
func Slowed(sends []Send) []Send {
	sends = slices.Clone(sends)
	for i := len(sends) / 2; i < len(sends); i++ {
		sends[i].After += 13 * time.Second
	}
	return sends
}

// Resend sends a unit of another run now.
func (t *Traffic) Resend(s Send) {
	t.largeUntil = 0
	if s.Large {
		t.largeUntil = t.w.Now() + 1
	}
	stamp := cmp.Or(s.Stamp, t.w.Now()+t.w.Jumped())
	u := Unit{load: s.Load, index: s.Index, Number: s.Number, at: t.w.Now(), jumped: stamp - t.w.Now()}
	if s.Variation.Field != "" {
		u.change, _ = t.w.Spec.ChangeFor(s.Variation) // the other run has had it
	}
	t.sendUnit(u)
}

// Answers returns, by the number of each unit, why it is no success; "" if it is one.
func (t *Traffic) Answers() map[int]string {
	all := map[int]string{}
	for _, u := range t.Units {
		all[u.Number] = u.Why
	}
	return all
}

// MarkWarm notes that the units so far are those that each run of the seed has sent.
func (t *Traffic) MarkWarm() { t.warmAt, t.WarmUnits = t.w.Now(), len(t.Units) }

// WarmAt returns the time of MarkWarm.
func (t *Traffic) WarmAt() time.Duration { return t.warmAt }

// Doubtful returns the numbers of the units since the branch point whose result differs from that in the Answers of another run,
// or that have a record which was given up.
func (t *Traffic) Doubtful(answers map[int]string, givenUp func(promise.Record) bool) map[int]bool {
	numbers := map[int]bool{}
	for _, u := range t.Units[t.WarmUnits:] {
		if u.loose {
			continue
		}
		if u.Result != UnitRefused && u.Why != answers[u.Number] || slices.ContainsFunc(u.Records, givenUp) {
			numbers[u.Number] = true
		}
	}
	return numbers
}
