package kafka

import (
	"encoding/binary"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/control/configs"
	"trial/engine/kafka/plog/format"
)

// alterDir sends broker 1 a request to move partition 0 of a topic to a log
// directory.
func (c *cluster) alterDir(topic, dir string) int16 {
	c.t.Helper()
	req := kmsg.NewPtrAlterReplicaLogDirsRequest()
	d := kmsg.NewAlterReplicaLogDirsRequestDir()
	d.Dir = dir
	d.Topics = []kmsg.AlterReplicaLogDirsRequestDirTopic{{Topic: topic, Partitions: []int32{0}}}
	req.Dirs = append(req.Dirs, d)
	resp := c.conn(1).call(req, 2).(*kmsg.AlterReplicaLogDirsResponse)
	if len(resp.Topics) != 1 || resp.Topics[0].Topic != topic || len(resp.Topics[0].Partitions) != 1 {
		c.t.Fatalf("answer %+v", resp)
	}
	return resp.Topics[0].Partitions[0].ErrorCode
}

// logDirs returns a readable description of the log directories of a broker: path,
// error, and partitions with their size and lag.
func (c *cluster) logDirs(broker int, topics []kmsg.DescribeLogDirsRequestTopic) []string {
	c.t.Helper()
	req := kmsg.NewPtrDescribeLogDirsRequest()
	req.Topics = topics
	resp := c.conn(broker).call(req, 5).(*kmsg.DescribeLogDirsResponse)
	var out []string
	for _, d := range resp.Dirs {
		line := fmt.Sprintf("%s %d %d/%d", d.Dir, d.ErrorCode, d.UsableBytes, d.TotalBytes)
		for _, t := range d.Topics {
			for _, p := range t.Partitions {
				line += fmt.Sprintf(" %s-%d:%d lag %d", t.Topic, p.Partition, p.Size, p.OffsetLag)
				if p.IsFuture {
					line += " future"
				}
			}
		}
		out = append(out, line)
	}
	return out
}

// dirsOf lists the directories of a partition on the disks of a node.
func (c *cluster) dirsOf(node engine.NodeID, partition string) []string {
	var out []string
	for v := range engine.VolumeID(c.Volumes(node)) {
		for _, f := range c.Volume(node, v).Snapshot() {
			if f.Dir && (f.Path == partition || strings.HasPrefix(f.Path, partition+".")) {
				out = append(out, fmt.Sprintf("%d/%s", v, f.Path))
			}
		}
	}
	return out
}

// moving returns a broker with two volumes, and a topic of one partition on the
// first.
func moving(t *testing.T, settings ...string) (*cluster, [16]byte) {
	t.Helper()
	c := newCluster(t, 1, 2, func(cfg *Config) {
		for i := 0; i < len(settings); i += 2 {
			cfg.Settings[settings[i]] = settings[i+1]
		}
	})
	c.up()
	id := c.createTopic("t", 1, 1)
	if vol := c.broker(1).parts.list[0].vol; vol != 0 {
		t.Fatalf("the replica is on volume %d", vol)
	}
	return c, id
}

// writer produces records one after the other and stores those that were
// acknowledged.
type writer struct {
	c     *cluster
	id    [16]byte
	conn  *rawConn
	sent  *kmsg.ProduceRequest
	n     int
	acked []written

	deletes bool // meanwhile the oldest records are deleted
	deleter *rawConn
	request *kmsg.DeleteRecordsRequest
	asked   int64 // records below it may be deleted
	low     int64 // records below it must be deleted
}

// written is an acknowledged record.
type written struct {
	value  string
	offset int64
}

// pump receives the response if it has arrived, and then produces the next record.
func (w *writer) pump() {
	if w.conn == nil || w.conn.closed != nil {
		w.conn, w.sent = w.c.conn(1), nil
	}
	if w.sent != nil {
		if len(w.conn.frames) == 0 {
			return
		}
		if p := w.conn.receive(w.sent, 0).(*kmsg.ProduceResponse).Topics[0].Partitions[0]; p.ErrorCode == 0 {
			w.acked = append(w.acked, written{fmt.Sprint(w.n), p.BaseOffset})
		}
	}
	if w.deletes {
		w.delete()
	}
	w.n++
	w.sent = produceReq("t", w.id, 0, -1, batch(fmt.Sprint(w.n)))
	w.sent.SetVersion(9)
	w.conn.send(w.sent)
}

// delete receives the response if it has arrived, and then deletes the oldest
// record.
func (w *writer) delete() {
	if w.deleter == nil || w.deleter.closed != nil {
		w.deleter, w.request = w.c.conn(1), nil
	}
	if w.request != nil {
		if len(w.deleter.frames) == 0 {
			return
		}
		if p := w.deleter.receive(w.request, 0).(*kmsg.DeleteRecordsResponse).Topics[0].Partitions[0]; p.ErrorCode == 0 {
			w.low = max(w.low, p.LowWatermark)
		}
	}
	if n := len(w.acked); n > 0 && w.asked < w.acked[n-1].offset {
		w.asked++
	}
	w.request = deleteReq("t", w.asked)
	w.request.SetVersion(2)
	w.deleter.send(w.request)
}

