package kafka

import (
	"fmt"
	"slices"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/control/image"
	"trial/engine/kafka/plog/format"
)

// three returns a running cluster of three brokers with a topic t of one partition.
func three(t *testing.T, config func(cfg *Config)) (*cluster, [16]byte) {
	t.Helper()
	c := newCluster(t, 3, 1, config)
	c.up()
	id := c.createTopic("t", 1, 3, "min.insync.replicas", "2")
	return c, id
}

// leader returns the leader of t-0 according to the image of a running broker.
func (c *cluster) leader() int32 {
	for i, b := range c.brokers {
		if c.Running(engine.NodeID(i + 1)) {
			if p := b.image.Partition("t", 0); p != nil {
				return p.Leader
			}
		}
	}
	return -1
}

// produceAll sends a record to the current leader until it is acknowledged with
// acks=all.
func (c *cluster) produceAll(id [16]byte, value string) int64 {
	c.t.Helper()
	for range 100 {
		leader := c.leader()
		if leader < 1 || !c.Running(engine.NodeID(leader)) || !c.broker(leader).listening {
			c.Run(100 * clock.Millisecond)
			continue
		}
		resp := c.conn(int(leader)).call(produceReq("t", id, 0, -1, batch(value)), 13).(*kmsg.ProduceResponse)
		p := resp.Topics[0].Partitions[0]
		if p.ErrorCode == 0 {
			return p.BaseOffset
		}
		if err := kerr.ErrorForCode(p.ErrorCode); !kerr.IsRetriable(err) && p.ErrorCode != kerr.UnknownTopicID.Code {
			c.t.Fatalf("produce: %v", err)
		}
		c.Run(100 * clock.Millisecond)
	}
	c.t.Fatal("nobody took the record")
	return -1
}

func (c *cluster) fetchAll(id [16]byte) []string {
	c.t.Helper()
	resp := c.conn(int(c.leader())).call(fetchReq("t", id, 0, 0, 1000, 1), 17).(*kmsg.FetchResponse)
	p := resp.Topics[0].Partitions[0]
	if p.ErrorCode != 0 {
		c.t.Fatalf("fetch: code %d", p.ErrorCode)
	}
	return values(c.t, p.RecordBatches)
}

func TestAcknowledgedRecordsSurviveTheLeader(t *testing.T) {
	c, id := three(t, nil)
	var want []string
	for i := range 5 {
		want = append(want, fmt.Sprint("before-", i))
		c.produceAll(id, want[i])
	}
	old := c.leader()
	c.Kill(engine.NodeID(old))
	c.Until("another leader", 30*clock.Second, func() bool { l := c.leader(); return l > 0 && l != old })
	for i := range 5 {
		v := fmt.Sprint("after-", i)
		want = append(want, v)
		c.produceAll(id, v)
	}
	if got := c.fetchAll(id); !slices.Equal(got, want) {
		t.Errorf("read %v, want %v", got, want)
	}
	c.Start(engine.NodeID(old))
	c.Until("the old leader is in the ISR again", 60*clock.Second, func() bool {
		p := c.broker(c.leader()).image.Partition("t", 0)
		return len(p.ISR) == 3
	})
	c.Until("and has all records", 10*clock.Second, func() bool {
		h := c.broker(old).parts.get(id, 0)
		return h != nil && h.phase == online && h.log.End() == int64(len(want)) && h.part.HW() == int64(len(want))
	})
}

func TestAFetcherOutlivesADeltaThatReplacesItsOnlyPartition(t *testing.T) {
	c := newCluster(t, 3, 1, nil)
	c.up()
	id := c.createTopic("t", 3, 3) // each broker leads one partition
	b := c.broker(1)
	followed := slices.DeleteFunc([]int32{0, 1, 2}, func(i int32) bool { return b.image.Partition("t", i).Leader == 1 })
	elect := func(leaders ...int32) {
		e, end := b.image.Edit(), b.image.Offset()
		for i, leader := range leaders {
			change := image.NewPartitionChange(id, followed[i])
			change.Leader = leader
			if err := e.Apply(change, end+int64(i)); err != nil {
				t.Fatal(err)
			}
		}
		next, delta := e.Done(end+int64(len(leaders)), 1)
		c.Call(1, func(engine.Host) { b.onImage(b.image, next, delta) })
		c.Run(clock.Millisecond)
	}
	first := b.image.Partition("t", followed[0]).Leader
	other, fetcher := 5-first, b.fetcherOf(first)
	if elect(other, first); b.fetcherOf(first) != fetcher {
		t.Error("the fetcher was replaced, so its request in flight is gone")
	}
	if elect(other, other); b.fetcherOf(first) != nil {
		t.Error("an idle fetcher stays open")
	}
}

