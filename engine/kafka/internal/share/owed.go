package share

import (
	"fmt"
	"slices"
	"strings"

	"trial/engine/kafka/internal/share/state"
	"trial/engine/kafka/view"
)

// Owed lists the work of the share partitions.
func (m *Manager) Owed(o *view.Owed) {
	from := len(o.List)
	for _, g := range m.groups { // unordered: sorted below
		for _, p := range g.partitions { // unordered: sorted below
			if w := p.owed(); w.What != "" {
				w.Of = fmt.Sprintf("%s:%x:%d", g.id, p.tp.Topic, p.tp.Partition)
				o.Add(w)
			}
		}
	}
	slices.SortStableFunc(o.List[from:], func(a, b view.Work) int { return strings.Compare(a.Of, b.Of) })
}

// owed returns the next step of a partition; the zero value if it has none.
func (p *partition) owed() view.Work {
	switch {
	case !p.loaded || p.loadingLog:
		return view.Work{What: "load the share partition"}
	case p.writes != 0:
		return view.Work{What: "store the share partition", Step: p.window.start}
	case p.letters.sending || len(p.letters.queue) > 0:
		return view.Work{What: "write the dead letters of", Step: int64(len(p.letters.queue))}
	}
	for i := range p.window.spans {
		if s := &p.window.spans[i]; s.Status == state.Acquired {
			return view.Work{What: "release acquired records of", Step: int64(s.expires), WaitMs: max(s.expires.Sub(p.env.Now()).Ms(), 0)}
		}
	}
	return view.Work{}
}
