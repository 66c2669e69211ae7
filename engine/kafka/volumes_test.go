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
)

// jbod returns a cluster of three brokers with three volumes each, the last of them
// for the metadata log, and a topic t of six partitions with three replicas.
func jbod(t *testing.T) (*cluster, [16]byte) { return jbodWith(t, withRepairs) }

func jbodWith(t *testing.T, config func(*Config)) (*cluster, [16]byte) {
	t.Helper()
	c := newCluster(t, 3, 3, func(cfg *Config) {
		cfg.LogDirs, cfg.Settings["metadata.log.dir"] = []string{"/a", "/b"}, "/meta"
		cfg.Settings["log.dir.failure.timeout.ms"] = "5000"
		config(cfg)
	})
	c.up()
	return c, c.createTopic("t", 6, 3)
}

func (c *cluster) failVolume(node engine.NodeID, vol engine.VolumeID) {
	c.refuse(node, func(op *engine.DiskOp) error {
		if op.Volume == vol {
			return engine.ErrIO
		}
		return nil
	})
}

// fill sends a record to every partition of t until it is acknowledged.
func (c *cluster) fill(id [16]byte, value string) {
	c.t.Helper()
	for p := range int32(6) {
		c.Until(fmt.Sprintf("t-%d takes %s", p, value), 20*clock.Second, func() bool {
			leader := c.broker(2).image.Topic("t").Partition(p).Leader
			if leader < 1 || !c.Running(engine.NodeID(leader)) {
				return false
			}
			conn, req := c.conn(int(leader)), produceReq("t", id, p, -1, batch(value))
			req.Version = 9
			conn.send(req)
			c.Until("an answer", 40*clock.Second, func() bool { return len(conn.frames) > 0 || conn.closed != nil })
			return len(conn.frames) > 0 && conn.receive(req, 0).(*kmsg.ProduceResponse).Topics[0].Partitions[0].ErrorCode == 0
		})
	}
}

// awaitInSync waits until every replica of t is online and in sync.
func (c *cluster) awaitInSync(what string) {
	c.t.Helper()
	c.Until(what, 60*clock.Second, func() bool {
		for _, p := range c.broker(2).image.Topic("t").Partitions {
			if len(p.ISR) != 3 || p.Leader < 1 {
				return false
			}
		}
		return true
	})
}

// The leader takes a follower that was caught up for one that is about to join the ISR again.
func TestAFollowerInAFailedDirectoryDelaysAcks(t *testing.T) {
	c, id := jbodWith(t, func(cfg *Config) { cfg.Settings["replica.lag.time.max.ms"] = "10000" })
	c.fill(id, "one")
	c.failVolume(1, 1)
	began := c.Now()
	c.fill(id, "two")
	if took := c.Now().Sub(began); took < 10*clock.Second {
		t.Errorf("the records took only %v", took)
	}
}

// The first heartbeat that finds the broker caught up can be seconds later.
func TestLogDirectoriesAreSentRightAfterTheRegistration(t *testing.T) {
	c, _ := jbodWith(t, func(*Config) {})
	c.Kill(3)
	c.requestTopic("u", 1, 3)
	c.Start(3)
	b := c.broker(3)
	c.Until("a replica waits for its directory", 5*clock.Second, func() bool { return len(b.assignments.todo) > 0 })
	c.Until("the broker is registered", 30*clock.Second, func() bool { return b.lifecycle.registered })
	if b.caughtUp || b.assignments.sent == 0 {
		t.Errorf("caught up: %v; %d requests", b.caughtUp, b.assignments.sent)
	}
}

