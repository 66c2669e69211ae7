package groups

import (
	"cmp"
	"fmt"
	"slices"
	"sort"

	"trial/checks"
	"trial/checks/history"
	"trial/checks/internal/marks"
	"trial/clock"
)

// owner is a member that was assigned the partition and has not revoked it.
type owner struct {
	client     int32
	generation int32 // generation of its last assignment of the partition
	seq        int64 // event of that assignment
	session    int32
	key        uint64 // hash of its group.instance.id
}

type memberKey struct{ group, client int32 }

// member is the state of one client in one group, as the client knows it.
type member struct {
	generation int32
	seq        int64 // event of the latest assignment
	key        uint64
	fenced     int64 // event at which another process joined with its group.instance.id; -1 none
}

func (c *checker) member(group, client int32) *member {
	key := memberKey{group, client}
	m := c.members[key]
	if m == nil {
		m = &member{seq: never, fenced: never}
		c.members[key] = m
	}
	return m
}

// onRestart removes the assignments of the previous incarnation of a client.
func (c *checker) onRestart(e *history.Event) {
	for _, i := range c.owned[e.Client] {
		s := &c.partitions[i]
		s.owners = slices.DeleteFunc(s.owners, func(o owner) bool { return o.client == e.Client })
		s.noRepeats = false
		c.change(c.group(s.group))
	}
	delete(c.owned, e.Client)
	if e.Kind != history.ClientStarted {
		return
	}
	c.started[e.Client] = e.Seq
	for i := range c.groups {
		g := &c.groups[i]
		if key := c.member(g.id, e.Client).key; key != 0 && g.statics[key] == e.Client {
			delete(g.statics, key)
		}
		*c.member(g.id, e.Client) = member{seq: never, fenced: never}
	}
}

func (c *checker) change(g *group) { g.changed, g.searched = c.at, false }

// onAssigned checks G2 and G4.
func (c *checker) onAssigned(e *history.Event) {
	i := c.partition(e)
	s, g, m := &c.partitions[i], c.group(e.Group), c.member(e.Group, e.Client)
	c.change(g)
	if e.Seq < c.lossAt {
		lasts := c.mustKeep(g) && !g.renews // generations can be compared
		if !g.renews {
			c.nextGeneration(g, m, e)
		}
		c.oneOwner(s, e, lasts)
		if e.Generation > m.generation && lasts {
			c.keptPartitions(e)
		}
	}
	m.generation, m.seq, m.key, m.fenced = e.Generation, e.Seq, e.Key, never
	// A paused member may still report a generation of the group from before its deletion.
	former := g.seq >= 0 && e.Generation > g.newest && clock.Instant(e.Timestamp) < g.restarted
	if !former && (e.Generation > g.newest || g.seq < 0) {
		g.newest, g.seq = e.Generation, e.Seq
		g.generations = append(g.generations, firstSeen{e.Generation, e.Seq})
	}
	if !former && (e.Generation > s.newest || s.seq < 0) {
		s.newest, s.seq = e.Generation, e.Seq
	}
	if c.a.Described {
		s.assignments = append(s.assignments, e.Seq)
	}
	c.fenceStatic(g, e)
	o := owner{e.Client, e.Generation, e.Seq, e.Session, e.Key}
	if k := slices.IndexFunc(s.owners, func(o owner) bool { return o.client == e.Client }); k >= 0 {
		s.owners[k] = o
	} else {
		s.owners = append(s.owners, o)
		c.owned[e.Client] = append(c.owned[e.Client], i)
	}
	if x := c.session(e.Session); x.partition == 0 {
		*x = session{generation: e.Generation, partition: i + 1, since: g.queriedAfter(e), joined: clock.Instant(e.Timestamp)}
		if former || g.renews || c.a.Described { // generations cannot be compared
			x.since = c.firstEventAt(clock.Instant(e.Timestamp), e.Seq)
		}
	}
}

// firstEventAt returns the first event at or after an instant, or else last.
func (c *checker) firstEventAt(at clock.Instant, last int64) int64 {
	return int64(sort.Search(int(last), func(i int) bool { return c.h.At(int64(i)).At >= at }))
}

// queriedAfter returns an event after which the member queried its committed offsets. Normally this is
// its assignment. A paused member may report its assignment only after the generation has ended, and
// may have queried before that. Then it is the first event of an earlier generation.
func (g *group) queriedAfter(e *history.Event) int64 {
	if e.Generation >= g.newest {
		return e.Seq
	}
	for i := len(g.generations) - 1; i >= 0; i-- {
		if g.generations[i].generation < e.Generation {
			return g.generations[i].seq
		}
	}
	return 0
}

