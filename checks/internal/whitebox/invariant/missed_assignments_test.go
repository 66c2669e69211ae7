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
		p.OnLateHeartbeat(LateHeartbeat{Node: 1, Client: 101, GroupID: "g", MemberID: "m"})
		for i, f := range c.facts {
			p.assignments.onFact(clock.Instant(i), 1, f)
		}
		then := slices.ContainsFunc(p.assignments.list(), func(m checks.Weakness) bool {
			return m.Group == "g" && m.Partition == 1 && m.At < 10 && m.Until == clock.Never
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

func TestALateJoinChangesAnAssignmentUnnoticed(t *testing.T) {
	seen, one := view.GroupMemberSeen{Group: "g", ID: "m"}, []view.TP{{Topic: "t", Partition: 1}}
	has := func(assigned, revoking []view.TP) engine.Fact {
		return view.GroupMemberChanged{Group: "g", ID: "m", Assigned: assigned, Revoking: revoking}
	}
	for _, c := range []struct {
		name            string
		joins, classic  bool
		facts           []engine.Fact // one in each second
		missed, revoked bool
	}{
		{"it releases a partition", true, false, []engine.Fact{has(one, nil), seen, has(nil, nil)}, false, true},
		{"the coordinator awaits the revocation", true, false, []engine.Fact{has(one, nil), seen, has(nil, one)}, false, false},
		{"another heartbeat confirms a revocation", false, false, []engine.Fact{has(nil, one), seen, has(nil, nil)}, false, false},
		{"a JoinGroup gets a partition", true, true, []engine.Fact{seen, has(one, nil)}, true, false},
		{"the member joins again", true, true, []engine.Fact{seen, has(one, nil), seen, has(one, nil)}, false, false},
		{"the change comes much later", true, true, []engine.Fact{seen, nil, nil, nil, nil, nil, has(one, nil)}, false, false},
	} {
		p := &Checker{}
		p.OnLateHeartbeat(LateHeartbeat{Node: 1, Client: 101, GroupID: "g", MemberID: "m", Joins: c.joins, Classic: c.classic})
		for i, f := range c.facts {
			p.assignments.onFact(clock.Instant(clock.Ms(1000*int64(i))), 1, f)
		}
		if missed, revoked := p.MissedAssignment(101) != nil, len(p.assignments.released) > 0; missed != c.missed || revoked != c.revoked {
			t.Errorf("%s: missed an assignment: %v, and a revocation: %v", c.name, missed, revoked)
		}
	}
}
