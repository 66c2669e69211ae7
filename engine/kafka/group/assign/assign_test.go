package assign_test

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"trial/engine/kafka/group/assign"
)

// topics are the existing topics: "a5" is topic a with five partitions.
type topics []string

func (t topics) find(name string) (assign.Topic, bool) {
	for _, s := range t {
		if s[:1] == name {
			n := int32(0)
			fmt.Sscan(s[1:], &n)
			return assign.Topic{assign.TopicID{name[0]}, n}, true
		}
	}
	return assign.Topic{}, false
}

func newGroup(t topics, members ...assign.Member) assign.Group {
	return assign.Group{Members: members, Topic: t.find}
}

// newMember returns a member that subscribes to topics with names of one letter.
func newMember(id, names string) assign.Member {
	return assign.Member{ID: id, Names: strings.Split(names, "")}
}

func newStaticMember(id, instance, names string) assign.Member {
	m := newMember(id, names)
	m.Instance = &instance
	return m
}

// printAssignment formats an assignment: "m1: a0 a1, m2: b0".
func printAssignment(a map[string][]assign.Partition) string {
	var parts []string
	for _, id := range slices.Sorted(maps.Keys(a)) {
		s := id + ":"
		for _, p := range slices.SortedFunc(slices.Values(a[id]), assign.Compare) {
			s += fmt.Sprintf(" %c%d", p.Topic[0], p.Index)
		}
		parts = append(parts, s)
	}
	return strings.Join(parts, ", ")
}

func TestRangeAssignsConsecutivePartitions(t *testing.T) {
	ab := topics{"a3", "b3"}
	got := printAssignment(assign.Range(newGroup(ab, newMember("m2", "ab"), newMember("m1", "ba"))))
	if want := "m1: a0 a1 b0 b1, m2: a2 b2"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
	got = printAssignment(assign.Range(newGroup(ab, newMember("m1", "a"), newMember("m2", "ab"), newMember("m3", "b"))))
	if want := "m1: a0 a1, m2: a2 b0 b1, m3: b2"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestRangeOrdersStaticMembersByInstanceID(t *testing.T) {
	got := printAssignment(assign.Range(newGroup(topics{"a3"}, newMember("m1", "a"), newStaticMember("z", "i2", "a"), newStaticMember("x", "i1", "a"))))
	if want := "m1: a2, x: a0, z: a1"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

// Kafka assigns all partitions of a new member in one step, not in turns with other members.
func TestUniformMovesFewPartitions(t *testing.T) {
	a := topics{"a5"}
	m := []assign.Member{newMember("m1", "a"), newMember("m2", "a")}
	first := assign.Uniform(newGroup(a, m...))
	if got, want := printAssignment(first), "m1: a0 a1, m2: a2 a3 a4"; got != want {
		t.Fatalf("got %s, want %s", got, want)
	}
	for i := range m {
		m[i].Assigned = first[m[i].ID]
	}
	got := printAssignment(assign.Uniform(newGroup(a, append(m, newMember("m3", "a"))...)))
	if want := "m1: a0 a1, m2: a2 a3, m3: a4"; got != want {
		t.Errorf("with a third member: %s, want %s", got, want)
	}
	if got, want := printAssignment(assign.Uniform(newGroup(a, m[1:]...))), "m2: a0 a1 a2 a3 a4"; got != want {
		t.Errorf("with one member: %s, want %s", got, want)
	}
}

// For any subscriptions and previous assignments, each partition is assigned to one subscribed
// member.
func TestEachPartitionHasOneSubscribedOwner(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var all topics
		for i := range rapid.IntRange(1, 4).Draw(t, "topics") {
			all = append(all, fmt.Sprintf("%c%d", 'a'+i, rapid.Int32Range(1, 9).Draw(t, "partitions")))
		}
		var members []assign.Member
		for i := range rapid.IntRange(1, 6).Draw(t, "members") {
			members = append(members, newMember(fmt.Sprint("m", i), rapid.StringMatching("[a-e]{0,5}").Draw(t, "reads")))
		}
		for _, name := range []string{assign.NameUniform, assign.NameRange} {
			assign, _ := assign.ByName(name)
			for i := range members {
				members[i].Assigned = nil
			}
			for range 3 {
				got := assign(newGroup(all, members...))
				checkOwners(t, all, members, got)
				for i := range members { // the next round starts with this assignment and other subscriptions
					members[i].Assigned = got[members[i].ID]
				}
				members[0].Names = strings.Split(rapid.StringMatching("[a-e]{0,5}").Draw(t, "next reads"), "")
			}
		}
	})
}

func checkOwners(t *rapid.T, all topics, members []assign.Member, got map[string][]assign.Partition) {
	owners := map[assign.Partition]string{}
	for _, m := range members {
		for _, p := range got[m.ID] {
			if owners[p] != "" || !slices.Contains(m.Names, string(p.Topic[:1])) {
				t.Fatalf("partition %c%d is assigned to %s and %q", p.Topic[0], p.Index, m.ID, owners[p])
			}
			owners[p] = m.ID
		}
	}
	for _, name := range all {
		size, _ := all.find(name[:1])
		read := slices.ContainsFunc(members, func(m assign.Member) bool { return slices.Contains(m.Names, name[:1]) })
		for i := range size.Partitions {
			if p := (assign.Partition{size.ID, i}); read != (owners[p] != "") {
				t.Fatalf("partition %s%d has owner %q, topic has subscribers: %v, assignment: %s", name[:1], i, owners[p], read, printAssignment(got))
			}
		}
	}
}

func TestUniformFailsForAPartitionThatItsTopicLacks(t *testing.T) {
	for _, others := range []string{"a", "ab"} {
		for index, fails := range []bool{false, true} {
			m := newMember("m1", "a")
			m.Assigned = []assign.Partition{{assign.TopicID{'a'}, int32(index)}}
			if got := assign.Uniform(newGroup(topics{"a1", "b1"}, m, newMember("m2", others))); (got == nil) != fails {
				t.Errorf("m1 has a%d, and m2 subscribes to %s: assignment %q, want a failure: %v", index, others, printAssignment(got), fails)
			}
		}
	}
}
