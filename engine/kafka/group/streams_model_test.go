package group

import (
	"fmt"
	"maps"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"
	"pgregory.net/rapid"

	"trial/clock"
	"trial/engine/kafka/group/assign"
)

// thread is a member of the streams group "g". It starts new tasks at once, and closes old ones only in revoke.
type thread struct {
	w             *world
	id, process   string
	instance      *string
	endpoint      *kmsg.StreamsGroupHeartbeatRequestUserEndpoint
	epoch         int32
	running, told taskSet
}

// wordCount reads topic a, repartitions it, and counts in a store.
func wordCount() *topology {
	return &topology{Subtopologies: []subtopology{
		{SubtopologyID: "1", RepartitionSourceTopics: []kmsg.TopicInfo{{Topic: "words"}}, StateChangelogTopics: []kmsg.TopicInfo{{Topic: "counts"}}},
		{SubtopologyID: "0", SourceTopics: []string{"a"}, RepartitionSinkTopics: []string{"words"}},
	}}
}

func (w *world) createTopics(topics []kmsg.TopicInfo) string {
	for _, t := range topics {
		w.topics = append(w.topics, Topic{t.Topic, [16]byte{byte(len(w.topics) + 1)}, t.NumPartitions})
	}
	return ""
}

func (p *thread) send(epoch int32) (resp *kmsg.StreamsGroupHeartbeatResponse) {
	req := &kmsg.StreamsGroupHeartbeatRequest{
		Group: "g", MemberID: p.id, MemberEpoch: epoch, InstanceID: p.instance, ProcessID: &p.process, UserEndpoint: p.endpoint, RebalanceTimeoutMillis: 30_000,
		ActiveTasks: p.running.ids(activeRole), StandbyTasks: p.running.ids(standbyRole), WarmupTasks: p.running.ids(warmupRole),
	}
	if epoch == epochJoin {
		req.Topology = wordCount()
	}
	mustBe(p.w.t, "refusal", InvalidStreamsHeartbeat(req), nil)
	p.w.c.StreamsHeartbeat(req, Client{}, p.w.createTopics, func(r *kmsg.StreamsGroupHeartbeatResponse) { resp = r })
	p.w.commit(0)
	return resp
}

func (p *thread) heartbeat() *kmsg.StreamsGroupHeartbeatResponse {
	r := p.send(p.epoch)
	if p.epoch = r.MemberEpoch; r.ErrorCode != 0 || p.running == nil {
		p.running = taskSet{}
	}
	if r.ActiveTasks != nil {
		p.told = taskSet{}
		for t := range ownedTasks(&kmsg.StreamsGroupHeartbeatRequest{ActiveTasks: r.ActiveTasks, StandbyTasks: r.StandbyTasks}) {
			p.told[t], p.running[t] = 0, 0
		}
	}
	return r
}

func (p *thread) revoke() {
	maps.DeleteFunc(p.running, func(t task, _ int32) bool { return !p.told.has(t.Task, t.role) })
}

// restart ends the thread with a last heartbeat. Its next one joins with another member id.
func (p *thread) restart(epoch int32) {
	p.running = nil
	p.send(epoch)
	p.id, p.epoch = p.id+"'", 0
}

// commit commits an offset of topic a.
func (p *thread) commit(epoch, partition int32) (code int16) {
	p.w.c.OffsetCommit(&kmsg.OffsetCommitRequest{Version: 9, Group: "g", MemberID: p.id, Generation: epoch, RetentionTimeMillis: -1, Topics: []kmsg.OffsetCommitRequestTopic{
		{Topic: "a", Partitions: []kmsg.OffsetCommitRequestTopicPartition{{Partition: partition}}},
	}}, func(r *kmsg.OffsetCommitResponse) { code = r.Topics[0].Partitions[0].ErrorCode })
	p.w.commit(0)
	return code
}

func (w *world) settle(threads ...*thread) {
	for range 8 {
		w.run(2 * clock.Second)
		for _, p := range threads {
			p.heartbeat()
			p.revoke()
		}
	}
}

