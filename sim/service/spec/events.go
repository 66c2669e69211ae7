package spec

import (
	"cmp"
	"encoding/json"
	"slices"
	"strings"
	"time"

	"trial/faults"
	"trial/faults/catalog"
	"trial/internal/data/xslices"
	"trial/sim/cluster/where"
	"trial/sim/service"
	"trial/sim/service/promise"
)

// whyNotEvent returns why the loads cannot have an event, or "".
func (s *Spec) whyNotEvent(event faults.Action) string {
	needs := func(can func(*Load) bool, what string) string {
		if slices.ContainsFunc(s.Loads, can) {
			return ""
		}
		return "it needs " + what
	}
	switch {
	case event == service.VariedRecord: // see ChangeFor
		return ""
	case event == service.HotKey:
		return needs(s.CanHaveHotKey, "a workload with keys: and a single template")
	case event == service.ConcurrentCopies:
		return needs((*Load).CanCopy, "an unbounded workload of single records or write requests, without entity:")
	case event == service.ReversedParts:
		return needs(s.CanReverse, "workloads with the same entity:")
	case service.Jumps(faults.Fault{Action: event}):
		if s.OtherEngine() {
			return where.Of(catalog.Engines, event).Need.String()
		}
	case event == service.AddReplica || event == service.ShortTCPTimeouts || event == service.Watch:
		return ""
	case event == service.Silence || event == service.SingleRecords || event == service.EndLoad:
		return needs(func(*Load) bool { return true }, "a workload that Trial sends")
	case event == service.EndHalfLoad && !slices.ContainsFunc(s.Loads, (*Load).RepeatsKeys):
		return "it needs an unbounded workload whose keys repeat, as with keys: 10"
	case event == service.EndHalfLoad:
	case event == service.Burst && slices.ContainsFunc(s.Loads, func(l *Load) bool { return s.BurstRate(l) > 0 }):
	case !slices.ContainsFunc(s.Loads, (*Load).IsEndless):
		return "it needs an unbounded workload for a topic; to repeat the records of a file, put {{id}} in them"
	case event == service.AbortedRecord:
		return needs((*Load).CanAbort, "a workload with aborts: true")
	case event == service.DeleteRecords:
		return needs(s.CanExpire, "a workload whose topic has cleanup.policy=delete and a limited retention")
	case event == service.Compaction:
		return needs(s.CanCompact, "a workload whose keys repeat, for a topic with cleanup.policy=compact")
	case event == service.LargeRecords || event == service.OversizedRecord:
		if !slices.ContainsFunc(s.Loads, s.CanPad) {
			return "it needs records whose value is a JSON object, and is not their id"
		}
	}
	return ""
}

// IsEndless reports whether the load makes records for a topic without end.
func (l *Load) IsEndless() bool { return l.Topic != "" && !l.Finite }

// requestBurstRate is lower than that of records, because each request has a connection, and often a thread.
const requestBurstRate = 100

// BurstRate returns how many more units a load sends in each second of a burst. Requests have bursts only if no topic has them, and
// only with different keys, because concurrent requests have no order.
func (s *Spec) BurstRate(l *Load) float64 {
	switch {
	case l.IsEndless():
		return service.BurstRate
	case (l.Request != "" || l.Steps != nil) && !l.Finite && l.Keys == 0 && len(l.Templates) <= 1 && !slices.ContainsFunc(s.Loads, (*Load).IsEndless):
		return requestBurstRate
	}
	return 0
}

// burstWork returns service.Setting.BurstWork. A request needs a connection, and a statement starts a client program.
func (s *Spec) burstWork() (work int) {
	const record, request, statement = 1, 2, 20
	for _, l := range s.Loads {
		for _, part := range append([]*Load{l}, l.Steps...) {
			switch rate := int(s.BurstRate(l)); {
			case part.Steps != nil:
			case part.SQL != "":
				work += rate * statement
			case part.Request != "":
				work += rate * request
			default:
				work += rate * record
			}
		}
	}
	return work
}

// RepeatsKeys reports whether the load has no end, and sends each key again and again.
func (l *Load) RepeatsKeys() bool { return !l.Finite && (!l.OwnKeys || l.Keys > 0) }

// CanHaveHotKey reports whether the description says that the keys of a load repeat, in any order. Lines of a file may have an order.
func (s *Spec) CanHaveHotKey(l *Load) bool {
	return l.Keys > 0 && len(l.Templates) == 1 && !l.Finite && !l.IsCommand() && s.Leader(l) == nil
}

// CanCopy reports whether each unit of the load is one write that depends on no other.
func (l *Load) CanCopy() bool {
	return (l.Topic != "" || l.Request != "" && !l.Reads()) && !l.Finite && l.Entity == ""
}

// CanReverse reports whether a load is the first part of an entity, and has no end.
func (s *Spec) CanReverse(l *Load) bool { return l.Entity != "" && s.Leader(l) == nil && !l.Finite }

// PartsOf returns the loads with the entity of a load, in the order in which they send.
func (s *Spec) PartsOf(l *Load) []*Load {
	parts := xslices.Filter(s.Loads, func(o *Load) bool { return o.Entity == l.Entity })
	slices.SortStableFunc(parts, func(a, b *Load) int { return cmp.Compare(a.After, b.After) })
	return parts
}

// MayDivert reports whether some records of a load may go to new topics, which a service may never read. That would split
// the records of a key, or make a correct result incomplete.
func (s *Spec) MayDivert(l *Load) bool {
	needsAll := func(p *Promise) bool { return p.Kind == promise.InOrderByKey || IsAboutResult(p.Kind) && p.Each == nil }
	return l.IsEndless() && l.OwnKeys && l.Entity == "" && !slices.ContainsFunc(s.Promises, needsAll)
}

// CanPad reports whether spaces in the values of a load change neither their meaning nor their ids.
func (s *Spec) CanPad(l *Load) bool {
	x := l.Record(0, 1, time.Time{})
	byValue := slices.ContainsFunc(s.Promises, func(p *Promise) bool { return p.By.Text == "value" })
	return l.IsEndless() && l.ValueFormat.schema == nil && !byValue && isObject(x.Value) && (l.OwnKeys || GeneratedID.MatchString(x.Value.Text))
}

func isObject(value Part) bool {
	return !value.binary && strings.HasSuffix(value.Text, "}") && json.Valid([]byte(value.Text))
}

// Padded returns a JSON object with spaces before its end. It returns other values as they are.
func Padded(value Part, size int) Part {
	if isObject(value) {
		value.Text = strings.TrimSuffix(value.Text, "}") + strings.Repeat(" ", max(size-len(value.Text), 0)) + "}"
	}
	return value
}

// HarmlessEvents returns the events that cannot break the promises of a correct service, apart from odd input.
func (s *Spec) HarmlessEvents() []faults.Action {
	// New partitions move keys, which breaks their order, and the state that a service keeps for them.
	movesKeys := s.Promised(promise.InOrderByKey) || slices.ContainsFunc(s.Loads, func(l *Load) bool { return l.Topic != "" && (!l.OwnKeys || l.Entity != "") })
	counted := s.Promised(promise.Once, promise.AtMostOnce) // else copies show no more than a repeated record
	return slices.DeleteFunc(service.Events(), func(event faults.Action) bool {
		return s.whyNotEvent(event) != "" || event == service.AddPartitions && movesKeys || (event == service.Transactions || where.Of(catalog.Engines, event).Need != catalog.Nothing) && s.OtherEngine() ||
			event == service.ConcurrentCopies && !counted
	})
}
