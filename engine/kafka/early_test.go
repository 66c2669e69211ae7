package kafka

import (
	"strings"
	"testing"

	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/internal/replica"
	"trial/engine/kafka/plog/format"
)

// After a crash the registration waits until the old session has expired. Meanwhile the
// logs are recovered. The partitions are served when the broker is registered.
func TestLogsAreRecoveredWhileTheOldSessionExpires(t *testing.T) {
	c := newCluster(t, 1, 1, withRepairs)
	c.up()
	id := c.createTopic("t", 3, 1)
	c.conn(1).call(produceReq("t", id, 0, -1, batch("a")), 9)
	c.Kill(1)
	c.Start(1)
	all := func(want phase) func() bool {
		return func() bool {
			b := c.broker(1)
			for i := range int32(3) {
				if p := b.parts.get(id, i); p == nil || p.phase != want {
					return false
				}
			}
			return true
		}
	}
	c.Until("the logs are open", 5*clock.Second, all(recovered))
	if c.broker(1).lifecycle.registered {
		t.Error("the broker was registered before its logs were open")
	}
	c.up()
	c.Until("the partitions answer", clock.Second, all(online))
	if p := c.broker(1).parts.get(id, 0); p.log.End() != 1 || p.part.HW() != 1 {
		t.Errorf("the log ends at %d, the high watermark is %d", p.log.End(), p.part.HW())
	}
}

func TestARestartedBrokerTakesItsRolesBeforeItRegisters(t *testing.T) {
	c := newCluster(t, 3, 1, nil)
	c.up()
	id := c.createTopic("t", 1, 3)
	c.produceAll(id, "a")
	leader, follower := c.leader(), c.leader()%3+1
	c.Kill(engine.NodeID(follower))
	c.Start(engine.NodeID(follower))
	c.produceAll(id, "b") // the follower is still in the ISR
	if b := c.broker(follower); b.lifecycle.registered || b.parts.get(id, 0).log.End() != 2 {
		t.Errorf("registered: %v; the follower's log ends at %d", b.lifecycle.registered, b.parts.get(id, 0).log.End())
	}
	c.Kill(engine.NodeID(leader))
	c.Start(engine.NodeID(leader))
	c.Run(3 * clock.Second)
	if b := c.broker(leader); b.lifecycle.registered || b.listening || b.parts.get(id, 0).part.Role() != replica.RoleLeader {
		t.Errorf("registered: %v; listening: %v; role: %v", b.lifecycle.registered, b.listening, b.parts.get(id, 0).part.Role())
	}
}

// A clean shutdown while the broker waits for its registration closes the open logs.
func TestAStopBeforeTheRegistrationClosesTheLogs(t *testing.T) {
	c := single(t)
	id := c.createTopic("t", 1, 1)
	c.conn(1).call(produceReq("t", id, 0, -1, batch("a")), 9)
	c.Kill(1)
	c.Start(1)
	c.Until("the log is open", 5*clock.Second, func() bool {
		p := c.broker(1).parts.get(id, 0)
		return p != nil && p.phase == online
	})
	c.Stop(1)
	if err := c.AwaitExit(1, 5*clock.Second); err != nil || c.file(1, 0, cleanShutdownFile) != nil {
		t.Errorf("exit: %v; a marker vouches for logs of a crash: %t", err, c.file(1, 0, cleanShutdownFile) != nil)
	}
	c.Start(1)
	c.up()
	if p := c.broker(1).parts.get(id, 0); p.log.End() != 1 {
		t.Errorf("the log ends at %d", p.log.End())
	}
}

// A topic that is deleted after its log was opened, and before the broker is registered, is
// treated as one that was deleted while the broker was down.
func TestTheLogOfADeletedTopicIsRenamedAsStray(t *testing.T) {
	c := newCluster(t, 3, 1, nil)
	c.up()
	id := c.createTopic("t", 1, 3)
	c.produceAll(id, "a")
	c.Kill(3)
	c.Start(3)
	b := c.broker(3)
	c.Until("the log is open", 5*clock.Second, func() bool { p := b.parts.get(id, 0); return p != nil && p.phase == online })
	deleteTopic(c, "t")
	c.Until("the broker serves", 30*clock.Second, func() bool { return b.State() == Running })
	c.Run(clock.Second)
	if b.parts.get(id, 0) != nil {
		t.Error("the partition is still there")
	}
	strays := 0
	for _, dir := range c.files(3, 0) {
		if dir == "t-0" {
			t.Error("the directory has its name")
		}
		if strings.HasPrefix(dir, "t-0.") && strings.HasSuffix(dir, format.StrayDir) {
			strays++
		}
	}
	if strays != 1 {
		t.Errorf("%d directories were set aside", strays)
	}
}