// nextGeneration checks G4: a member that joins again gets no generation older than one that a member
// had received before the join request.
func (c *checker) nextGeneration(g *group, m *member, e *history.Event) {
	// A group that was deleted can give a member the same generation again.
	joined := e.Generation != m.generation || m.seq != never && e.Timestamp > c.h.At(m.seq).Timestamp
	if joined && e.Generation < g.newest && !c.mustKeep(g) {
		c.restartGenerations(g)
		g.restarted = clock.Instant(e.Timestamp)
	}
	if e.Generation == m.generation {
		return
	}
	c.r.g4.Evaluated++
	known := c.knownAt(g, clock.Instant(e.Timestamp))
	if e.Generation >= known.generation || c.mayBeDeletedBetween(g, known.seq, e.Seq) || c.marks.ExcuseDuring("G4", g.id, checks.Part{}, e.At, e.At) {
		return
	}
	c.r.g4.FailWith(e.Seq, e.At, nil, []checks.Evidence{c.event(g.seq), c.event(m.seq), c.event(e.Seq)},
		"%v returned to generation %d: %v joined it, but a member had already got generation %d before the client sent its request", checks.Group(g.id), e.Generation, checks.Client(e.Client), known.generation)
}

// knownAt returns the newest generation that a member had received at the given time.
func (c *checker) knownAt(g *group, at clock.Instant) firstSeen {
	for i := len(g.generations) - 1; i >= 0; i-- {
		if c.h.At(g.generations[i].seq).At <= at {
			return g.generations[i]
		}
	}
	return firstSeen{seq: never}
}

// mayBeDeletedBetween reports whether the coordinator may have deleted a group after one assignment, and made the other
// in a new group. Members report their assignments in any order, so restartGenerations does not notice each deletion.
func (c *checker) mayBeDeletedBetween(g *group, first, second int64) bool {
	if first == never || second == never {
		return false
	}
	requested, until := cmp.Or(clock.Instant(c.h.At(first).Timestamp), c.h.At(first).At), c.h.At(second).At
	if c.mustKeep(g) {
		until = min(until, g.keptSince)
	}
	return until.Sub(requested) > shortestSession
}

// restartGenerations deletes what the checker has stored about the generations of a group. The
// coordinator deletes an empty group without offsets, and the generations then start from the
// beginning.
func (c *checker) restartGenerations(g *group) {
	g.newest, g.seq, g.generations = 0, never, nil
	for _, i := range g.partitions {
		c.partitions[i].newest, c.partitions[i].seq = 0, never
	}
}

// oneOwner checks G2 when a partition is assigned. No other member may have it in the same generation.
// No other member of this generation may still have it from an older one. This is not checked if the
// coordinator may have deleted the group, with its generations, while a member was paused.
func (c *checker) oneOwner(s *groupPartition, e *history.Event, lasts bool) {
	c.r.g2.Evaluated++
	for _, o := range s.owners {
		if o.client == e.Client {
			continue
		}
		s.noRepeats = false
		if e.Key != 0 && o.key == e.Key {
			continue // the same static member in a new process: the older process is fenced
		}
		if !lasts {
			continue
		}
		if o.generation == e.Generation || c.member(s.group, o.client).generation == e.Generation {
			c.twoOwners(s, e.Generation, o, e)
		}
	}
}

// keptPartitions checks G2 when a member enters a generation: the partitions that it keeps from the previous
// generation have no other owner in this one.
func (c *checker) keptPartitions(e *history.Event) {
	for _, i := range c.owned[e.Client] {
		s := &c.partitions[i]
		if s.group != e.Group || s.newest != e.Generation || s.part == (checks.Part{Topic: e.Topic, Partition: e.Partition}) {
			continue
		}
		for _, o := range s.owners {
			if o.client != e.Client && o.generation == e.Generation && (e.Key == 0 || o.key != e.Key) {
				c.twoOwners(s, e.Generation, o, e)
			}
		}
	}
}