// owners checks that no two members run one active task, and that no process was given a task twice.
func (w *world) owners(threads []*thread) map[assign.Task]*thread {
	g, _ := w.c.groups["g"].(*streamsGroup)
	owners, directories := map[assign.Task]*thread{}, map[string]bool{}
	for _, p := range threads {
		if g == nil || g.members[p.id] == nil {
			continue // it is fenced
		}
		for _, t := range p.running.sorted(activeRole) {
			if other := owners[t]; other != nil {
				w.t.Fatalf("%s and %s run the task %v", other.id, p.id, t)
			}
			owners[t] = p
		}
		for t := range g.members[p.id].assigned {
			dir := fmt.Sprint(p.process, t.Task)
			mustBe(w.t, "second use of "+dir, directories[dir], false)
			directories[dir] = true
		}
	}
	return owners
}

// storedState prints all that the records of the streams group contain.
func storedState(c *Coordinator) string {
	g, ok := c.groups["g"].(*streamsGroup)
	if !ok {
		return "no group"
	}
	s := fmt.Sprint(g.state(), g.epoch, g.topicsHash, g.targetEpoch, g.targetTimeMs, g.target, g.statics, g.configs, g.topology, c.offsets.byGroup["g"].partitions())
	for _, id := range g.memberIDs() {
		s += fmt.Sprint(g.memberRecord(g.members[id]), g.currentRecord(g.members[id]))
	}
	return s
}

// loadCompacted loads the log after a compaction of its first n records.
func (w *world) loadCompacted(n int) *Coordinator {
	last, c := map[string]int{}, New(w, w)
	for i, l := range w.log[:n] {
		last[string(l.entry.Key)] = i
	}
	for i, l := range w.log {
		if i >= last[string(l.entry.Key)] {
			c.Apply(&l.entry)
		}
	}
	return c
}

func TestAnActiveTaskHasOneOwner(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		w := newWorld(t)
		w.streams.InitialDelay = clock.Ms(rapid.Int64Range(0, 1000).Draw(t, "delay"))
		threads := []*thread{{w: w, id: "a", process: "1"}, {w: w, id: "b", process: "1"}, {w: w, id: "c", process: "2"}, {w: w, id: "d", process: "3", instance: new("d")}}
		w.settle(threads[:rapid.IntRange(0, 3).Draw(t, "first threads")]...)
		for range 80 {
			w.streamsStep(t, threads)
			w.owners(threads)
		}
		mustBe(t, "group after a compaction", storedState(w.loadCompacted(len(w.log)-rapid.IntRange(0, len(w.log)).Draw(t, "dirty"))), storedState(w.c))

		for _, p := range threads { // as in Kafka, the tasks in a lost response are not sent again
			if g, ok := w.c.groups["g"].(*streamsGroup); ok && g.members[p.id] != nil && (p.epoch != g.members[p.id].epoch || !sameKeys(p.told, g.members[p.id].assigned)) {
				p.restart(epochLeave)
			}
		}
		w.settle(threads...)
		standbys := 0
		for _, p := range threads {
			standbys += len(p.running.sorted(standbyRole))
		}
		mustBe(t, "state, active tasks, standby tasks", []any{w.c.groups["g"].state(), len(w.owners(threads)), standbys}, []any{"Stable", 8, 4 * w.streams.Standbys})
	})
}

func (w *world) streamsStep(t *rapid.T, threads []*thread) {
	p := threads[rapid.IntRange(0, len(threads)-1).Draw(t, "thread")]
	switch rapid.SampledFrom(strings.Fields("beat beat revoke beat wait beat revoke commit lose leave failover standbys")).Draw(t, "step") {
	case "beat":
		p.heartbeat()
	case "lose":
		p.send(p.epoch)
	case "revoke":
		p.revoke()
	case "wait":
		w.run(clock.Second * clock.Duration(rapid.IntRange(1, 25).Draw(t, "seconds")))
	case "leave":
		if p.instance != nil {
			p.restart(epochLeaveStatic)
		} else {
			p.restart(epochLeave)
		}
	case "failover":
		w.failover(len(w.log))
	case "standbys":
		w.streams.Standbys = rapid.IntRange(0, 2).Draw(t, "standbys")
	case "commit":
		i := rapid.Int32Range(0, 3).Draw(t, "partition")
		if owner := w.owners(threads)[assign.Task{Subtopology: "0", Index: i}]; owner == p {
			mustBe(t, "error for the commit of the owner", p.commit(p.epoch, i), 0)
		} else if owner != nil && p.commit(p.epoch-1, i) == 0 {
			t.Fatalf("%s has committed partition %d in a former epoch, and %s owns it", p.id, i, owner.id)
		}
	}
}