func TestAFailedDiskReturns(t *testing.T) {
	for _, back := range []string{"healthy", "still broken", "empty"} {
		t.Run(back, func(t *testing.T) {
			c, id := jbod(t)
			c.fill(id, "one")
			b := c.broker(1)
			var there []string
			for _, p := range b.parts.list {
				if p.vol == 1 {
					there = append(there, p.dir)
				}
			}
			if len(there) != 3 {
				t.Fatalf("on the second volume are %v", there)
			}
			c.failVolume(1, 1)
			c.fill(id, "two")
			c.Until("its replicas are out", 20*clock.Second, func() bool {
				for _, p := range b.parts.list {
					reg := c.broker(2).image.Topic("t").Partition(p.tp.Partition)
					if lost := slices.Contains(there, p.dir); lost == slices.Contains(reg.ISR, 1) || lost && reg.Leader == 1 {
						return false
					}
				}
				return true
			})
			if got := c.logDirs(1, nil); got[1] != "/b 56 -1/-1" || !strings.HasPrefix(got[0], "/a 0 ") {
				t.Errorf("log directories %q", got)
			}
			c.Kill(1)
			switch back {
			case "healthy":
				c.refuse(1, nil)
			case "empty":
				c.refuse(1, nil)
				c.WipeDisk(1, 1)
			}
			c.Start(1)
			c.up()
			b = c.broker(1)
			if back == "still broken" {
				for _, p := range b.parts.list {
					if lost := slices.Contains(there, p.dir); lost != (p.phase == failed) || lost != (p.vol == nowhere) {
						t.Errorf("%s on volume %d is %v", p.dir, p.vol, p.phase)
					}
				}
				if got := c.dirsOf(1, "t-0"); len(got) != 1 {
					t.Errorf("t-0 was made again: %v", got)
				}
				c.Run(10 * clock.Second)
				c.Kill(1)
				c.refuse(1, nil)
				c.Start(1)
				c.up()
				b = c.broker(1)
			}
			c.awaitInSync("all is in sync again")
			c.fill(id, "three")
			c.Run(clock.Second)
			for _, p := range b.parts.list {
				if p.phase != online || p.log.End() != 3 {
					t.Errorf("%s on volume %d is %v and ends at %d", p.dir, p.vol, p.phase, p.log.End())
				}
				if back != "empty" && (p.vol == 1) != slices.Contains(there, p.dir) {
					t.Errorf("%s is on volume %d now", p.dir, p.vol)
				}
			}
		})
	}
}

func TestABrokerEndsWithItsLastDiskOrWithItsMetadata(t *testing.T) {
	for _, x := range []struct {
		volumes []engine.VolumeID
		why     string
	}{{[]engine.VolumeID{2}, "/meta"}, {[]engine.VolumeID{0, 1}, "/b"}} {
		c, id := jbod(t)
		c.refuse(1, func(op *engine.DiskOp) error {
			if slices.Contains(x.volumes, op.Volume) {
				return engine.ErrIO
			}
			return nil
		})
		c.fill(id, "x")
		if err := c.AwaitExit(1, 20*clock.Second); err == nil || !strings.Contains(err.Error(), x.why) && len(x.volumes) == 1 {
			t.Errorf("volumes %v failed: %v", x.volumes, err)
		}
	}
}

// A controller that is not informed of a failed directory may elect leaders there.
func TestABrokerEndsWhenItCannotReportAFailedDirectory(t *testing.T) {
	c, id := jbod(t)
	c.cutPair(1, 2)
	c.cutPair(1, 3)
	c.failVolume(1, 1)
	began := c.Now()
	for p := range int32(6) {
		req := produceReq("t", id, p, 1, batch("x"))
		req.SetVersion(9)
		c.conn(1).send(req)
	}
	if err := c.AwaitExit(1, 20*clock.Second); err == nil || !strings.Contains(err.Error(), "failed log directory for 5s") || c.Now().Sub(began) > 6*clock.Second {
		t.Errorf("after %s: %v", c.Now().Sub(began), err)
	}
}

