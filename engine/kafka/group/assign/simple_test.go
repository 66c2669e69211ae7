package assign_test

import (
	"slices"
	"strconv"
	"testing"

	"pgregory.net/rapid"

	"trial/engine/kafka/group/assign"
)

func ceilDiv(a, b int) int { return (a + b - 1) / b }

func TestSimpleLeavesNoMemberAndNoPartitionOut(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var target map[string][]assign.Partition
		for range 4 {
			var partitions []assign.Partition
			for i := range rapid.Int32Range(1, 9).Draw(t, "partitions") {
				partitions = append(partitions, assign.Partition{Index: i})
			}
			members := make([]assign.Member, rapid.IntRange(1, 12).Draw(t, "members"))
			mixed := rapid.Bool().Draw(t, "different subscriptions")
			for i := range members {
				members[i] = assign.Member{ID: strconv.Itoa(i), Names: []string{"a"}, Assigned: target[strconv.Itoa(i)]}
			}
			if mixed {
				members[0].Names = []string{"a", "missing"}
			}
			target = assign.Simple(members, func(topic string) []assign.Partition { return map[string][]assign.Partition{"a": partitions}[topic] })
			holders, sharing := map[assign.Partition]int{}, ceilDiv(len(members), len(partitions))
			for _, m := range members {
				if n := len(target[m.ID]); n == 0 || n > ceilDiv(sharing*len(partitions), len(members)) {
					t.Fatalf("member %s has %d partitions", m.ID, n)
				}
				for _, p := range target[m.ID] {
					holders[p]++
				}
			}
			if len(holders) != len(partitions) || slices.ContainsFunc(partitions, func(p assign.Partition) bool { return holders[p] == 0 || holders[p] > sharing }) {
				t.Fatalf("members of the partitions: %v", holders)
			}
		}
	})
}