// during produces until ok returns true.
func (w *writer) during(what string, limit clock.Duration, ok func() bool) {
	w.c.t.Helper()
	end := w.c.Now().Add(limit)
	for !ok() {
		if w.c.Now() > end {
			w.c.t.Fatalf("%s: not within %s", what, limit)
		}
		w.pump()
		w.c.Run(100 * clock.Microsecond)
	}
}

// check expects every acknowledged record, in order, unless it was deleted.
func (w *writer) check() {
	w.c.t.Helper()
	var got []string
	w.c.Until("led", 10*clock.Second, func() bool { return w.c.broker(1).Metrics().LeaderCount == 1 })
	if w.request != nil { // otherwise the log would change meanwhile
		w.c.Until("nothing is being deleted", 10*clock.Second, func() bool { return w.deleter.closed != nil || len(w.deleter.frames) > 0 })
	}
	log := w.c.broker(1).parts.list[0].log
	if log.Start() < w.low || log.Start() > w.asked {
		w.c.t.Fatalf("the log begins at %d; the records up to %d were deleted, it was asked for up to %d", log.Start(), w.low, w.asked)
	}
	for off, end := log.Start(), log.End(); off < end; {
		p := w.c.conn(1).call(fetchReq("t", w.id, 0, off, 0, 1), 12).(*kmsg.FetchResponse).Topics[0].Partitions[0]
		vs := values(w.c.t, p.RecordBatches)
		if p.ErrorCode != 0 || len(vs) == 0 {
			w.c.t.Fatalf("fetch at %d of %d: code %d, high watermark %d", off, end, p.ErrorCode, p.HighWatermark)
		}
		got, off = append(got, vs...), off+int64(len(vs))
	}
	at := 0
	for _, a := range w.acked {
		if a.offset < w.asked {
			continue
		}
		i := slices.Index(got[at:], a.value)
		if i < 0 {
			w.c.t.Fatalf("record %s was acknowledged and is not there", a.value)
		}
		at += i + 1
	}
}

func TestAReplicaMovesWhileItServes(t *testing.T) {
	c, id := moving(t, "internal.segment.bytes", "4096")
	producer := c.conn(1)
	sent := produceReq("t", id, 0, -1, producerBatch(7, 0, 0, "first"))
	if got := producer.call(sent, 9).(*kmsg.ProduceResponse).Topics[0].Partitions[0]; got.ErrorCode != 0 {
		t.Fatalf("code %d", got.ErrorCode)
	}
	w := &writer{c: c, id: id}
	w.during("some records", clock.Second, func() bool { return len(w.acked) == 500 })
	b := c.broker(1)
	p := b.parts.list[0]
	if code := c.alterDir("t", "/volume-1"); code != 0 {
		t.Fatalf("code %d", code)
	}
	futures := 0
	w.during("moved", 5*clock.Second, func() bool {
		if strings.Contains(strings.Join(c.logDirs(1, nil), "\n"), "future") {
			futures++
		}
		return p.vol == 1
	})
	w.during("more records", clock.Second, func() bool { return len(w.acked) >= 1500 })
	if futures == 0 {
		t.Error("DescribeLogDirs never showed the future log")
	}
	if dir := b.image.Topic("t").Partition(0).Directories[0]; dir != b.volumes[1].dir {
		t.Errorf("the controller knows the replica in %x, it is in %x", dir, b.volumes[1].dir)
	}
	if got := c.dirsOf(1, "t-0"); !slices.Equal(got, []string{"1/t-0"}) {
		t.Errorf("directories %v", got)
	}
	again := producer.call(sent, 9).(*kmsg.ProduceResponse).Topics[0].Partitions[0]
	if again.ErrorCode != 0 || again.BaseOffset != 0 {
		t.Errorf("a duplicate after the move: %+v", again)
	}
	if e := p.log.Epochs(); len(e) != 1 || e[0].Start != 0 {
		t.Errorf("leader epochs %v", e)
	}
	c.Run(6 * clock.Second) // past a checkpoint of the high watermarks
	if got := checkpointIn(c.file(1, 1, format.HighWatermarks)); got["t-0"] != p.part.HW() {
		t.Errorf("checkpoint %v, the high watermark is %d", got, p.part.HW())
	}
	if f := c.file(1, 0, format.HighWatermarks); len(checkpointIn(f)) > 0 {
		t.Errorf("the old volume's checkpoint is %s", f)
	}
	w.check()
	c.Kill(1)
	c.Start(1)
	c.up()
	w.check()
}

