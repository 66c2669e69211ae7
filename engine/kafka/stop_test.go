package kafka

import (
	"slices"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/control/configs"
	"trial/engine/kafka/plog/format"
	"trial/engine/kafka/view"
)

// A stop before Kafka loads its logs leaves the marker. From then until the end of the start it counts as a crash.
func TestAStopDuringTheStartIsUnclean(t *testing.T) {
	c := newCluster(t, 3, 1, nil)
	c.up()
	c.createTopic("t", 1, 3)
	stop := func() int64 {
		t.Helper()
		c.Stop(3)
		if err := c.AwaitExit(3, 30*clock.Second); err != nil {
			t.Fatal(err)
		}
		return parseCleanShutdown(c.file(3, 0, cleanShutdownFile))
	}
	first := c.broker(3).lifecycle.epoch
	stop()
	c.Start(3)
	c.Until("it has read its volumes", clock.Second, func() bool { return c.broker(3).node != nil })
	if got := stop(); got != first {
		t.Errorf("before the metadata are loaded: the marker has epoch %d, want %d", got, first)
	}
	for _, phase := range []struct {
		name    string
		reached func(b *Broker) bool
	}{
		{"it waits for its old session", func(b *Broker) bool { return b.lifecycle.duplicate && len(b.parts.list) > 0 && b.opening == 0 }},
		{"it waits to be unfenced", func(b *Broker) bool { return b.lifecycle.readyToUnfence }},
	} {
		c.Start(3)
		c.Until(phase.name, 30*clock.Second, func() bool { return phase.reached(c.broker(3)) })
		if got := stop(); got != -1 {
			t.Errorf("%s: the marker has epoch %d", phase.name, got)
		}
	}
	c.Start(3)
	c.Until("it runs", 30*clock.Second, func() bool { return c.broker(3).State() == Running })
	if epoch := c.broker(3).lifecycle.epoch; stop() != epoch {
		t.Error("the stop of a running broker is not clean")
	}
}

// With the weakness repaired, a clean shutdown may interrupt a start at any time. The next registration must then
// report that nothing is lost: the marker contains the broker epoch that the controller
// has.
func TestAShutdownDuringTheStartIsClean(t *testing.T) {
	c := single(t, configs.WeaknessesRepaired, "true")
	id := c.createTopic("t", maxOpening/plainCost+8, 1) // more than are opened at the same time
	c.conn(1).call(produceReq("t", id, 0, -1, batch("a")), 9)
	known := c.broker(1).lifecycle.epoch
	stop := func() {
		t.Helper()
		c.Stop(1)
		_ = c.AwaitExit(1, 30*clock.Second)
		known = max(known, c.broker(1).lifecycle.epoch) // the broker may have been registered during the shutdown
		if got := parseCleanShutdown(c.file(1, 0, cleanShutdownFile)); got != known {
			t.Fatalf("the marker says epoch %d, the controller %d", got, known)
		}
	}
	stop()
	phases := map[string]int{}
	for n := 0; phases["running"] == 0; n += 1 + n/8 {
		c.Start(1)
		for range n {
			c.Step()
		}
		b := c.broker(1)
		switch {
		case b.node == nil:
			phases["volumes"]++
		case b.opening > b.openingNow/plainCost:
			phases["waiting"]++
		case b.opening > 0:
			phases["opening"]++
		case b.lifecycle.state == Running:
			phases["running"]++
		}
		stop()
	}
	if len(phases) < 4 {
		t.Errorf("stopped in these phases only: %v", phases)
	}
}

// A broker may stop after the controller has registered it and before the response arrives. The
// marker contains the new epoch.
func TestAShutdownWaitsForTheEpochOfTheRegistration(t *testing.T) {
	c := newCluster(t, 3, 1, func(cfg *Config) { cfg.Settings[configs.WeaknessesRepaired] = "true" })
	c.up()
	registered := func() int64 { return c.broker(1).Image().Broker(3).Epoch }
	c.Stop(3)
	_ = c.AwaitExit(3, 10*clock.Second)
	first := registered()
	c.Start(3)
	c.Until("the controller has registered the broker", 15*clock.Second, func() bool { return registered() != first })
	if c.broker(3).lifecycle.registered {
		t.Fatal("the response has arrived already")
	}
	c.Stop(3)
	_ = c.AwaitExit(3, 10*clock.Second)
	if got := parseCleanShutdown(c.file(3, 0, cleanShutdownFile)); got != registered() {
		t.Errorf("the marker has epoch %d, the controller %d", got, registered())
	}
}

func TestACleanShutdownWritesAMarkerAndKeepsTheRecords(t *testing.T) {
	c := single(t)
	id := c.createTopic("t", 1, 1)
	c.conn(1).call(produceReq("t", id, 0, -1, batch("a", "b")), 9)
	first := c.broker(1).lifecycle.epoch
	c.Stop(1)
	if err := c.AwaitExit(1, 20*clock.Second); err != nil {
		t.Fatalf("exit: %v", err)
	}
	if got := string(c.file(1, 0, cleanShutdownFile)); got != string(encodeCleanShutdown(first)) {
		t.Errorf("marker is %q", got)
	}
	c.Start(1)
	c.up()
	if got := c.broker(1).lifecycle.previous; got != first {
		t.Errorf("previous epoch is %d, want %d", got, first)
	}
	if c.file(1, 0, cleanShutdownFile) != nil {
		t.Error("the marker outlived the boot")
	}
	c.Until("leads again", 10*clock.Second, func() bool { return c.broker(1).parts.list[0].part.HW() == 2 })
	got := c.conn(1).call(fetchReq("t", id, 0, 0, 500, 1), 12).(*kmsg.FetchResponse).Topics[0].Partitions[0]
	if v := values(t, got.RecordBatches); !slices.Equal(v, []string{"a", "b"}) {
		t.Errorf("after the restart: %v, code %d", v, got.ErrorCode)
	}
}

