package liveness_test

import (
	"slices"
	"strings"
	"testing"

	"trial/checks"
	"trial/checks/liveness"
	"trial/clock"
	"trial/engine/kafka/weakness"
)

// gathering is a healthy cluster with a group of two members, one of which has read t-0 up to an
// offset.
func gathering(at clock.Instant, position int64) *liveness.View {
	v := healthy(at)
	v.Groups = []liveness.Group{{Name: "g", Topics: []string{"t"}, Members: []liveness.Member{
		{Client: 1, Generation: 2, Reads: []liveness.Reading{{Partition: "t-0", Position: position}}}, {Client: 2, Generation: 2},
	}}}
	return v
}

func TestGroupsCompleteTheirRebalanceAfterHealing(t *testing.T) {
	for name, spoil := range map[string]func(v *liveness.View){
		"no member has joined":               func(v *liveness.View) { v.Groups[0].Members[0].Generation, v.Groups[0].Members[1].Generation = 0, 0 },
		"one member has an older generation": func(v *liveness.View) { v.Groups[0].Members[1].Generation = 1 },
		"a partition without an owner":       func(v *liveness.View) { v.Groups[0].Members[0].Reads = nil },
		"a partition with two owners":        func(v *liveness.View) { v.Groups[0].Members[1].Reads = v.Groups[0].Members[0].Reads },
		"one member makes no progress":       func(v *liveness.View) { v.Groups[0].Members[0].Reads[0].Position = 4 },
		"one member has no position":         func(v *liveness.View) { v.Groups[0].Members[0].Reads[0].Position = -1 },
	} {
		t.Run(name, func(t *testing.T) {
			checker := liveness.New(heal, checks.Timeouts{})
			v := gathering(heal, 5)
			spoil(v)
			checker.Observe(v)
			due := checker.Deadlines().V7
			v = gathering(due-1, 5)
			spoil(v)
			checker.Observe(v)
			if checker.Settled() || slices.ContainsFunc(checker.Findings().Violations(), func(x checks.Violation) bool { return x.Rule == "V7" }) {
				t.Errorf("before the deadline %v: %v, settled %v", due, checker.Findings().Violations(), checker.Settled())
			}
			v = gathering(due, 5)
			spoil(v)
			checker.Observe(v)
			if list := checker.Findings().Violations(); len(list) != 1 || list[0].Rule != "V7" {
				t.Errorf("at the deadline: %v", list)
			}
		})
	}
}

// Consumers may wait for an omitted marker. Their group must still complete its rebalance.
func TestAGroupMayWaitForAnOmittedMarker(t *testing.T) {
	for position, generation := range map[int64]int32{4: 2, 5: 1} {
		checker := liveness.New(heal, checks.Timeouts{})
		v := gathering(heal, position)
		v.Partitions[0].Withheld = weakness.MissingMarker
		v.Groups[0].Members[1].Generation = generation
		checker.Observe(v)
		v.At = checker.Deadlines().V7
		if checker.Observe(v); checker.Findings().Failed() != (generation == 1) {
			t.Errorf("generation %d: %v", generation, checker.Findings().Violations())
		}
	}
}

// A position from a deleted topic can have a later leader epoch than the new topic has.
func TestAGroupMayWaitForALeaderEpoch(t *testing.T) {
	for _, outdated := range []bool{false, true} {
		checker := liveness.New(heal, checks.Timeouts{})
		checker.Observe(gathering(heal, 4))
		v := gathering(checker.Deadlines().V7, 4)
		v.Groups[0].Members[0].Reads[0].Outdated = outdated
		if checker.Observe(v); checker.Findings().Failed() == outdated {
			t.Errorf("outdated %v: %v", outdated, checker.Findings().Violations())
		}
	}
}

// The group must read what was there at healing. Later records may be unread, and the next reader
// of a partition may start again at the committed offset.
func TestAGroupMustReadTheRecordsFromBeforeHealing(t *testing.T) {
	checker := liveness.New(heal, checks.Timeouts{})
	checker.Observe(gathering(heal, 5))
	v := gathering(heal+1, 3)
	v.Partitions[0].HW, v.Partitions[0].LEO = 50, 50
	if checker.Observe(v); !checker.Settled() || checker.Findings().Failed() {
		t.Errorf("settled %v, %v", checker.Settled(), checker.Findings().Violations())
	}
}

// A static group leader that restarts does not assign the partitions that were added in the meantime.
func TestAnAddedPartitionMayWaitForTheNextRebalance(t *testing.T) {
	for _, c := range []struct {
		added   bool
		skipped []string
		fail    bool
	}{{true, []string{"t-0"}, false}, {false, []string{"t-0"}, true}, {true, []string{"t-1"}, true}, {true, nil, true}} {
		checker := liveness.New(heal, checks.Timeouts{})
		v := gathering(heal, 5)
		v.Partitions[0].Added, v.Groups[0].Members[0].Reads, v.Groups[0].Members[1].Skipped = c.added, nil, c.skipped
		checker.Observe(v)
		v.At = checker.Deadlines().V7
		if checker.Observe(v); checker.Findings().Failed() != c.fail {
			t.Errorf("%+v: %v", c, checker.Findings().Violations())
		}
	}
}

