package kafka

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/plog"
	"trial/engine/kafka/plog/format"
)

// corruptLeader returns a partition whose leader has a corrupt byte in its first
// segment.
func corruptLeader(t *testing.T, replicas, volumes int) (c *cluster, id [16]byte, leader int32, want []string) {
	return corruptLeaderWith(t, replicas, volumes, withRepairs)
}

func corruptLeaderWith(t *testing.T, replicas, volumes int, config func(*Config)) (c *cluster, id [16]byte, leader int32, want []string) {
	c = newCluster(t, replicas, volumes, func(cfg *Config) {
		cfg.Settings = map[string]string{"internal.segment.bytes": "400", "auto.leader.rebalance.enable": "false"}
		config(cfg)
	})
	c.up()
	id = c.createTopic("t", 1, int16(replicas))
	for i := range 20 {
		want = append(want, fmt.Sprint("v", i))
		c.produceAll(id, want[i])
	}
	leader = c.leader()
	c.Rot(engine.NodeID(leader), 0, "t-0/00000000000000000000.log", 65, 1)
	return c, id, leader, want
}

func TestACorruptLeaderIsRepairedFromAnotherReplica(t *testing.T) {
	c, id, old, want := corruptLeader(t, 3, 1)
	conn := c.conn(int(old))
	ask := func() kmsg.FetchResponseTopicPartition {
		return conn.call(fetchReq("t", id, 0, 0, 0, 0), 13).(*kmsg.FetchResponse).Topics[0].Partitions[0]
	}
	ask() // the checksum is wrong, so the client fetches again
	ask()
	c.Until("another one leads, and all are in sync", 60*clock.Second, func() bool {
		l := c.leader()
		return l > 0 && l != old && len(c.broker(l).parts.get(id, 0).reg.ISR) == 3 && slices.Equal(c.bytes(old), c.bytes(l))
	})
	if got := c.readAll(id); !slices.Equal(got, want) {
		t.Errorf("read %v", got)
	}
}

func TestFollowersCannotFetchPastACorruptLeader(t *testing.T) {
	c, id, leader, _ := corruptLeaderWith(t, 3, 1, func(*Config) {})
	follower := engine.NodeID(leader%3 + 1)
	c.Kill(follower)
	c.Volume(follower, 0).RemoveAll("t-0")
	c.Start(follower)
	c.Run(clock.Minute)
	if p := c.broker(int32(follower)).parts.get(id, 0); c.leader() != leader || p.log.End() != 0 || c.broker(leader).Metrics().DamagedReplicas != 1 {
		t.Errorf("n%d leads after n%d, and the follower's log ends at %d", c.leader(), leader, p.log.End())
	}
}

// bytes returns all segments of t-0 on a broker's disks.
func (c *cluster) bytes(broker int32) []byte {
	var all []byte
	for v := range engine.VolumeID(c.Volumes(engine.NodeID(broker))) {
		for _, name := range c.files(engine.NodeID(broker), v) {
			if strings.HasPrefix(name, "t-0/") && strings.HasSuffix(name, ".log") {
				all = append(all, c.file(engine.NodeID(broker), v, name)...)
			}
		}
	}
	return all
}

func TestACorruptOnlyReplicaContinuesToServe(t *testing.T) {
	c, id, leader, want := corruptLeader(t, 1, 1)
	conn := c.conn(int(leader))
	for range 2 {
		conn.call(fetchReq("t", id, 0, 0, 0, 0), 13)
	}
	c.Run(5 * clock.Second)
	if c.leader() != leader || c.broker(leader).Metrics().DamagedReplicas != 1 {
		t.Fatalf("leader %d, %d damaged", c.leader(), c.broker(leader).Metrics().DamagedReplicas)
	}
	c.produceAll(id, "more")
	base := c.broker(leader).parts.get(id, 0).log.SegmentBase(10)
	got := conn.call(fetchReq("t", id, 0, base, 0, 0), 13).(*kmsg.FetchResponse).Topics[0].Partitions[0]
	if got.ErrorCode != 0 || values(t, got.RecordBatches)[0] != want[base] {
		t.Errorf("code %d", got.ErrorCode)
	}
}

func TestRefetchedRecordsAreVerified(t *testing.T) {
	c, id, leader, _ := corruptLeader(t, 1, 1)
	c.Kill(1)
	c.Start(1)
	c.up()
	c.Until("led", 20*clock.Second, func() bool { return c.leader() == leader })
	got := c.conn(1).call(fetchReq("t", id, 0, 0, 0, 0), 13).(*kmsg.FetchResponse).Topics[0].Partitions[0]
	if log := c.broker(1).parts.get(id, 0).log; log.End() == 20 && got.ErrorCode != kerr.CorruptMessage.Code {
		t.Errorf("code %d from a log that goes on to %d", got.ErrorCode, log.End())
	}
}

// The repair removes everything from the reported offset on.
func TestTheCleanerReportsTheSegmentThatIsDamaged(t *testing.T) {
	s := newCompactedCluster(t, 1, "internal.segment.bytes", "1000")
	s.put(30)
	damaged := s.hosted(1).log.SegmentBase(20)
	config := s.config
	s.config = func(cfg *Config) { config(cfg); withRepairs(cfg) }
	s.restartAfter(func() { s.Rot(1, 0, "t-0/"+format.SegmentName(damaged, format.Log), 100, 1) })
	s.up()
	s.alter("cleanup.policy", "compact")
	p := s.hosted(1)
	s.Until("the cleaner finds the damage", clock.Minute, func() bool { return p.uncleanable })
	if damaged == 0 || p.corruption.offset != damaged {
		t.Errorf("damage is reported from offset %d on, but its segment begins at %d", p.corruption.offset, damaged)
	}
}

// The leader may be adding the follower to the ISR, which the follower does not know yet.
func TestACorruptFollowerTellsTheControllerBeforeItTruncates(t *testing.T) {
	c, id := three(t, nil)
	c.produceAll(id, "a")
	b := c.broker(c.leader()%3 + 1)
	p := b.parts.get(id, 0)
	outdated := *p.reg
	outdated.ISR = []int32{c.leader()}
	p.reg = &outdated
	b.onCorruption(p, 0, plog.ErrDamaged)
	c.Until("the follower truncates", 10*clock.Second, func() bool { return p.log.End() == 0 })
	if isr := b.image.Partition("t", 0).ISR; slices.Contains(isr, b.cfg.NodeID) {
		t.Errorf("broker %d has removed its log, but the ISR is %v", b.cfg.NodeID, isr)
	}
}

func TestTheOnlyReplicaIsIntactAfterItsCorruptSegmentIsDeleted(t *testing.T) {
	c, id, leader, _ := corruptLeader(t, 1, 1)
	b := c.broker(leader)
	p := b.parts.get(id, 0)
	b.onCorruption(p, 0, plog.ErrDamaged)
	for _, start := range []int64{1, 15} {
		p.log.RaiseStart(start)
		b.expireSegments()
		if want := start == 1; p.corruption.found != want {
			t.Errorf("the log starts at %d and counts as corrupt: %v, want %v", start, p.corruption.found, want)
		}
	}
}
