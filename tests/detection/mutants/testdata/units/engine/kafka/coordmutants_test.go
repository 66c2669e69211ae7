package kafka

import (
	"maps"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/internal/mutant"
)

// offsetOf returns a request that sets the offset of t-0 for group g, as tools
// send it.
func offsetOf(offset int64) *kmsg.OffsetCommitRequest {
	req := kmsg.NewPtrOffsetCommitRequest()
	topic := kmsg.NewOffsetCommitRequestTopic()
	topic.Topic, topic.Partitions = "t", []kmsg.OffsetCommitRequestTopicPartition{{Offset: offset, LeaderEpoch: -1}}
	req.Version, req.Group, req.Generation, req.Topics = 9, "g", -1, []kmsg.OffsetCommitRequestTopic{topic}
	return req
}

func (c *cluster) commits(offset int64) {
	c.t.Helper()
	code := func(r kmsg.Response) int16 { return r.(*kmsg.OffsetCommitResponse).Topics[0].Partitions[0].ErrorCode }
	if r := c.ask(0, "g", 9, offsetOf(offset), code); code(r) != 0 {
		c.t.Fatalf("commit: %+v", r)
	}
}

func askOffset() *kmsg.OffsetFetchRequest {
	req := kmsg.NewPtrOffsetFetchRequest()
	group := kmsg.NewOffsetFetchRequestGroup()
	group.Group, group.Topics = "g", []kmsg.OffsetFetchRequestGroupTopic{{Topic: "t", Partitions: []int32{0}}}
	req.Groups = []kmsg.OffsetFetchRequestGroup{group}
	return req
}

// committed returns the committed offset that the coordinator has.
func (c *cluster) committed() int64 {
	c.t.Helper()
	r := c.ask(0, "g", 9, askOffset(), func(r kmsg.Response) int16 { return r.(*kmsg.OffsetFetchResponse).Groups[0].ErrorCode })
	return r.(*kmsg.OffsetFetchResponse).Groups[0].Topics[0].Partitions[0].Offset
}

// coordinates returns the group's coordinator: its broker and its partition.
func (c *cluster) coordinates() (*Broker, *hosted) {
	c.t.Helper()
	b := c.broker(int32(c.coordinator(0, "g")))
	t := b.image.Topic(groupTopic)
	return b, b.parts.get(t.ID, coordinatorPartition(t, "g"))
}

// reelect makes the only broker the leader of the partition in the next leader
// epoch.
func reelect(b *Broker, p *hosted) {
	reg := *p.reg
	reg.LeaderEpoch++
	reg.PartitionEpoch++
	p.reg = &reg
	b.applyRegistration(p)
}

func (c *cluster) wantReached() {
	c.t.Helper()
	if c.Probe("mutant.reached") == 0 {
		c.t.Errorf("probes %v", c.Probes())
	}
}

func singleMutant(t *testing.T, id string) *cluster {
	mutant.Use(t, id)
	c := newCluster(t, 1, 1, func(cfg *Config) {
		small(cfg)
		maps.Copy(cfg.Settings, map[string]string{
			"internal.segment.bytes": "300", "log.cleaner.backoff.ms": "100", "log.cleaner.delete.retention.ms": "0", "log.cleaner.min.cleanable.ratio": "0.01",
		})
		cfg.Settings["offsets.topic.replication.factor"] = "1"
	})
	c.up()
	c.createTopic("t", 1, 1)
	c.commits(7)
	return c
}

// With OFF-01 a coordinator reports that there are no offsets while it loads
// them.
func TestOFF01ReturnsNoOffsetsWhileItLoads(t *testing.T) {
	for id, want := range map[string]int16{"": kerr.CoordinatorLoadInProgress.Code, "OFF-01": 0} {
		c := singleMutant(t, id)
		b, p := c.coordinates()
		var got kmsg.OffsetFetchResponseGroup
		reelect(b, p)
		b.fetchOffsets(&askOffset().Groups[0], askOffset(), func(g kmsg.OffsetFetchResponseGroup) { got = g })
		if got.ErrorCode != want || want == 0 && got.Topics[0].Partitions[0].Offset != -1 {
			t.Errorf("mutant %q: %+v, want code %d", id, got, want)
		}
		if offset := c.committed(); offset != 7 {
			t.Errorf("mutant %q: offset %d when it is loaded", id, offset)
		}
		if id != "" {
			c.wantReached()
		}
	}
}

// With GRP-12 a coordinator that becomes leader again loses the state that it
// has loaded.
func TestGRP12UnloadsTheNewState(t *testing.T) {
	for id, want := range map[string]int64{"": 7, "GRP-12": -1} {
		c := singleMutant(t, id)
		b, p := c.coordinates()
		reelect(b, p)
		if offset := c.committed(); offset != 7 {
			t.Errorf("mutant %q: offset %d at first", id, offset)
		}
		c.Run(2 * clock.Second)
		if offset := c.committed(); offset != want {
			t.Errorf("mutant %q: offset %d, want %d", id, offset, want)
		}
		if id != "" {
			c.wantReached()
		}
	}
}

// With OFF-14 a coordinator that gets a registration again misses offsets that
// are not committed yet.
func TestOFF14LosesUncommittedOffsets(t *testing.T) {
	for id, want := range map[string]int64{"": 8, "OFF-14": 7} {
		mutant.Use(t, id)
		c, _ := three(t, small)
		c.commits(7)
		b, p := c.coordinates()
		c.Until("it is committed", 10*clock.Second, func() bool { return p.part.HW() == p.log.End() })
		g, _ := b.groupOf("g")
		g.OffsetCommit(offsetOf(8), func(*kmsg.OffsetCommitResponse) {})
		b.updateCoordinator(p)
		c.Run(clock.Second)
		if offset := c.committed(); offset != want {
			t.Errorf("mutant %q: offset %d, want %d", id, offset, want)
		}
		if id != "" {
			c.wantReached()
		}
	}
}

// With OFF-06 a coordinator stops loading at a batch that compaction has
// emptied.
func TestOFF06StopsLoadingAtAnEmptyBatch(t *testing.T) {
	for id, want := range map[string]int16{"": 0, "OFF-06": kerr.CoordinatorLoadInProgress.Code} {
		c := singleMutant(t, id)
		forget := kmsg.NewPtrDeleteGroupsRequest()
		forget.Groups = []string{"g"}
		for range 6 {
			c.commits(7)
			c.ask(0, "g", 2, forget, func(r kmsg.Response) int16 { return r.(*kmsg.DeleteGroupsResponse).Groups[0].ErrorCode })
		}
		c.commits(7)
		b, p := c.coordinates()
		c.Run(5 * clock.Second)
		reelect(b, p)
		c.Run(clock.Second)
		if _, code := b.groupOf("g"); code != want {
			t.Errorf("mutant %q: code %d, want %d", id, code, want)
		}
		if id != "" {
			c.wantReached()
		}
	}
}
