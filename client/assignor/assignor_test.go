package assignor_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"trial/client/assignor"
)

func five(string) assignor.Topic { return assignor.Topic{Partitions: 5} }

func shown(given [][]assignor.Partition) string {
	var parts []string
	for _, list := range given {
		s := ""
		for _, p := range list {
			s += fmt.Sprint(p.Topic, p.Partition)
		}
		parts = append(parts, s)
	}
	return strings.Join(parts, " ")
}

// A cooperative member gets a partition of another member only after that member has revoked it.
func TestCooperativeMembersWaitForPartitions(t *testing.T) {
	members := []assignor.Member{
		{ID: "m1", Topics: []string{"a"}, Generation: 3, Assigned: -1},
		{ID: "m2", Topics: []string{"a"}, Generation: -1, Assigned: -1},
	}
	for p := range int32(5) {
		members[0].Owned = append(members[0].Owned, assignor.Partition{"a", p})
	}
	given, more, err := assignor.CooperativeSticky.Assign(assignor.NewState(), members, five)
	if got, want := shown(given), "a0a1a2 "; got != want || !more || err != nil {
		t.Errorf("%q, more to come: %v, %v; want %q", got, more, err, want)
	}
	members[0].Owned = given[0]
	given, more, err = assignor.CooperativeSticky.Assign(assignor.NewState(), members, five)
	if got, want := shown(given), "a0a1a2 a3a4"; got != want || more || err != nil {
		t.Errorf("%q, more to come: %v, %v; want %q", got, more, err, want)
	}
}

// A member that missed a generation does not get back the partitions that it had before.
func TestLaterGenerationWins(t *testing.T) {
	both := []assignor.Partition{{"a", 0}, {"a", 1}}
	members := []assignor.Member{
		{ID: "m1", Topics: []string{"a"}, Owned: both, Generation: 3, Assigned: 3},
		{ID: "m2", Topics: []string{"a"}, Owned: both, Generation: 4, Assigned: 4},
	}
	for _, a := range []assignor.Assignor{assignor.Sticky, assignor.CooperativeSticky} {
		given, _, err := a.Assign(assignor.NewState(), members, five)
		if err != nil || !slices.Contains(given[1], both[0]) || !slices.Contains(given[1], both[1]) {
			t.Errorf("%v: %s, %v", a, shown(given), err)
		}
	}
}

// With any subscriptions, each partition is assigned to one member that reads its topic.
func TestEveryPartitionHasOneReader(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var members []assignor.Member
		for i := range rapid.IntRange(1, 6).Draw(t, "members") {
			topics := strings.Split(rapid.SampledFrom([]string{"a", "a b", "b", "a b c"}).Draw(t, "reads"), " ")
			members = append(members, assignor.Member{ID: fmt.Sprint("m", i), Topics: topics, Generation: -1, Assigned: -1})
		}
		for a := assignor.Range; a <= assignor.Sticky; a++ {
			given, more, err := a.Assign(assignor.NewState(), members, five)
			if err != nil || more {
				t.Fatal(more, err)
			}
			owners := map[assignor.Partition]int{}
			for i, list := range given {
				for _, p := range list {
					if owners[p]++; owners[p] > 1 || !slices.Contains(members[i].Topics, p.Topic) {
						t.Fatalf("%v gives %v to %s: %s", a, p, members[i].ID, shown(given))
					}
				}
			}
			for _, name := range []string{"a", "b", "c"} {
				read := slices.ContainsFunc(members, func(m assignor.Member) bool { return slices.Contains(m.Topics, name) })
				for p := range int32(5) {
					if read != (owners[assignor.Partition{name, p}] == 1) {
						t.Fatalf("%v: %s%d in %s", a, name, p, shown(given))
					}
				}
			}
		}
	})
}
