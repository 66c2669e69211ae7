package play

import (
	"fmt"
	"slices"

	"trial/clock"
	"trial/engine/kafka/view"
	"trial/internal/data/xslices"
	"trial/internal/text/phrase"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/scripted"
)

// sharing is what a share group has done in a partition.
type sharing struct {
	known    bool
	start    int64    // the start offset when a leader had the partition last
	archived []Shared // the latest ones
}

// reading counts the records of a share consumer.
type reading struct{ received, again, accepted, released, rejected int64 }

// The limits of a state for each partition of a share group.
const maxArchived, maxShared = 20, 60

// onShare counts deliveries and acknowledgements, and adds events for those that do not end well.
func (w *watch) onShare(at clock.Instant, f *view.ShareRecordsChanged) {
	p, who, n := w.partition(f.Partition), w.shareMember(f.Member), f.Last-f.First+1
	what := fmt.Sprintf("%s, offset %d", p, f.First)
	if n > 1 {
		what = fmt.Sprintf("%s of %s", phrase.Count(n, "record"), p)
	}
	r, text := entry(w.reads, who), ""
	switch w.changes++; f.Cause {
	case view.ShareFetched:
		if r.received += n; f.Deliveries > 1 {
			r.again += n
		}
		return
	case view.ShareAccepted:
		r.accepted += n
		return
	case view.ShareReleased:
		r.released, text = r.released+n, who+" releases "+what
	case view.ShareRejected:
		r.rejected, text = r.rejected+n, who+" rejects "+what
	case view.ShareExpired:
		text = "the lock of " + what + " expires"
	case view.ShareClosed:
		text = "the session of " + who + " ends, which releases " + what
	}
	e := Event{At: us(at), Text: fmt.Sprintf("%s, after delivery %d", text, f.Deliveries), Partition: p, Group: f.Group}
	if f.State != view.ShareAvailable {
		s := entry(w.shares, groupPartition{f.Group, p})
		s.archived = append(s.archived[max(0, len(s.archived)-maxArchived+1):], Shared{First: f.First, Last: f.Last, State: string(view.ShareArchived), Deliveries: int(f.Deliveries)})
		e.Tone, e.Text = "bad", e.Text+": archived"
		if f.State == view.ShareArchiving {
			e.Text += ", with a dead letter"
		}
	}
	w.add(e)
}

// shareMember returns the name of the consumer that has had a member id.
func (w *watch) shareMember(id string) string {
	for _, m := range w.stage.ShareMembers() {
		if m.WasMember(id) {
			return m.Name()
		}
	}
	return "a member"
}

func (x *snapshot) addShareGroups(p *plan.Plan) {
	x.Shares = p.CheckShareGroups() == nil
	first := len(x.Groups)
	for _, m := range x.w.stage.ShareMembers() {
		fresh := Group{Name: m.Group(), Protocol: "share", State: "empty", Members: []Member{}, Positions: []Position{}}
		x.addShareMember(xslices.FindOrAdd(&x.Groups, fresh, func(g *Group) bool { return g.Name == fresh.Name && g.Protocol == fresh.Protocol }), m, p)
	}
	for i := first; i < len(x.Groups); i++ {
		g := &x.Groups[i]
		slices.SortFunc(g.Positions, func(a, b Position) int { return x.index(a.Partition) - x.index(b.Partition) })
		for k := range g.Positions {
			x.addShared(g.Name, &g.Positions[k])
		}
	}
}

func (x *snapshot) addShareMember(g *Group, m *scripted.ShareConsumer, p *plan.Plan) {
	r := entry(x.w.reads, m.Name())
	out := Member{
		Name: m.Name(), State: x.w.condition(m.Name()), Received: r.received, Again: r.again, Working: int64(m.Working()),
		Accepted: r.accepted, Released: r.released, Rejected: r.rejected,
	}
	out.Configs, _ = configs(p, m.Name())
	assigned, epoch := m.Assignment()
	if out.Partitions = append([]string{}, assigned...); epoch > 0 {
		g.State, g.Generation = "stable", max(g.Generation, epoch)
	}
	if err := m.Err(); err != nil {
		out.Error = err.Error()
	}
	for i := range x.Partitions {
		if part := &x.Partitions[i]; slices.Contains(m.Topics(), part.Topic) {
			at := xslices.FindOrAdd(&g.Positions, Position{Partition: part.Name, Offset: -1, Committed: -1}, func(p *Position) bool { return p.Partition == part.Name })
			if slices.Contains(assigned, part.Name) {
				at.Readers = append(at.Readers, m.Name())
			}
		}
	}
	g.Members = append(g.Members, out)
}

// addShared adds the records of a partition as its leader has them.
func (x *snapshot) addShared(group string, p *Position) {
	part, s := &x.Partitions[x.index(p.Partition)], entry(x.w.shares, groupPartition{group, p.Partition})
	window, loaded := x.w.stage.ShareWindow(group, part.Topic, part.Index)
	if loaded {
		s.known, s.start = true, window.Start
	} else if !s.known {
		return
	}
	p.Offset, p.Lag = s.start, part.HW-s.start
	p.Records = xslices.Filter(s.archived, func(r Shared) bool { return r.Last < s.start })
	slices.SortFunc(p.Records, func(a, b Shared) int { return int(a.First - b.First) })
	for _, r := range window.Records {
		out := Shared{First: r.First, Last: r.Last, State: string(r.State), Deliveries: int(r.Deliveries)}
		switch r.State {
		case view.ShareAcquired:
			out.Holder, out.Expires = x.w.shareMember(r.Member), us(clock.Instant(r.Expires))
		case view.ShareAcknowledged, view.ShareArchived:
			p.Lag -= r.Last - r.First + 1
		}
		if n := len(p.Records) - 1; n >= 0 && continues(p.Records[n], out) {
			p.Records[n].Last = out.Last
		} else if n+1 < maxShared {
			p.Records = append(p.Records, out)
		}
	}
	p.Lag = max(p.Lag, 0)
}

// continues reports whether two ranges look like one.
func continues(a, b Shared) bool {
	return a.Last+1 == b.First && a.State == b.State && a.Deliveries == b.Deliveries && a.Holder == b.Holder
}
