package plan

import (
	"slices"

	"trial/checks"
	"trial/clock"
)

// allUpdates returns the config changes of the plan for the checkers: the updates, and the actions that have the same
// effect.
func (p *Plan) allUpdates() []Update {
	all := p.Updates
	add := func(a *Action, topic string, s Setting) { all = append(slices.Clip(all), Update{a.At, topic, s}) }
	for i := range p.Actions {
		switch a := &p.Actions[i]; {
		case a.Verb == "extend":
			add(a, a.Args[0], Setting{PartitionsKey, a.Value(PartitionsKey, "")})
		case a.Verb == "elect" && a.Args[0] == "unclean":
			topic, _ := SplitPartition(a.Args[1])
			add(a, topic, Setting{UncleanElection, "true"})
		case a.Verb == "config" && a.Args[0] == "topic":
			for _, s := range a.With {
				add(a, a.Args[1], s)
			}
		case a.Verb == "config" && a.Args[0] != "group":
			for _, s := range a.With {
				add(a, "", s)
			}
		}
	}
	return all
}

// CreatedTopic returns the configuration of the checkers for a topic that an action creates. It includes later config
// changes.
func (p *Plan) CreatedTopic(t Topic) checks.Topic {
	q := p.Clone()
	q.Topics = append(slices.DeleteFunc(q.Topics, func(o Topic) bool { return o.Name == t.Name }), t)
	return q.mergeUpdated(&t, q.CheckerTopic(&t))
}

// ChangesMinISR reports whether an update or an action changes min.insync.replicas.
func ChangesMinISR(p *Plan) bool {
	return slices.ContainsFunc(p.allUpdates(), func(u Update) bool { return u.Key == MinISR })
}

// Weakens reports whether an action can make the cluster lose acknowledged records that the fault budget protects.
func (a *Action) Weakens() bool {
	return a.Verb == "elect" && a.Args[0] == "unclean" || a.Verb == "config" && slices.ContainsFunc(a.With, func(s Setting) bool {
		return s.Key == MinISR || s.Key == UncleanElection
	})
}

// Disturbs reports whether an action is a fault, with or without an end.
func (a *Action) Disturbs() bool {
	_, timed := a.Fault()
	return timed || slices.Contains([]string{"kill", "power", "stop", "pause", "cut"}, a.Verb)
}

// firstDisturbance returns the time of the first action that is a fault; ok is false if there is none.
func (p *Plan) firstDisturbance() (at clock.Instant, ok bool) {
	if i := slices.IndexFunc(p.Actions, func(a Action) bool { return a.Disturbs() }); i >= 0 {
		return p.Actions[i].At, true
	}
	return 0, false
}