func TestVolumesOfDifferentNodesAreRejected(t *testing.T) {
	edit := func(f func(m *metaProperties)) func(c *cluster) {
		return func(c *cluster) {
			m, err := parseMetaProperties(c.file(1, 1, metaPropertiesFile))
			if err != nil {
				t.Fatal(err)
			}
			f(&m)
			c.Volume(1, 1).WriteFile(metaPropertiesFile, m.encode())
		}
	}
	for _, x := range []struct {
		name string
		edit func(c *cluster)
		want string
	}{
		{"another cluster", edit(func(m *metaProperties) { m.clusterID = "BBBBBBBBBBBBBBBBBBBBBQ" }), "log directory /b: meta.properties: the volume belongs to cluster BBBBBBBBBBBBBBBBBBBBBQ"},
		{"another node", edit(func(m *metaProperties) { m.nodeID = 7 }), "log directory /b: meta.properties: the volume belongs to node 7"},
		{"a copy", func(c *cluster) { c.Volume(1, 1).WriteFile(metaPropertiesFile, c.file(1, 0, metaPropertiesFile)) }, "log directories /a and /b both have the directory.id"},
		{"two metadata logs", func(c *cluster) { c.Volume(1, 1).MakeDir(metadataTopic + "-0") }, "log directory /b has a metadata log, but metadata.log.dir is /meta"},
	} {
		c, _ := jbod(t)
		c.Kill(1)
		x.edit(c)
		c.Start(1)
		if err := c.AwaitExit(1, clock.Second); err == nil || !strings.Contains(err.Error(), x.want) {
			t.Errorf("%s: %v", x.name, err)
		}
	}
	err := newCluster(t, 1, 1, func(cfg *Config) { cfg.LogDirs = []string{"/a", "/b"} }).AwaitExit(1, clock.Second)
	if err == nil || !strings.Contains(err.Error(), `1 volumes for the log directories ["/a" "/b"]`) {
		t.Errorf("one volume for two directories: %v", err)
	}
}

func TestDescribeLogDirsInEveryVersion(t *testing.T) {
	c, id := jbod(t)
	c.fill(id, "x")
	size := int64(len(batch("x")))
	conn := c.conn(1)
	for version := int16(1); version <= 5; version++ {
		c.FillDisk(1, 0, 1<<30)
		c.FillDisk(1, 1, 1<<30)
		req := kmsg.NewPtrDescribeLogDirsRequest()
		if version > 2 {
			req.Topics = []kmsg.DescribeLogDirsRequestTopic{{Topic: "t", Partitions: []int32{0, 1, 99}}, {Topic: "u", Partitions: []int32{0}}}
		}
		resp := conn.call(req, version).(*kmsg.DescribeLogDirsResponse)
		if len(resp.Dirs) != 2 || resp.ErrorCode != 0 {
			t.Fatalf("v%d: %+v", version, resp)
		}
		found := 0
		for i, d := range resp.Dirs {
			total, usable := int64(1<<40), int64(1<<30)
			if version < 4 {
				total, usable = -1, -1
			}
			if d.Dir != []string{"/a", "/b"}[i] || d.ErrorCode != 0 || d.TotalBytes != total || d.UsableBytes != usable || d.IsCordoned {
				t.Errorf("v%d: %+v", version, d)
			}
			for _, topic := range d.Topics {
				for _, p := range topic.Partitions {
					if found++; topic.Topic != "t" || p.Size != size || p.OffsetLag != 0 || p.IsFuture {
						t.Errorf("v%d: %s %+v", version, topic.Topic, p)
					}
				}
			}
		}
		if want := map[bool]int{true: 2, false: 6}[version > 2]; found != want {
			t.Errorf("v%d: %d partitions, want %d", version, found, want)
		}
	}
	none := kmsg.NewPtrDescribeLogDirsRequest()
	none.Topics = []kmsg.DescribeLogDirsRequestTopic{}
	for _, d := range conn.call(none, 5).(*kmsg.DescribeLogDirsResponse).Dirs {
		if len(d.Topics) != 0 {
			t.Errorf("of no topics: %+v", d)
		}
	}
	c.failVolume(1, 0)
	c.fill(id, "y")
	got := conn.call(kmsg.NewPtrDescribeLogDirsRequest(), 5).(*kmsg.DescribeLogDirsResponse).Dirs
	if got[0].ErrorCode != kerr.KafkaStorageError.Code || len(got[0].Topics) != 0 || got[1].ErrorCode != 0 {
		t.Errorf("with a failed directory: %+v", got)
	}
}
