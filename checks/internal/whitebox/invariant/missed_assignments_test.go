package invariant

import (
	"slices"
	"testing"

	"trial/checks"
	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/view"
)

func TestMissedAssignments(t *testing.T) {
	seen := view.GroupMemberSeen{Group: "g", ID: "m"}
	response := func(handled int64, listed bool) engine.Fact {
		return view.GroupMemberConfirmed{Group: "g", Handled: handled, Listed: listed, Member: view.GroupMember{ID: "m", Assigned: []view.TP{{Topic: "t", Partition: 1}}}}
	}
	for _, c := range []struct {
		name   string
		facts  []engine.Fact // at the times 0, 1, ..., after a late heartbeat
		missed bool
	}{
		{"the late heartbeat gets the partitions", []engine.Fact{seen, response(0, true)}, true},
		{"the next response has only a member epoch", []engine.Fact{seen, seen, response(0, true), response(1, false)}, true},
		{"the retry comes later", []engine.Fact{seen, seen, response(0, true), response(1, true)}, false},
		{"another heartbeat gets the partitions", []engine.Fact{seen, seen, response(1, true)}, false},
		{"the member is removed", []engine.Fact{seen, response(0, true), view.GroupMemberRemoved{Group: "g", ID: "m"}}, false},
	} {
		p := &Checker{}
		p.OnLateHeartbeat(LateHeartbeat{Node: 1, Client: 101, Group: 2, GroupID: "g", MemberID: "m"})
		for i, f := range c.facts {
			p.assignments.onFact(clock.Instant(i), 1, f)
		}
		then := slices.ContainsFunc(p.assignments.list(), func(m checks.MissedAssignment) bool {
			return m.Group == 2 && m.Partition == 1 && m.From < 10 && m.To == clock.Never
		})
		if now := p.MissedAssignment(101) != nil; now != c.missed || then != c.missed {
			t.Errorf("%s: missed %v and %v, want %v", c.name, now, then, c.missed)
		}
		if p.MissedAssignmentSince(101, 10) != c.missed || p.MissedAssignmentSince(101, 0) != (len(p.assignments.list()) > 0) {
			t.Errorf("%s: the client is unaware of its assignment at the wrong times", c.name)
		}
		if p.MissedAssignment(102) != nil {
			t.Errorf("%s: another client is affected", c.name)
		}
	}
}