// After a crash at any time during a move, there is one replica with all
// acknowledged records. The next start continues the move if necessary.
func TestACrashAtAnyMomentOfAMoveLeavesOneReplica(t *testing.T) {
	ends := map[string]int{}
	for k, moved := 1, false; !moved; k++ {
		c, id := moving(t, "replica.alter.log.dirs.io.max.bytes.per.second", "300000", configs.StoredDeletions, "true")
		w := &writer{c: c, id: id, deletes: true}
		w.during("some records", clock.Second, func() bool { return len(w.acked) == 30 })
		if code := c.alterDir("t", "/volume-1"); code != 0 {
			t.Fatalf("code %d", code)
		}
		// The operations on the second volume, and renames and removals on the
		// first.
		ops := 0
		c.refuse(1, func(op *engine.DiskOp) error {
			if op.Volume == 1 || op.Kind == engine.OpRename || op.Kind == engine.OpRemove {
				if ops++; ops == k {
					c.Soon(func() { c.Kill(1) }) // before the operation takes effect
					return engine.ErrIO
				}
			}
			return nil
		})
		w.during("the crash", 10*clock.Second, func() bool {
			moved = c.Running(1) && c.broker(1).parts.list[0].vol == 1 && slices.Equal(c.dirsOf(1, "t-0"), []string{"1/t-0"})
			return !c.Running(1) || moved
		})
		c.refuse(1, nil)
		left := c.dirsOf(1, "t-0")
		for i := range left {
			if name, _, other := strings.Cut(left[i], "."); other {
				left[i] = name + left[i][strings.LastIndexByte(left[i], '-'):]
			}
		}
		ends[strings.Join(left, " ")]++
		if !moved {
			c.Start(1)
			c.up()
		}
		w.check()
		w.during("the move ends", 5*clock.Second, func() bool { return len(c.dirsOf(1, "t-0")) == 1 })
		w.check()
	}
	for _, want := range []string{"0/t-0 1/t-0-future", "0/t-0 1/t-0", "0/t-0-delete 1/t-0"} {
		if ends[want] == 0 {
			t.Errorf("no crash left %s; there were %v", want, ends)
		}
	}
}

// If a disk fails at any time during a move, the replica stays online if it is on
// the other disk. When the disk is back, the replica has all records.
func TestADiskFailsAtAnyMomentOfAMove(t *testing.T) {
	for _, failing := range []engine.VolumeID{0, 1} {
		online, offline := 0, 0
		for k, struck := 1, true; struck; k++ {
			// The metadata log has a separate volume. Otherwise the node would end
			// when its disk fails.
			c := newCluster(t, 1, 3, func(cfg *Config) {
				cfg.Settings["metadata.log.dir"], cfg.LogDirs = "/meta", []string{"/volume-0", "/volume-1"}
			})
			c.up()
			id := c.createTopic("t", 1, 1)
			w := &writer{c: c, id: id}
			w.during("some records", clock.Second, func() bool { return len(w.acked) == 10 })
			if code := c.alterDir("t", "/volume-1"); code != 0 {
				t.Fatalf("code %d", code)
			}
			b, ops := c.broker(1), 0
			c.refuse(1, func(op *engine.DiskOp) error {
				if op.Volume == failing {
					if ops++; ops >= k {
						return engine.ErrIO
					}
				}
				return nil
			})
			p := b.parts.list[0]
			w.during("it is over", 10*clock.Second, func() bool {
				struck = b.volumes[failing].offline
				return struck || p.vol == 1 && len(c.dirsOf(1, "t-0")) == 1
			})
			if !struck {
				break
			}
			n := len(w.acked)
			w.during(fmt.Sprintf("the broker knows of failure %d of volume %d", k, failing), 3*clock.Second, func() bool { return p.phase == failed || len(w.acked) > n+10 && p.future == nil })
			if p.phase == failed {
				offline++
			} else {
				online++
			}
			if p.phase == failed != (p.vol == failing) {
				t.Fatalf("failure %d of volume %d: the replica on volume %d is %v", k, failing, p.vol, p.phase)
			}
			if code := c.alterDir("t", "/volume-0"); code != kerr.KafkaStorageError.Code && p.vol != 0 {
				t.Errorf("a move while a disk is offline: code %d", code)
			}
			c.Run(clock.Second)
			c.refuse(1, nil)
			c.Kill(1)
			c.Start(1)
			c.up()
			w.check()
			w.during("one directory", 5*clock.Second, func() bool { return len(c.dirsOf(1, "t-0")) == 1 })
			w.check()
		}
		if online == 0 || offline == 0 {
			t.Errorf("volume %d failed: the replica was online %d times, offline %d times", failing, online, offline)
		}
	}
}