func (c *checker) twoOwners(s *groupPartition, generation int32, o owner, e *history.Event) {
	// The group may have been deleted and created again between the two joins. Equal generation ids then belong to
	// different generations.
	first, second := min(e.Timestamp, c.h.At(o.seq).Timestamp), max(e.Timestamp, c.h.At(o.seq).Timestamp)
	if clock.Instant(first) < c.group(s.group).keptSince && clock.Duration(second-first) > shortestSession {
		return
	}
	if c.a.Described && !c.joinedTogether(c.member(s.group, o.client).seq, e) || c.marks.ExcuseDuring("G2", s.group, s.part, e.At, e.At) {
		return
	}
	c.r.g2.As("two-owners").FailWith(e.Seq, e.At, &checks.Subject{Group: fmt.Sprint("g", s.group)}, []checks.Evidence{c.event(o.seq), c.event(e.Seq)},
		"%s has two owners in generation %d of %v: %v and %v", c.part(s.part).name, generation, checks.Group(s.group), checks.Client(o.client), checks.Client(e.Client))
}

// fenceStatic fences a process when another process joins with the same group.instance.id.
func (c *checker) fenceStatic(g *group, e *history.Event) {
	if e.Key == 0 {
		return
	}
	if other, found := g.statics[e.Key]; found && other != e.Client {
		// If the other process received an assignment after this one started, the order in which the
		// coordinator handled their requests is unknown.
		if m := c.member(g.id, other); m.seq < c.started[e.Client] {
			m.fenced = e.Seq
		}
	}
	g.statics[e.Key] = e.Client
}

func (c *checker) onRevoked(e *history.Event) {
	i := c.partition(e)
	s := &c.partitions[i]
	c.change(c.group(e.Group))
	s.owners = slices.DeleteFunc(s.owners, func(o owner) bool { return o.client == e.Client })
	c.owned[e.Client] = slices.DeleteFunc(c.owned[e.Client], func(k int32) bool { return k == i })
	if e.Kind == history.Lost || c.session(e.Session).done > s.highestCommitted {
		s.noRepeats = false // it has not committed all records that it processed
	}
}

// checkComplete checks G3: if a group has not changed for long enough and its members process records, every
// partition of its topics has an owner.
func (c *checker) checkComplete(g *group) {
	if !g.searched {
		if topics := c.findUnassigned(g); topics > 0 && g.reader == 0 {
			c.r.g3.Evaluated++
		}
	}
	since := g.changed
	if c.faulty {
		since = max(since, c.a.Recovered)
	}
	if g.reader == 0 || c.faulty && c.a.Recovered == 0 || c.at <= since.Add(c.settle) {
		return
	}
	if g.transacts && c.markersLost {
		return // a new owner waits for its offsets as long as a transactional commit is pending (KIP-447)
	}
	c.r.g3.Evaluated++
	if c.findUnassigned(g); g.reader == 0 {
		return // a member has missed its assignment since the last search
	}
	s := &c.partitions[g.reader-1]
	o := s.owners[0]
	c.r.g3.As("no-owner").FailWith(o.seq, c.at, &checks.Subject{Partition: c.part(g.missing).name}, []checks.Evidence{c.event(o.seq)},
		"%v has no owner for %s, but the group has not changed since %v and %v owns %s",
		checks.Group(g.id), c.part(g.missing).name, g.changed, checks.Client(o.client), c.part(s.part).name)
	g.reader = 0
}

// findUnassigned searches for a partition without an owner in the topics of which another partition has an owner.
// It returns the number of topics that it checked.
func (c *checker) findUnassigned(g *group) int {
	g.searched, g.reader = true, 0
	var topics []history.TopicID
	for _, i := range g.partitions {
		s := &c.partitions[i]
		if len(s.owners) == 0 || slices.Contains(topics, s.part.Topic) || c.marks.Excuse("G3", 0, s.part, marks.All) {
			continue
		}
		topics = append(topics, s.part.Topic)
		for n := range c.a.Topic(s.part.Topic).Partitions {
			key := groupPartitionKey{g.id, checks.Part{Topic: s.part.Topic, Partition: n}}
			if k, found := c.partitionOf[key]; c.a.Partitions[key.part].Missing || found && len(c.partitions[k].owners) > 0 {
				continue
			}
			if !c.marks.ExcuseDuring("G3", g.id, key.part, c.at.Add(-c.settle), c.at) { // else its owner may have missed the assignment
				g.missing, g.reader = key.part, i+1
				return len(topics)
			}
		}
	}
	return len(topics)
}

// shortestSession is the lowest group.min.session.timeout.ms in generated plans. A group is deleted only after its members have expired.
const shortestSession = 500 * clock.Millisecond
