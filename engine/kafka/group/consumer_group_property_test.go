package group

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"trial/clock"
	"trial/engine/kafka/group/assign"
	"trial/engine/kafka/view"
)

// printConsumerGroups prints the state that results from the records of a group.
func printConsumerGroups(c *Coordinator) string {
	var b strings.Builder
	for _, id := range c.groupIDs() {
		g, ok := c.groups[id].(*consumerGroup)
		if !ok {
			continue
		}
		fmt.Fprintf(&b, "%s %s epoch %d target %d topics %x\n", id, g.state(), g.epoch, g.targetEpoch, g.topicsHash)
		for _, id := range slices.Sorted(maps.Keys(g.target)) {
			fmt.Fprintf(&b, "  target %s %v\n", id, g.target[id])
		}
		for _, id := range g.memberIDs() {
			m := *g.members[id]
			fmt.Fprintf(&b, "  %s epoch %d/%d state %d instance %s %v %q has", id, m.epoch, m.previousEpoch, m.state, orEmpty(m.instance), m.topicNames, m.regex)
			for _, held := range []map[assign.Partition]int32{m.assigned, m.revoking} {
				for _, p := range sortedPartitions(held) {
					fmt.Fprintf(&b, " %v@%d", p, held[p])
				}
				b.WriteString(" revoking")
			}
			b.WriteByte('\n')
		}
		fmt.Fprintf(&b, "  busy %v regexes %v\n", len(g.owners), g.regexes)
	}
	return b.String()
}

// No partition is ever owned by two members of the group, and the state of the coordinator is
// always that which results from applying the log.
func TestConsumersNeverShareAPartition(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		w := newWorld(t)
		var all []*consumerClient
		num, seen, target := 0, 0, int32(0)
		some := func(t *rapid.T) *consumerClient {
			if len(all) == 0 {
				t.Skip()
			}
			return all[rapid.IntRange(0, len(all)-1).Draw(t, "who")]
		}
		t.Repeat(map[string]func(*rapid.T){
			"new": func(t *rapid.T) {
				num++
				k := w.consumerClient("g", fmt.Sprint("k", num), "a", "b")
				if rapid.Bool().Draw(t, "static") {
					k.instance = new(fmt.Sprint("i", rapid.IntRange(1, 2).Draw(t, "instance")))
				}
				all = append(all, k)
				all = all[max(0, len(all)-5):]
			},
			"beat":  func(t *rapid.T) { some(t).heartbeat() },
			"beat2": func(t *rapid.T) { some(t).heartbeat() },
			"all beat": func(t *rapid.T) {
				for range 3 {
					for _, k := range all {
						k.heartbeat()
					}
				}
			},
			"resubscribe": func(t *rapid.T) {
				k := some(t)
				k.topics, k.fullRequest = rapid.SampledFrom([][]string{{"a"}, {"b"}, {"a", "b"}}).Draw(t, "topics"), true
				k.heartbeat()
			},
			"by expression": func(t *rapid.T) {
				k := some(t)
				k.regex, k.fullRequest = new(rapid.SampledFrom([]string{"", "a", "[ab]"}).Draw(t, "regex")), true
				k.heartbeat()
			},
			"leave": func(t *rapid.T) {
				k := some(t)
				epoch := k.epoch
				if k.epoch = epochLeave; k.instance != nil && rapid.Bool().Draw(t, "for a while") {
					k.epoch = epochLeaveStatic
				}
				if k.heartbeat(); k.code == 0 || k.code == unknownMember {
					k.epoch, k.owned = 0, map[assign.Partition]bool{}
					return
				}
				k.epoch = epoch
			},
			"time":  func(t *rapid.T) { w.run(clock.Duration(rapid.IntRange(1, 20).Draw(t, "s")) * clock.Second) },
			"slow":  func(*rapid.T) { w.autoCommit = false },
			"quick": func(*rapid.T) { w.autoCommit = true; w.commit(0) },
			"more partitions": func(*rapid.T) {
				w.topics = slices.Clone(w.topics)
				w.topics[1].Partitions++
				w.metadata++
			},
			"failover": func(t *rapid.T) { w.failover(rapid.IntRange(w.committed, len(w.log)).Draw(t, "keep")) },
			"": func(t *rapid.T) {
				if mem, reloaded := printConsumerGroups(w.c), newWorld(t); true {
					reloaded.log, reloaded.topics = w.log, w.topics
					reloaded.run(w.Now().Sub(reloaded.Now()))
					reloaded.boot()
					if log := printConsumerGroups(reloaded.c); mem != log {
						t.Fatalf("G9: in memory\n%sin the log\n%s", mem, log)
					}
				}
				g, ok := w.c.groups["g"].(*consumerGroup)
				if !ok {
					return
				}
				for p, n := range g.owners {
					if n > 1 {
						t.Fatalf("W22: partition %v has %d owners\n%s", p, n, printConsumerGroups(w.c))
					}
				}
				owner := map[assign.Partition]string{}
				for _, k := range all {
					if m := g.members[k.id]; m == nil || m.epoch == epochLeaveStatic {
						continue // it is not a member, even if it does not know that yet
					}
					for p := range k.owned {
						if owner[p] != "" {
							t.Fatalf("G2: partition %v is owned by %s and %s\n%s", p, owner[p], k.id, printConsumerGroups(w.c))
						}
						owner[p] = k.id
					}
				}
				for _, f := range w.facts[seen:] {
					if f, ok := f.(view.GroupAssigned); ok {
						if f.Generation <= target {
							t.Fatalf("G4: target epoch %d follows %d", f.Generation, target)
						}
						target = f.Generation
					}
				}
				seen = len(w.facts)
			},
		})
	})
}