// A disk error while the logs are being closed does not end the broker early. A log that could not be closed prevents
// the marker, a checkpoint that could not be written does not (LogManager.shutdown).
func TestADiskErrorDuringAShutdown(t *testing.T) {
	for what, c := range map[string]struct {
		fails  func(op *engine.DiskOp) bool
		marker bool
	}{ // unordered: each has a cluster
		"log":        {func(op *engine.DiskOp) bool { return op.Kind == engine.OpSyncDir && op.Path == "t-0" }, false},
		"checkpoint": {func(op *engine.DiskOp) bool { return op.NewPath == format.HighWatermarks }, true},
		"marker":     {func(op *engine.DiskOp) bool { return op.NewPath == cleanShutdownFile }, false},
	} {
		w := single(t)
		id := w.createTopic("t", 1, 1)
		w.conn(1).call(produceReq("t", id, 0, -1, batch("a")), 9)
		failed := false
		w.Stop(1)
		w.refuse(1, func(op *engine.DiskOp) error {
			if !failed && w.broker(1).closing && c.fails(op) {
				failed = true
				return engine.ErrIO
			}
			return nil
		})
		if err := w.AwaitExit(1, 20*clock.Second); err != nil || !failed {
			t.Errorf("%s: exit %v, operation failed: %v", what, err, failed)
		}
		if got := w.file(1, 0, cleanShutdownFile) != nil; got != c.marker {
			t.Errorf("%s: there is a marker: %v", what, got)
		}
	}
}

// A marker that cannot be read counts as one without an epoch, and the broker starts.
func TestAMarkerThatCannotBeRead(t *testing.T) {
	c := single(t)
	c.Stop(1)
	if err := c.AwaitExit(1, 20*clock.Second); err != nil {
		t.Fatal(err)
	}
	opened := false
	c.refuse(1, func(op *engine.DiskOp) error {
		if !opened && op.Kind == engine.OpOpen && op.Path == cleanShutdownFile {
			opened = true
			return engine.ErrIO
		}
		return nil
	})
	c.Start(1)
	c.up()
	if got := c.broker(1).lifecycle.previous; got != -1 || !opened || c.file(1, 0, cleanShutdownFile) != nil {
		t.Errorf("previous epoch %d, the marker was opened: %v, and is still there: %v", got, opened, c.file(1, 0, cleanShutdownFile) != nil)
	}
}

// Nothing would sync the records of such a log before the clean-shutdown marker is written.
func TestABrokerThatClosesItsLogsOpensNoOther(t *testing.T) {
	c := single(t, "controlled.shutdown.enable", "false")
	id := c.createTopic("t", 1, 1)
	b := c.broker(1)
	reg := b.parts.get(id, 0).reg
	b.host(view.TP{Topic: "t", ID: id, Partition: 1}, reg) // begins to create its directory
	b.Stop()
	b.host(view.TP{Topic: "t", ID: id, Partition: 2}, reg)
	if err := c.AwaitExit(1, 20*clock.Second); err != nil {
		t.Fatal(err)
	}
	if c.file(1, 0, cleanShutdownFile) == nil {
		t.Error("a new partition has made the shutdown unclean")
	}
	if b.parts.get(id, 1).log != nil {
		t.Error("the broker has opened t-1")
	}
	if dirs := c.dirsOf(1, "t-2"); len(dirs) > 0 {
		t.Errorf("the broker has created %v", dirs)
	}
}

// A broker that closes its logs ignores most metadata, but still responds to clients.
func TestAStoppingBrokerAppliesNewACLs(t *testing.T) {
	c, admin, alice := withTopics(t, []string{"t"})
	allow(t, admin, "alice", kmsg.ACLOperationRead, kmsg.ACLResourceTypeTopic, "t")
	c.Run(clock.Second)
	c.broker(1).lifecycle.end() // the first step of a shutdown
	var old, fresh fetchSession
	if code := old.fetch(alice, -1).Topics[0].Partitions[0].ErrorCode; code != 0 {
		t.Fatalf("code %d with permission", code)
	}
	old.fetch(alice, -1) // the session keeps the decision of this fetch
	allow(t, admin, "alice", kmsg.ACLOperationRead, kmsg.ACLResourceTypeTopic, "t", true)
	c.Run(100 * clock.Millisecond)
	for _, s := range []*fetchSession{&old, &fresh} {
		got := s.fetch(alice, -1).Topics
		if len(got) == 0 || got[0].Partitions[0].ErrorCode != kerr.TopicAuthorizationFailed.Code {
			t.Errorf("fetch %d of a session, without permission: %+v", s.epoch, got)
		}
	}
}
