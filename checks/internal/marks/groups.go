package marks

import (
	"cmp"
	"math"
	"slices"

	"trial/checks"
	"trial/checks/history"
	"trial/clock"
	"trial/engine/kafka/weakness"
)

// WithGroups returns the marks of partitions, and those of the groups in a history.
func WithGroups(h *history.History, a *checks.Allowances, f *checks.Findings) *Set {
	s := Of(a, f)
	s.addUncertainOffsets(h, a)
	s.addDeletedInputs(h, a)
	for _, w := range a.Weaknesses {
		switch w.Kind {
		case weakness.DelayedJoin:
			w.Until = s.addSharedInputs(h, &w)
		case weakness.ReusedGeneration:
			w.Until = endOfReuse(h, &w)
		}
		if w.GroupNumber != 0 {
			s.periods = append(s.periods, w)
		}
	}
	return s
}

// endOfReuse returns when a group had passed the generation that it lost. From then on its coordinator rejects that generation,
// but a member may still receive the response to an earlier join.
func endOfReuse(h *history.History, w *checks.Weakness) clock.Instant {
	passed, until := clock.Never, clock.Never
	for e := range h.Only(history.Assigned) {
		switch {
		case e.Group != w.GroupNumber || e.At < w.At:
		case passed == clock.Never && e.Generation > w.Generation:
			passed, until = e.At, e.At
		case passed != clock.Never && e.Generation <= w.Generation && clock.Instant(e.Timestamp) < passed:
			until = e.At
		}
	}
	return until
}

func scopeOf(e *history.Event) scope {
	return scope{e.Group, checks.Part{Topic: e.Topic, Partition: e.Partition}}
}

// addUncertainOffsets marks each commit whose marker is missing in __consumer_offsets. The group may continue at that
// offset or at the one before, whatever the result of the transaction was.
func (s *Set) addUncertainOffsets(h *history.History, a *checks.Allowances) {
	missing := slices.DeleteFunc(slices.Clone(a.Unmarked), func(u checks.Weakness) bool { return a.Topic(u.Topic).Name != checks.GroupTopic })
	if len(missing) == 0 {
		return
	}
	committed, sent := map[scope]int64{}, map[int64][]history.Event{}
	for e := range h.All() {
		switch at := scopeOf(e); {
		case e.Kind == history.TxnEndDone && e.Commit && e.Outcome == history.OK:
			for _, c := range sent[e.Txn] {
				committed[scopeOf(&c)] = c.Offset
			}
			delete(sent, e.Txn)
		case e.Kind == history.CommitInvoked: // a keeper records its transactions as plain commits, of offsets in any order
			name := a.Name(at.part)
			if i := slices.IndexFunc(missing, func(u checks.Weakness) bool { return slices.Contains(u.Commits[name], e.Offset) }); i >= 0 {
				s.Add(Kind{missing[i].Kind, weakness.Offsets}, at.group, at.part, e.Offset, e.Offset)
			}
		case e.Kind == history.TxnOffsets:
			sent[e.Txn] = append(sent[e.Txn], *e)
			name := a.Name(at.part)
			if i := slices.IndexFunc(missing, func(u checks.Weakness) bool { return u.Commits == nil || slices.Contains(u.Commits[name], e.Offset) }); i >= 0 {
				kind := Kind{missing[i].Kind, weakness.Offsets}
				s.Add(kind, at.group, at.part, min(committed[at], e.Offset), max(committed[at], e.Offset))
				// A member waits for the offsets of all its partitions at once.
				s.periods = append(s.periods, checks.Weakness{Kind: kind.Weakness, GroupNumber: at.group, At: e.At, Until: cmp.Or(missing[i].Until, clock.Never)})
			}
		}
	}
}

// addSharedInputs marks the inputs that two members may both process after a delayed join: the one that had the partition, and its
// new owner. It returns when the first one gave the partition up.
func (s *Set) addSharedInputs(h *history.History, w *checks.Weakness) (until clock.Instant) {
	at, sessions := scope{w.GroupNumber, w.Part}, map[int32]bool{}
	first, last, until := int64(math.MaxInt64), int64(-1), clock.Never
	for e := range h.All() {
		switch ours := scopeOf(e) == at; {
		case ours && e.Kind == history.TxnOffsets:
			last = max(last, e.Offset)
		case e.At < w.At:
		case ours && e.Kind == history.Assigned:
			sessions[e.Session] = true
		case e.Kind == history.Positioned && sessions[e.Session]:
			first = min(first, e.Offset)
		case e.Client == w.Node && (e.Kind == history.ClientCrashed || ours && (e.Kind == history.Revoked || e.Kind == history.Lost)):
			until = e.At
		}
		if until != clock.Never {
			break
		}
	}
	if first <= last {
		s.Add(Kind{w.Kind, weakness.Inputs}, at.group, at.part, first, last)
	}
	return until
}

// namedInput is a partition as a coordinator knows it: by the name of its topic.
type namedInput struct {
	group, partition int32
	topic            string
}

// session has the group and the generation in which a member got a partition.
type session struct{ group, generation int32 }

// succession follows a group from the deleted topics with one name to the last one.
type succession struct {
	scopes     []scope
	generation int32 // the newest one that may have assigned a deleted topic
	reached    int64 // the highest offset so far in any of these topics
	confused   int64 // the value of reached when a member last may have confused the topics
}

// addDeletedInputs marks the inputs whose topic was deleted, or has replaced a deleted one. Clients fetch and commit by
// name. So a member may continue at its old position, or read the new partition while another member owns that.
func (s *Set) addDeletedInputs(h *history.History, a *checks.Allowances) {
	first, inputs := map[string]history.TopicID{}, map[namedInput]*succession{}
	sessions := map[int32]session{}
	for e := range h.Only(history.SendInvoked, history.DumpEnd, history.Assigned, history.Positioned, history.CommitInvoked, history.TxnOffsets, history.GroupOffset) {
		t, at := a.Topic(e.Topic), scopeOf(e)
		if _, known := first[t.Name]; !known {
			first[t.Name] = e.Topic
		}
		if _, known := sessions[e.Session]; !known && e.Kind == history.Assigned {
			sessions[e.Session] = session{e.Group, e.Generation}
		}
		at.group = cmp.Or(e.Group, sessions[e.Session].group)
		if e.Kind == history.SendInvoked || at.group == 0 {
			continue
		}
		key := namedInput{at.group, e.Partition, t.Name}
		if inputs[key] == nil {
			inputs[key] = &succession{}
		}
		in := inputs[key]
		isNew := !slices.Contains(in.scopes, at)
		if isNew {
			in.scopes = append(in.scopes, at)
		}
		if isNew || t.Removed {
			in.generation = max(in.generation, e.Generation)
		}
		in.reached = max(in.reached, e.Offset)
		moved := e.Kind == history.Positioned && e.Why != history.WhyStart
		if e.Kind != history.GroupOffset && (t.Removed || moved || e.Why == history.WhyUnsettled || sessions[e.Session].generation <= in.generation) {
			in.confused = in.reached
		}
	}
	for key, in := range inputs { // unordered: each one has its own scopes
		for _, at := range in.scopes {
			if a.Topic(at.part.Topic).Removed {
				s.Add(Kind{weakness.DeletedTopic, weakness.Offsets}, at.group, at.part, All, math.MaxInt64)
			}
			if at.part.Topic != first[key.topic] {
				s.Add(Kind{weakness.DeletedTopic, weakness.Inputs}, at.group, at.part, 0, in.confused)
			}
		}
	}
}
