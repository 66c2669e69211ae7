package timeline

import (
	"cmp"
	"slices"

	"trial/checks/history"
	"trial/engine/kafka/view"
	"trial/internal/data/xslices"
)

// groups collects the generations, members and owned partitions of consumer groups and share groups.
func (b *builder) groups() {
	b.doc.Groups = []Group{}
	of := func(name string) *Group {
		fresh := Group{Name: name, Generations: []Generation{}, Unsettled: []Line{}, Gone: []Line{}, Owned: [][4]int64{}}
		return xslices.FindOrAdd(&b.doc.Groups, fresh, func(g *Group) bool { return g.Name == name })
	}
	assigns := map[string]bool{}     // groups with the protocol of KIP-848
	removed := map[string][]string{} // group -> member ids, in the order of Gone
	for _, x := range b.r.Facts {
		at := us(x.At)
		switch f := x.Fact.(type) {
		case view.GroupFormed:
			b.formed(of(f.Group), at, &f)
		case view.GroupAssigned:
			g := of(f.Group)
			if k := len(g.Generations) - 1; k >= 0 && g.Generations[k].Number == f.Generation {
				stored := b.generation(at, f.Generation, f.Members)
				g.Generations[k].Stable, g.Generations[k].Members, g.Generations[k].IDs = at, stored.Members, stored.IDs
			}
		case view.GroupRebalanceStarted:
			g := of(f.Group)
			g.Unsettled = append(g.Unsettled, Line{at, -1, f.Why})
		case view.GroupMemberRemoved:
			g := of(f.Group)
			if f.By != "" && b.member(f.By) == b.member(f.ID) {
				g.restarted(f.ID, f.By)
				continue
			}
			g.Gone = append(g.Gone, Line{at, b.member(f.ID), f.Why})
			removed[f.Group] = append(removed[f.Group], f.ID)
			if assigns[f.Group] {
				b.left(g, at, f.ID)
			}
		case view.GroupMemberChanged:
			assigns[f.Group] = true
			b.joined(of(f.Group), at, f.MemberEpoch, f.ID)
		}
	}
	for i := range b.doc.Groups {
		b.doc.Groups[i].replaced(removed[b.doc.Groups[i].Name])
	}
	b.ownership(of)
	b.skips(of)
	b.shareGroups(of)
	slices.SortFunc(b.doc.Groups, func(x, y Group) int { return cmp.Compare(x.Name, y.Name) })
	for i := range b.doc.Groups {
		slices.SortStableFunc(b.doc.Groups[i].Owned, func(x, y [4]int64) int { return cmp.Or(cmp.Compare(x[0], y[0]), cmp.Compare(x[3], y[3])) })
	}
}

// restarted replaces the member id of a static member, whose client has a new process.
func (g *Group) restarted(old, id string) {
	if k := len(g.Generations) - 1; k >= 0 {
		if i := slices.Index(g.Generations[k].IDs, old); i >= 0 {
			g.Generations[k].IDs[i] = id
		}
	}
}

// replaced marks the removals of old member ids of clients that are in the group with a new one.
func (g *Group) replaced(ids []string) {
	for i := range g.Gone {
		x := &g.Gone[i]
		k := len(g.Generations) - 1
		for k >= 0 && g.Generations[k].At > x.At {
			k--
		}
		if k < 0 || x.Node < 0 {
			continue
		}
		for m, node := range g.Generations[k].Members {
			if node == x.Node && g.Generations[k].IDs[m] != ids[i] {
				x.Text = "replaced"
			}
		}
	}
}

// formed adds a generation. A new coordinator has read the last one from its log, with its assignment.
func (b *builder) formed(g *Group, at int64, f *view.GroupFormed) {
	k := len(g.Generations) - 1
	if f.Loaded && k >= 0 && g.Generations[k].Number == f.Generation {
		if g.Generations[k].Stable == 0 {
			g.Generations[k].Stable = at
		}
		return
	}
	x := b.generation(at, f.Generation, f.Members)
	if f.Loaded {
		x.Stable = at
	}
	g.Generations = append(g.Generations, x)
}