func TestAMoveIsCancelledOrRequestedTooEarly(t *testing.T) {
	c, id := moving(t, "replica.alter.log.dirs.io.max.bytes.per.second", "1000")
	w := &writer{c: c, id: id}
	w.during("some records", clock.Second, func() bool { return len(w.acked) == 100 })
	b := c.broker(1)
	p := b.parts.list[0]
	for _, x := range []struct {
		topic, dir string
		code       int16
	}{
		{"t", "/elsewhere", kerr.LogDirNotFound.Code},
		{"t", "/volume-1/", kerr.LogDirNotFound.Code},
		{strings.Repeat("x", 240), "/volume-1", kerr.InvalidTopicException.Code},
		{"u", "/volume-1", kerr.UnknownTopicOrPartition.Code},
		{"t", "/volume-0", 0},
		{"t", "/volume-1", 0},
		{"t", "/volume-1", 0},
	} {
		if got := c.alterDir(x.topic, x.dir); got != x.code {
			t.Errorf("%s to %s: code %d, want %d", x.topic, x.dir, got, x.code)
		}
	}
	w.during("it copies", clock.Second, func() bool { return p.future != nil && p.future.log.End() > 0 })
	if got := c.dirsOf(1, "t-0"); len(got) != 2 || !strings.HasSuffix(got[1], format.FutureDir) {
		t.Errorf("directories %v", got)
	}
	if code := c.alterDir("t", "/volume-0"); code != 0 || p.future != nil {
		t.Errorf("calling off: code %d", code)
	}
	w.during("it is gone", clock.Second, func() bool { return slices.Equal(c.dirsOf(1, "t-0"), []string{"0/t-0"}) })
	w.check()
	c.createTopic("u", 1, 1)
	if u := b.parts.list[1]; u.vol != 1 {
		t.Errorf("u is on volume %d, although it was asked for on 1 before it was there", u.vol)
	}
	// A deletion during a move removes both logs.
	if code := c.alterDir("t", "/volume-1"); code != 0 {
		t.Fatalf("code %d", code)
	}
	c.Run(100 * clock.Millisecond)
	deleteTopic(c, "t")
	c.Until("all is gone", clock.Second, func() bool { return len(c.dirsOf(1, "t-0")) == 0 })
}

// A follower truncates records that its future log has already copied.
func TestAMovingFollowerTruncates(t *testing.T) {
	c := newCluster(t, 3, 2, func(cfg *Config) { cfg.Settings["replica.lag.time.max.ms"] = "2000" })
	c.up()
	id := c.createTopic("t", 1, 3, "min.insync.replicas", "1")
	c.produceAll(id, "a")
	old := c.leader()
	// The leader is cut off and has the last records alone. Its successor writes
	// others.
	c.isolate(engine.NodeID(old))
	conn := c.conn(int(old))
	for range 5 {
		req := produceReq("t", id, 0, 1, batch("lost"))
		req.SetVersion(9)
		conn.send(req)
		conn.receive(req, clock.Second)
	}
	b := c.broker(old)
	p := b.parts.list[0]
	// The future log copies all records before the broker receives the new epoch. It replaces the log
	// later, because the request to the controller is delayed.
	c.HoldFrames(func(from, _ engine.NodeID, frame []byte) bool {
		return from == engine.NodeID(old) && int16(binary.BigEndian.Uint16(frame)) == kmsg.AssignReplicasToDirs.Int16()
	}, 3*clock.Second)
	p.future = nil
	b.moveReplica(p, 1-p.vol)
	c.Until("copied", 5*clock.Second, func() bool { return p.future != nil && p.future.log.End() == p.log.End() })
	c.Until("another leads", 20*clock.Second, func() bool {
		l := c.broker(old%3+1).image.Partition("t", 0).Leader
		return l > 0 && l != old
	})
	for peer := engine.NodeID(1); peer <= 3; peer++ { // the request to the controller stays delayed
		c.MendOneWay(engine.NodeID(old), peer)
		c.MendOneWay(peer, engine.NodeID(old))
	}
	c.Until("it knows", 20*clock.Second, func() bool { return c.leader() != old && b.image.Partition("t", 0).Leader != old })
	c.produceAll(id, "b")
	c.Until("moved", 20*clock.Second, func() bool { return p.future == nil })
	c.Until("equal", 10*clock.Second, func() bool { return p.log.End() == 2 && p.part.HW() == 2 })
	if c.Probe("broker.future.truncated") == 0 {
		t.Error("the future log was never truncated")
	}
	if dir := c.broker(1).image.Topic("t").Partition(0).Directories; dir[slices.Index(c.broker(1).image.Topic("t").Partition(0).Replicas, old)] != b.volumes[p.vol].dir {
		t.Errorf("directories %x", dir)
	}
}
