package promise

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"trial/checks/history"
	"trial/internal/phrase"
	"trial/internal/wiretap"
	"trial/internal/xslices"
)

// A commit overtakes a record if the same process commits a newer record of another partition first. A service that commits by count,
// or by a timer for each partition, does that all the time. So a partition is stuck only if it was overtaken far more often, or has
// waited far longer, than any record that was committed in the end. A service that keeps its offsets outside Kafka overtakes nothing.

// advance is a confirmed commit that has moved the offset of a partition.
type advance struct {
	*ClientEvent
	from int64
	// newest is when its last record was delivered; 0 if that isn't known.
	newest time.Duration
}

// groupCommits has the deliveries and commits of the members of one group.
type groupCommits struct {
	delivered map[position]*ClientEvent // the latest delivery
	asked     map[wiretap.Partition]*ClientEvent
	offsets   map[wiretap.Partition]int64
	advances  []advance
}

func readCommits(events []*ClientEvent, group string) *groupCommits {
	g := &groupCommits{delivered: map[position]*ClientEvent{}, asked: map[wiretap.Partition]*ClientEvent{}, offsets: map[wiretap.Partition]int64{}}
	members := map[string]bool{}
	for _, e := range events {
		members[e.Machine] = members[e.Machine] || e.Kind == history.CommitInvoked && e.Group == group
	}
	for _, e := range events {
		switch {
		case e.Kind == history.Delivered && members[e.Machine]:
			g.delivered[position{e.in, e.Offset}] = e
		case e.Kind == history.CommitInvoked && e.Group == group:
			g.asked[e.in] = e
			if from := g.offsets[e.in]; e.Done > 0 && e.Offset > from {
				a := advance{ClientEvent: e, from: from}
				if last := g.delivered[position{e.in, e.Offset - 1}]; last != nil {
					a.newest = last.At
				}
				g.advances, g.offsets[e.in] = append(g.advances, a), e.Offset
			}
		}
	}
	return g
}

// overtaking returns the commits that have overtaken a delivery before a time, one for each request.
func (g *groupCommits) overtaking(d *ClientEvent, until time.Duration) (list []advance) {
	first, _ := slices.BinarySearchFunc(g.advances, d.At, func(a advance, at time.Duration) int { return cmp.Compare(a.At, at) })
	for _, a := range g.advances[first:] {
		if a.At >= until {
			break
		}
		if a.Machine == d.Machine && a.in != d.in && a.newest > d.At && (list == nil || list[len(list)-1].At < a.At) {
			list = append(list, a)
		}
	}
	return list
}

// habit has the maxima of the commits that have happened.
type habit struct {
	overtaken int           // how often a record was overtaken before its commit
	waited    time.Duration // from its delivery to that commit
	batch     int           // records that one commit has covered
}

func (g *groupCommits) habit() (h habit) {
	for _, a := range g.advances {
		h.batch = max(h.batch, int(a.Offset-a.from))
		if oldest := g.delivered[position{a.in, a.from}]; oldest != nil {
			h.overtaken, h.waited = max(h.overtaken, len(g.overtaking(oldest, a.At))), max(h.waited, a.At-oldest.At)
		}
	}
	return h
}

// stuck returns a suspicion if the committed offset is at a record that commits have overtaken. A final one needs more evidence.
func (g *groupCommits) stuck(r Record, final bool) *Suspicion {
	first, p := g.delivered[placeOf(r)], r.partition()
	if first == nil || g.offsets[p] != r.Offset || g.asked[p] != nil && g.asked[p].Offset > r.Offset { // a commit may have failed
		return nil
	}
	others, last, behind := g.overtaking(first, forever), first, 0
	// A service may read a whole topic without ever committing it, as for a lookup table.
	if len(others) == 0 || r.Offset == 0 && !slices.ContainsFunc(others, func(a advance) bool { return a.in.Topic == r.Topic }) {
		return nil
	}
	for at, d := range g.delivered { // unordered: a count and a maximum
		if at.in == p && at.offset >= r.Offset && d.Machine == first.Machine {
			if behind++; d.Offset > last.Offset {
				last = d
			}
		}
	}
	// A commit of every tenth record can miss a partition for a long time by chance. These factors make that negligible.
	const moreOften, moreRecords = 5, 2
	h, latest := g.habit(), others[len(others)-1]
	isUnusual := h.overtaken == 0 || len(others) > moreOften*(h.overtaken+1) || latest.At-first.At > moreOften*h.waited
	if last.At <= others[0].At || !isUnusual || final && (len(others) < 2 || behind <= moreRecords*h.batch) {
		return nil
	}
	return &Suspicion{Service: ServiceOf(first.Machine), Subject: r.Topic, At: first.At,
		Headline: fmt.Sprintf("%s stopped committing %s-%d at offset %d, although it processed that record, got %s, and kept committing other partitions",
			first.Machine, r.Topic, r.Partition, r.Offset, phrase.Count(behind-1, "later one")),
		Details: []string{
			fmt.Sprintf("%s  %s fetched %s", When(first.At), first.Machine, r.place()),
			fmt.Sprintf("%s  %s still committed offset %d of %s-%d (%s of other partitions since then)", When(latest.At), latest.Machine, latest.Offset,
				latest.in.Topic, latest.in.Number, phrase.Count(len(others), "commit")),
			"The lag keeps growing, and the next rebalance repeats these records. Mark each record as done on every path, also after an error.",
		}}
}

// stuckCommit returns the first partition of some finished records that is stuck, or nil.
func (w *Witness) stuckCommit(records Records, final bool) *Suspicion {
	events := xslices.Filter(w.ClientEvents(func(k history.Kind, _ wiretap.Partition) bool {
		return k == history.Delivered || k == history.CommitInvoked
	}), func(e *ClientEvent) bool { return !e.shared })
	var groups []string
	for _, e := range xslices.Filter(events, func(e *ClientEvent) bool { return e.Kind == history.CommitInvoked }) {
		groups = xslices.AppendNew(groups, e.Group)
	}
	for _, group := range groups {
		g := readCommits(events, group)
		for _, r := range records {
			if x := g.stuck(r, final); x != nil {
				return x
			}
		}
	}
	return nil
}

// AwaitCommits follows the checks that have shown some records to be finished. If a partition looks stuck, it calls sleep until that
// ends, or for as long as the slowest commit timer takes. It returns the warning, or nil. sleep reports whether the run goes on.
// It should send further records if it can, which a service that commits by count needs.
func (w *Witness) AwaitCommits(records Records, sleep func(time.Duration) bool) *Suspicion {
	for waited, pause := time.Duration(0), 5*time.Second; waited < LongestPace; waited, pause = waited+pause, min(2*pause, 2*time.Minute) {
		if w.stuckCommit(records, false) == nil || !sleep(pause) {
			return nil
		}
	}
	return w.stuckCommit(records, true)
}