func TestAProduceOnAFollowerNamesTheLeader(t *testing.T) {
	c, id := three(t, nil)
	leader := c.leader()
	other := int(leader)%3 + 1
	p := c.conn(other).call(produceReq("t", id, 0, -1, batch("x")), 13).(*kmsg.ProduceResponse)
	got := p.Topics[0].Partitions[0]
	if got.ErrorCode != kerr.NotLeaderForPartition.Code || got.CurrentLeader.LeaderID != leader || len(p.Brokers) != 1 || p.Brokers[0].NodeID != leader {
		t.Errorf("produce: %+v, brokers %+v", got, p.Brokers)
	}
	req := fetchReq("t", id, 0, 0, 0, 1) // the fetch is from a follower, because a consumer may read here
	req.ReplicaState.ID = int32(other)%3 + 1
	f := c.conn(other).call(req, 16).(*kmsg.FetchResponse)
	if fp := f.Topics[0].Partitions[0]; fp.ErrorCode != kerr.NotLeaderForPartition.Code || fp.CurrentLeader.LeaderID != leader || len(f.Brokers) != 0 { // a follower has addresses from the metadata log
		t.Errorf("fetch: %+v, brokers %+v", fp, f.Brokers)
	}
}

func TestControlledShutdownMovesLeadershipWithoutWaitingForTheSession(t *testing.T) {
	c, id := three(t, nil)
	c.produceAll(id, "a")
	old := c.leader()
	start := c.Now()
	c.Stop(engine.NodeID(old))
	if err := c.AwaitExit(engine.NodeID(old), 20*clock.Second); err != nil || c.Now().Sub(start) > 8*clock.Second {
		t.Errorf("stop took %s and ended with %v", c.Now().Sub(start), err)
	}
	c.Until("another leader", 5*clock.Second, func() bool { n := c.leader(); return n > 0 && n != old })
	c.produceAll(id, "b")
	c.Start(engine.NodeID(old))
	c.Until("back in the ISR", 60*clock.Second, func() bool { return len(c.broker(c.leader()).image.Partition("t", 0).ISR) == 3 })
	if got := c.fetchAll(id); !slices.Equal(got, []string{"a", "b"}) {
		t.Errorf("read %v", got)
	}
	if c.broker(old).lifecycle.previous < 0 {
		t.Error("the clean shutdown was not noticed")
	}
}

func TestAnIsolatedFollowerLeavesTheISRAndRejoins(t *testing.T) {
	c, id := three(t, func(cfg *Config) { cfg.Settings["replica.lag.time.max.ms"] = "2000" })
	leader := c.leader()
	var lost int32
	for n := int32(1); n <= 3; n++ {
		if id, _ := c.broker(leader).node.Leader(); n != leader && n != id {
			lost = n
		}
	}
	c.isolate(engine.NodeID(lost))
	if off := c.produceAll(id, "x"); off != 0 {
		t.Errorf("offset %d", off)
	}
	c.Until("shrunk", 30*clock.Second, func() bool { return len(c.broker(leader).image.Partition("t", 0).ISR) == 2 })
	c.HealAll()
	c.Until("expanded", 60*clock.Second, func() bool { return len(c.broker(leader).image.Partition("t", 0).ISR) == 3 })
	if got := c.broker(lost).parts.get(id, 0).log.End(); got != 1 {
		t.Errorf("the follower ends at %d", got)
	}
}

// The metadata can make a restarted broker a leader long before a heartbeat response says that it is unfenced.
func TestBackgroundWorkStartsBeforeTheBrokerLearnsThatItIsUnfenced(t *testing.T) {
	c, _ := three(t, func(cfg *Config) { cfg.Settings["replica.lag.time.max.ms"] = "1000" })
	controller, _ := c.broker(1).node.Leader()
	n := controller%3 + 1
	c.Kill(engine.NodeID(n))
	c.Start(engine.NodeID(n))
	c.Run(0)
	b := c.broker(n)
	c.Until("its logs are open", clock.Minute, func() bool { return b.lifecycle.readyToUnfence })
	c.isolate(engine.NodeID(n))
	c.Run(clock.Second)
	if b.State() != Recovery {
		t.Fatalf("the broker is %v", b.State())
	}
	if !b.isrTimer.Armed() {
		t.Error("it doesn't check for lagging followers")
	}
	for _, task := range b.periodicTasks {
		if !task.timer.Armed() {
			t.Errorf("the task of %s doesn't run", task.setting)
		}
	}
}