func TestASkippedAssignmentExcusesNoSecondOwner(t *testing.T) {
	for _, owners := range []int{0, 2} {
		checker := liveness.New(heal, checks.Timeouts{})
		v := gathering(heal, 5)
		members := v.Groups[0].Members
		reads := members[0].Reads[:owners/2]
		members[0].Reads, members[1].Reads, members[1].Missed = reads, reads, []string{"t-0"}
		checker.Observe(v)
		v.At = checker.Deadlines().V7
		if checker.Observe(v); checker.Findings().Failed() != (owners == 2) {
			t.Errorf("%d owners: %v", owners, checker.Findings().Violations())
		}
	}
}

func TestOnlyAMemberThatMissedItsAssignmentMayStayBehind(t *testing.T) {
	for _, unaware := range [][]string{nil, {"t-1"}} {
		checker := liveness.New(heal, checks.Timeouts{})
		v := gathering(heal, 5)
		g := &v.Groups[0]
		g.Members[0].Generation = 4
		g.Members = append(g.Members[:1], liveness.Member{Client: 109, Generation: 3, Unaware: unaware})
		checker.Observe(v)
		v.At = checker.Deadlines().V7
		if checker.Observe(v); checker.Findings().Failed() != (unaware == nil) {
			t.Errorf("unaware of %v: %v", unaware, checker.Findings().Violations())
		}
	}
}

func TestAMemberMayHaveMissedItsAssignment(t *testing.T) {
	for _, missed := range []string{"t-0", "t-1"} {
		checker := liveness.New(heal, checks.Timeouts{})
		v := gathering(heal, 5)
		v.Groups[0].Members[0].Reads, v.Groups[0].Members[0].Unaware = nil, []string{missed}
		checker.Observe(v)
		v.At = checker.Deadlines().V7
		if checker.Observe(v); checker.Findings().Failed() != (missed != "t-0") {
			t.Errorf("missed %s: %v", missed, checker.Findings().Violations())
		}
	}
}

func TestAfterALossAPartitionNeedsAnOwnerButNoProgress(t *testing.T) {
	for _, owned := range []bool{false, true} {
		checker := liveness.New(heal, checks.Timeouts{})
		v := gathering(heal, 4)
		v.Partitions[0].AfterLoss = true
		if !owned {
			v.Groups[0].Members[0].Reads = nil
		}
		checker.Observe(v)
		v.At = checker.Deadlines().V7
		if checker.Observe(v); checker.Findings().Failed() == owned {
			t.Errorf("owned %v: %v", owned, checker.Findings().Violations())
		}
	}
}

func TestABlockedMemberJoinsLater(t *testing.T) {
	checker := liveness.New(heal, checks.Timeouts{})
	v := gathering(heal, 5)
	late := &v.Groups[0].Members[1]
	late.Generation = 1
	checker.Observe(v)
	due := checker.Deadlines().V7
	late.Blocked = clock.Minute
	for _, after := range []clock.Duration{0, clock.Minute - 1, clock.Minute} {
		v.At = due.Add(after)
		checker.Observe(v)
		if checker.Findings().Failed() != (after == clock.Minute) {
			t.Errorf("%v after the usual deadline: %v", after, checker.Findings().Violations())
		}
	}
}

func TestADeletedPartitionPreventsAnUpgrade(t *testing.T) {
	for name, change := range map[string]func(leader, joining *liveness.Member){
		"allowed":                 func(_, _ *liveness.Member) {},
		"allowed: sticky":         func(leader, _ *liveness.Member) { leader.Skipped, leader.Sticky = nil, true },
		"the leader has assigned": func(leader, _ *liveness.Member) { leader.Skipped = nil },
		"all partitions exist":    func(leader, _ *liveness.Member) { leader.Reads = leader.Reads[:1] },
		"another assignor":        func(_, joining *liveness.Member) { joining.Uniform = false },
		"the member has joined":   func(_, joining *liveness.Member) { joining.Generation = 1 },
		"the others do not read":  func(leader, _ *liveness.Member) { leader.Reads[0].Position = 4 },
	} {
		checker := liveness.New(heal, checks.Timeouts{})
		v := gathering(heal, 5)
		leader, joining := &v.Groups[0].Members[0], &v.Groups[0].Members[1]
		leader.Skipped, leader.Reads = []string{"t-0"}, append(leader.Reads, liveness.Reading{Partition: "t-9"})
		joining.Uniform, joining.Generation = true, 0
		change(leader, joining)
		checker.Observe(v)
		v.At = checker.Deadlines().V7
		checker.Observe(v)
		if checker.Findings().Failed() == strings.HasPrefix(name, "allowed") {
			t.Errorf("%s: %v", name, checker.Findings().Violations())
		}
	}
}