// joined adds a member to a group whose members have their own epochs (KIP-848). Such a group never waits for all of
// them, so every change of its members counts as a generation that is stored at once.
func (b *builder) joined(g *Group, at int64, epoch int32, id string) {
	x := Generation{At: at, Stable: at, Number: epoch, Members: []int{}, IDs: []string{}}
	if k := len(g.Generations) - 1; k >= 0 {
		last := g.Generations[k]
		if slices.Contains(last.IDs, id) {
			return
		}
		x.Number, x.Members, x.IDs = max(epoch, last.Number), slices.Clone(last.Members), slices.Clone(last.IDs)
	}
	x.Members, x.IDs = append(x.Members, b.member(id)), append(x.IDs, id)
	g.next(x)
}

// next adds a generation. Changes at the same instant, such as the replacement of a static member, are one generation.
func (g *Group) next(x Generation) {
	if k := len(g.Generations) - 1; k >= 0 && g.Generations[k].At == x.At {
		g.Generations[k] = x
		return
	}
	g.Generations = append(g.Generations, x)
}

func (b *builder) left(g *Group, at int64, id string) {
	k := len(g.Generations) - 1
	if k < 0 {
		return
	}
	last := g.Generations[k]
	i := slices.Index(last.IDs, id)
	if i < 0 {
		return
	}
	g.next(Generation{
		At: at, Stable: at, Number: last.Number + 1, Members: slices.Delete(slices.Clone(last.Members), i, i+1), IDs: slices.Delete(slices.Clone(last.IDs), i, i+1),
	})
}

// member returns the client with a member id, or -1.
func (b *builder) member(id string) int { return b.node(b.r.Member(id)) }

func (b *builder) generation(at int64, number int32, members []view.GroupMember) Generation {
	g := Generation{At: at, Number: number, Members: []int{}, IDs: []string{}}
	for _, x := range members {
		g.Members, g.IDs = append(g.Members, b.member(x.ID)), append(g.IDs, x.ID)
	}
	return g
}

// ownership adds when each member owned each partition. A paused or cut-off member learns late that the coordinator has removed it.
func (b *builder) ownership(of func(name string) *Group) {
	type claim struct {
		group             int32
		client, partition int
	}
	latest := map[claim]int{} // its position in Owned
	for e := range b.events {
		n, p, at := b.node(e.Client), b.partition(e.Topic, e.Partition), us(e.At)
		if n < 0 || p < 0 || e.Kind != history.Assigned && e.Kind != history.Revoked && e.Kind != history.Lost {
			continue
		}
		g, c := of(b.r.GroupName(e.Group)), claim{e.Group, n, p}
		last, known := latest[c]
		switch owns := known && g.Owned[last][1] >= at; {
		case e.Kind == history.Assigned && !owns:
			to := b.endOfProcess(n, at)
			if x := xslices.Find(g.Gone, func(x *Line) bool { return x.Node == n && x.At >= at && x.Text != "replaced" }); x != nil {
				to = min(to, x.At)
			}
			latest[c], g.Owned = len(g.Owned), append(g.Owned, [4]int64{at, to, int64(n), int64(p)})
		case e.Kind != history.Assigned && owns:
			g.Owned[last][1] = at
			delete(latest, c)
		}
	}
}

// skips adds the records that groups have lost. Those of one instant and partition are one entry.
func (b *builder) skips(of func(name string) *Group) {
	for _, number := range b.index.Groups() {
		for _, p := range b.index.Progress(number) {
			for _, s := range p.Lost() {
				g, x := of(b.r.GroupName(number)), [4]int64{us(s.At), int64(b.partition(p.Partition.ID, p.Partition.Partition)), s.Offset}
				xslices.FindOrAdd(&g.Skipped, x, func(o *[4]int64) bool { return o[0] == x[0] && o[1] == x[1] })[3]++
			}
		}
	}
}

// endOfProcess returns when the process of a client ended that was running at a time.
func (b *builder) endOfProcess(node int, at int64) int64 {
	for _, s := range b.doc.Nodes[node].Life {
		if s[0] >= at && (s[1] == down || s[1] == finished) {
			return s[0]
		}
	}
	return b.end
}