func TestTheViewShowsLeadersAndFollowers(t *testing.T) {
	c, id := three(t, nil)
	c.produceAll(id, "x")
	c.Run(2 * clock.Second)
	leaders := 0
	for _, b := range c.brokers {
		v := b.View()
		if v.State != "RUNNING" || v.Fenced || v.ControllerID < 1 || len(b.Replicas()) != 1 {
			t.Fatalf("view %+v", v)
		}
		p := b.Replicas()[0]
		if p.HW != 1 || p.LEO != 1 || p.Leader != c.leader() || p.Phase != "online" {
			t.Errorf("replica %+v", p)
		}
		m := b.Metrics()
		if p.Leading {
			leaders++
			if len(p.ISR) != 3 || m.LeaderCount != 1 || m.BytesIn == 0 || m.MessagesIn != 1 {
				t.Errorf("leader %+v, metrics %+v", p, m)
			}
		}
		if m.PartitionCount != 1 || m.UnderReplicatedPartitions != 0 {
			t.Errorf("metrics %+v", m)
		}
	}
	if leaders != 1 {
		t.Errorf("%d leaders", leaders)
	}
}

func TestAFailedVolumeOfTwoTakesOnlyItsPartitionsOffline(t *testing.T) {
	c := newCluster(t, 3, 2, nil)
	c.up()
	id := c.createTopic("t", 8, 3)
	var victim *hosted
	for _, p := range c.broker(1).parts.list {
		if p.vol == 1 && c.broker(1).image.Topic("t").Partition(p.tp.Partition).Leader == 1 {
			victim = p
		}
	}
	if victim == nil {
		t.Fatal("no partition on the second volume is led by broker 1")
	}
	c.refuse(1, func(op *engine.DiskOp) error {
		if op.Volume == 1 && op.Kind == engine.OpAppend {
			return engine.ErrIO
		}
		return nil
	})
	part := victim.tp.Partition
	got := c.conn(1).call(produceReq("t", id, part, 1, batch("x")), 9).(*kmsg.ProduceResponse).Topics[0].Partitions[0]
	if got.ErrorCode != kerr.KafkaStorageError.Code {
		t.Errorf("produce on a failed volume: code %d", got.ErrorCode)
	}
	c.Until("the controller moves the leader", 20*clock.Second, func() bool {
		p := c.broker(2).image.Topic("t").Partition(part)
		return p.Leader > 1
	})
	if !c.Running(1) {
		t.Fatal("the broker ended although a volume is left")
	}
	for _, p := range c.broker(1).parts.list {
		if want := map[bool]phase{true: failed, false: online}[p.vol == 1]; p.phase != want {
			t.Errorf("%s on volume %d is %v", p.dir, p.vol, p.phase)
		}
	}
}

func TestABrokerThatIsNoVoterServes(t *testing.T) {
	c := newCluster(t, 4, 1, func(cfg *Config) { cfg.Voters = cfg.Voters[:3] })
	c.up()
	id := c.createTopic("t", 1, 4)
	c.produceAll(id, "x")
	c.Until("everywhere", 5*clock.Second, func() bool { return c.broker(4).parts.get(id, 0).log.End() == 1 })
	if got := c.broker(4).View().QuorumRole; got != "follower" && got != "observer" {
		t.Errorf("role in the quorum is %s", got)
	}
}

func TestStoppingAllAtOnceEndsInBoundedTime(t *testing.T) {
	c, id := three(t, nil)
	c.produceAll(id, "x")
	for i := range 3 {
		c.Stop(engine.NodeID(i + 1))
	}
	c.Until("all exit", 3*clock.Second, func() bool { return !c.Running(1) && !c.Running(2) && !c.Running(3) })
	for i := range 3 {
		if _, err := c.Ended(engine.NodeID(i + 1)); err != nil {
			t.Errorf("broker %d: %v", i+1, err)
		}
		c.Start(engine.NodeID(i + 1))
	}
	c.up()
	c.Until("led again", 30*clock.Second, func() bool { return c.leader() > 0 })
	c.produceAll(id, "y")
	if got := c.fetchAll(id); !slices.Equal(got, []string{"x", "y"}) {
		t.Errorf("read %v", got)
	}
}

func TestShutdownDoesNotWaitForALostQuorum(t *testing.T) {
	c, id := three(t, nil)
	c.produceAll(id, "x")
	for i := range 3 {
		c.Stop(engine.NodeID(i + 1))
		if err := c.AwaitExit(engine.NodeID(i+1), 6*clock.Second); err != nil {
			t.Errorf("broker %d: %v", i+1, err)
		}
	}
}

