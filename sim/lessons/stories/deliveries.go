package stories

import (
	"cmp"
	"fmt"
	"slices"

	"trial/checks/history"
	"trial/internal/data/xslices"
	"trial/internal/text/phrase"
	"trial/sim/cluster/scripted"
	"trial/sim/report/recording"
)

// deliveries counts how often a group has processed the records that were sent.
type deliveries struct {
	sent       int
	once, more int
	never      int // acknowledged, or sent with acks=0, and not processed
	passed     int // the part of never that the group will not process, because it is at a later offset
}

// deliveries compares what the producers have sent with what the group of a consumer has processed. The values of the
// records are unique.
func (r *Run) deliveries(consumer string) (d deliveries) {
	times := map[string]int{}
	for _, x := range r.worked(consumer) {
		times[string(x.Value)]++
	}
	for _, s := range r.sent() {
		d.count(s, times[string(s.Value)])
	}
	for _, g := range r.index.Groups() {
		for _, p := range r.index.Progress(g) {
			if r.Recording.GroupName(g) == r.end().member(consumer).group {
				d.passed += xslices.Count(p.Skipped, func(s recording.Skip) bool { return s.Record.Outcome == history.OK })
			}
		}
	}
	return d
}

// Totals returns the counts that the answer is made from, which the story's page must show, too. Of each producer these are the
// acknowledged, lost and failed records, and of each consumer group the skipped and the repeated ones.
func (r *Run) Totals() (producers map[string][3]int, groups map[string][2]int) {
	producers, groups = map[string][3]int{}, map[string][2]int{}
	for _, p := range r.producers {
		producers[p.name] = [3]int{r.acked(p.name), len(r.lost(p.name)), xslices.Count(p.sent, func(s scripted.Sent) bool { return s.Err != nil })}
	}
	for _, m := range r.end().members {
		if d := r.deliveries(m.name); !m.shares {
			groups[m.group] = [2]int{d.passed, d.more}
		}
	}
	return producers, groups
}

// String describes the counts in a sentence.
func (d deliveries) String() string {
	return fmt.Sprintf("Of %s, processed once: %d; more than once: %d; not processed when the story ended: %d.", count(d.sent, "record"), d.once, d.more, d.sent-d.once-d.more)
}

// allOnce reports whether there were records, and each one was processed once.
func (d deliveries) allOnce() bool { return d.sent > 0 && d.once == d.sent }

// count adds a record that was processed n times.
func (d *deliveries) count(s *scripted.Sent, n int) {
	d.sent++
	switch {
	case n == 1:
		d.once++
	case n > 1:
		d.more++
	case s.OK():
		d.never++
	}
}

// lost returns the records that a producer sent without an error, and that the final read lacks. So it does not depend on any consumer.
func (r *Run) lost(producer string) []*scripted.Sent {
	return slices.DeleteFunc(r.sent(producer), func(s *scripted.Sent) bool { return !s.OK() || r.final.Final(s.Record) != nil })
}

// acknowledged returns the records of a producer for which it got a response without an error.
func (r *Run) acknowledged(producer string) []*scripted.Sent {
	if r.acks(producer) == "0" {
		return nil
	}
	return slices.DeleteFunc(r.sent(producer), func(s *scripted.Sent) bool { return !s.OK() })
}

// acked returns the number of acknowledged records of a producer.
func (r *Run) acked(producer string) int { return len(r.acknowledged(producer)) }

// lossOf describes what became of the records of a producer.
func (r *Run) lossOf(producer string) string {
	return fmt.Sprintf("%s sent %s. Acknowledged: %d. Missing at the end without an error: %d.", producer, count(len(r.sent(producer)), "record"), r.acked(producer), len(r.lost(producer)))
}

// worked returns the records that the group of a consumer has processed, in the order in which its members received them.
func (r *Run) worked(consumer string) (list []scripted.Record) {
	for _, m := range r.end().group(consumer) {
		list = append(list, m.worked...)
	}
	slices.SortStableFunc(list, func(a, b scripted.Record) int { return cmp.Compare(a.At, b.At) })
	return list
}

// repeatedFrom returns how many records a consumer has processed that another member of its group has processed, too.
func (r *Run) repeatedFrom(consumer string) int {
	others := map[string]bool{}
	for _, m := range r.end().group(consumer) {
		for _, x := range m.worked {
			others[string(x.Value)] = others[string(x.Value)] || m.name != consumer
		}
	}
	return xslices.Count(r.end().member(consumer).worked, func(x scripted.Record) bool { return others[string(x.Value)] })
}

// lag returns the number of records that were sent without an error, and that no consumer had processed in a phase.
func (r *Run) lag(p phase) int {
	done := map[string]bool{}
	for _, m := range p.members {
		for _, x := range m.worked {
			done[string(x.Value)] = true
		}
	}
	return xslices.Count(r.sent(), func(s *scripted.Sent) bool { return s.OK() && s.At <= p.at && !done[string(s.Value)] })
}

// inOrder reports whether the group of a consumer has processed the records of each key in the order in which they were sent.
func (r *Run) inOrder(consumer string) bool {
	number := map[string]int{}
	for i, s := range r.sent() {
		number[string(s.Value)] = i + 1
	}
	last := map[string]int{}
	for _, x := range r.worked(consumer) {
		n := number[string(x.Value)]
		if n < last[string(x.Key)] {
			return false
		}
		last[string(x.Key)] = n
	}
	return true
}

// sent returns the records of some producers, or of all if none is named.
func (r *Run) sent(producers ...string) (list []*scripted.Sent) {
	for _, p := range r.producers {
		if len(producers) == 0 || slices.Contains(producers, p.name) {
			for i := range p.sent {
				list = append(list, &p.sent[i])
			}
		}
	}
	return list
}

// were returns a number with its noun and verb, as in "1 record was".
func were(n int, one string) string {
	if n == 1 {
		return count(n, one) + " was"
	}
	return count(n, one) + " were"
}

// count returns a number with its noun.
func count(n int, noun string) string { return phrase.Count(n, noun) }