func TestManyPartitionsAreServedAfterARestart(t *testing.T) {
	c := newCluster(t, 1, 2, nil)
	c.up()
	id := c.createTopic("many", 100, 1)
	conn := c.conn(1)
	for p := range int32(100) {
		if got := conn.call(produceReq("many", id, p, 1, batch("x")), 13).(*kmsg.ProduceResponse).Topics[0].Partitions[0]; got.ErrorCode != 0 {
			t.Fatalf("partition %d: code %d", p, got.ErrorCode)
		}
	}
	c.Run(6 * clock.Second) // past a checkpoint of the high watermarks
	c.Kill(1)
	c.Start(1)
	c.up()
	c.Until("all led", 10*clock.Second, func() bool { return c.broker(1).Metrics().LeaderCount == 100 })
	for _, p := range c.broker(1).parts.list {
		if p.log.End() != 1 || p.part.HW() != 1 || p.created {
			t.Errorf("%s ends at %d, high watermark %d", p.dir, p.log.End(), p.part.HW())
		}
	}
	byVolume := map[engine.VolumeID]int{}
	for _, p := range c.broker(1).parts.list {
		byVolume[p.vol]++
	}
	if byVolume[0] != 50 || byVolume[1] != 50 {
		t.Errorf("partitions by volume: %v", byVolume)
	}
}

// A log that has lost records below its checkpointed high watermark accepts no new ones
// before the checkpoint is lowered. Otherwise a second crash could restore the old high
// watermark.
func TestCheckpointIsCappedBeforeALogIsUsed(t *testing.T) {
	c := newCluster(t, 1, 1, nil)
	c.up()
	id := c.createTopic("t", 1, 1)
	produce := func(n int) {
		conn := c.conn(1)
		for range n {
			if got := conn.call(produceReq("t", id, 0, 1, batch("x")), 13).(*kmsg.ProduceResponse).Topics[0].Partitions[0]; got.ErrorCode != 0 {
				t.Fatalf("code %d", got.ErrorCode)
			}
		}
	}
	produce(10)
	c.Run(6 * clock.Second) // past a checkpoint of the high watermarks
	written := func() int64 { return checkpointIn(c.file(1, 0, format.HighWatermarks))["t-0"] }
	if written() != 10 {
		t.Fatalf("checkpoint %d, want 10", written())
	}
	c.Kill(1)
	log := c.file(1, 0, "t-0/00000000000000000000.log")
	c.Volume(1, 0).WriteFile("t-0/00000000000000000000.log", log[:len(log)*3/10])
	c.Start(1)
	c.Until("the log is open", 20*clock.Second, func() bool { return len(c.broker(1).parts.list) == 1 && c.broker(1).parts.list[0].phase == online })
	if written() != 3 {
		t.Fatalf("the log ends at 3, but its checkpoint says %d when it takes records again", written())
	}
	c.up()
	c.Until("led", 10*clock.Second, func() bool { return c.broker(1).Metrics().LeaderCount == 1 })
	produce(4)
	c.Kill(1)
	c.Start(1)
	c.up()
	if hw := c.broker(1).parts.list[0].part.HW(); hw > 7 {
		t.Errorf("high watermark %d", hw)
	}
}

// After a crash during a full truncation, the broker opens the old log again. That log may have uncommitted records,
// so the high watermark checkpoint must not increase until the truncation has finished.
func TestCheckpointDoesNotGrowDuringAFullTruncation(t *testing.T) {
	c := newCluster(t, 1, 1, nil)
	c.up()
	id := c.createTopic("t", 1, 1)
	c.conn(1).call(produceReq("t", id, 0, -1, batch("x")), 13)
	b := c.broker(1)
	v := &b.volumes[0]
	if got := b.checkpointNow(v, &v.checkpoints.hw)["t-0"]; got != 1 || v.checkpoints.hw.get("t-0") > 0 {
		t.Fatalf("the next checkpoint is %d after %d, want 1 after none", got, v.checkpoints.hw.get("t-0"))
	}
	b.parts.list[0].log.TruncateFully(20, nil)
	if got := b.checkpointNow(v, &v.checkpoints.hw)["t-0"]; got != 0 {
		t.Errorf("the next checkpoint is %d while the old log exists", got)
	}
}

// checkpointIn returns the offsets in a checkpoint, none if it is corrupt.
func checkpointIn(data []byte) map[string]int64 {
	offsets, _ := parseCheckpoint(data)
	return offsets
}

// A broker that closes its logs hosts no new partitions: their logs would be neither
// synced nor closed when the clean-shutdown marker is written.
func TestABrokerThatClosesItsLogsHostsNoNewPartition(t *testing.T) {
	c, _ := three(t, nil)
	away := engine.NodeID(2)
	if c.broker(2).View().QuorumRole == "leader" {
		away = 3
	}
	c.cutPair(away, 1)
	c.cutPair(2, 3)
	c.requestTopic("u", 1, 3)
	b := c.broker(int32(away))
	c.Stop(away)
	c.Until("it closes its logs", 30*clock.Second, func() bool { return b.lifecycle.state == ShuttingDown })
	im := c.broker(1).image
	b.onImage(b.image, im, image.Between(b.image, im)) // the metadata that it lacks arrive now
	_ = c.AwaitExit(away, 10*clock.Second)
	if got := c.dirsOf(away, "u-0"); len(got) > 0 || b.image.Topic("u") != nil {
		t.Errorf("it made %v", got)
	}
}
