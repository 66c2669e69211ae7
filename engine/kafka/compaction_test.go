package kafka

import (
	"bytes"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/plog/format"
	"trial/internal/kafka/record"
)

// compactedCluster is a cluster with a compacted topic t of one partition. want has the last
// value of each key; "" is a tombstone.
type compactedCluster struct {
	*cluster
	id    [16]byte
	conns map[int32]*rawConn
	want  map[string]string
	n     int
}

// compacted has the configs of a topic that is compacted as early as possible.
var compacted = []string{
	"cleanup.policy", "compact", "internal.segment.bytes", "4000", "min.cleanable.dirty.ratio", "0.01", "delete.retention.ms", "0", "file.delete.delay.ms", "1000",
}

func newCompactedCluster(t *testing.T, brokers int, configs ...string) *compactedCluster {
	t.Helper()
	c := newCluster(t, brokers, 1, func(cfg *Config) {
		cfg.Settings["log.cleaner.backoff.ms"] = "200"
		cfg.Settings["replica.lag.time.max.ms"] = "2000"
	})
	c.up()
	configs = append(slices.Clone(configs), "min.insync.replicas", fmt.Sprint(min(brokers, 2)))
	return &compactedCluster{cluster: c, id: c.createTopic("t", 1, int16(brokers), configs...), conns: map[int32]*rawConn{}, want: map[string]string{}}
}

// keyed returns a batch with alternating keys and values; the value "" is written as
// null.
func (s *compactedCluster) keyed(pairs ...string) []byte {
	var b record.Builder
	b.Reset(nil)
	for i := 0; i < len(pairs); i += 2 {
		value := []byte(pairs[i+1])
		if len(value) == 0 {
			value = nil
		}
		b.Add(s.client.h.WallMs(), []byte(pairs[i]), value)
	}
	return slices.Clone(b.Batch())
}

// send sends one batch with acks=all to the current leader, until it is accepted.
func (s *compactedCluster) send(data []byte) int64 {
	s.t.Helper()
	for range 600 {
		if leader := s.leader(); leader > 0 && s.Running(engine.NodeID(leader)) && s.broker(leader).listening {
			conn := s.conns[leader]
			if conn == nil || conn.closed != nil {
				conn = s.conn(int(leader))
				s.conns[leader] = conn
			}
			p := conn.call(produceReq("t", s.id, 0, -1, slices.Clone(data)), 13).(*kmsg.ProduceResponse).Topics[0].Partitions[0]
			if err := kerr.ErrorForCode(p.ErrorCode); err == nil {
				return p.BaseOffset
			} else if !kerr.IsRetriable(err) && p.ErrorCode != kerr.UnknownTopicID.Code {
				s.t.Fatalf("produce: %v", err)
			}
		}
		s.Run(50 * clock.Millisecond)
	}
	s.t.Fatal("nobody took the records")
	return -1
}

// put sets a few keys, and deletes some of them.
func (s *compactedCluster) put(n int) {
	s.t.Helper()
	for range n {
		s.n++
		key, value := fmt.Sprint("k", s.n%17), fmt.Sprint(s.n, strings.Repeat(".", 100))
		if s.n%10 == 0 {
			value = ""
		}
		s.send(s.keyed(key, value, "often", fmt.Sprint(s.n)))
		s.want[key], s.want["often"] = value, fmt.Sprint(s.n)
	}
}

// table returns the keys and values that a consumer reads from a leader.
func (s *compactedCluster) table(leader int32) (table map[string]string, records int) {
	s.t.Helper()
	table = map[string]string{}
	conn := s.conn(int(leader))
	for at, end := int64(0), int64(1); at < end; {
		p := conn.call(fetchReq("t", s.id, 0, at, 100, 1), 17).(*kmsg.FetchResponse).Topics[0].Partitions[0]
		if p.ErrorCode != 0 {
			s.t.Fatalf("fetch at %d from broker %d: code %d", at, leader, p.ErrorCode)
		}
		if end = p.HighWatermark; len(p.RecordBatches) == 0 && at < end {
			s.t.Fatalf("nothing at %d of %d", at, end)
		}
		for rest := p.RecordBatches; len(rest) > 0; {
			b, next, err := record.Next(rest)
			if err == nil {
				err = b.Check()
			}
			if err == nil {
				err = b.Each(func(r record.Record) error {
					if records++; r.Offset < at {
						return fmt.Errorf("offset %d after %d", r.Offset, at-1)
					}
					table[string(r.Key)], at = string(r.Value), r.Offset+1
					return nil
				})
			}
			if err != nil {
				s.t.Fatal(err)
			}
			at, rest = b.NextOffset(), next
		}
	}
	return table, records
}

// storedValues returns the keys and values in the log files of a replica.
func (s *compactedCluster) storedValues(id int32) map[string]string {
	s.t.Helper()
	table := map[string]string{}
	for _, name := range s.files(engine.NodeID(id), 0) {
		if !strings.HasPrefix(name, "t-0/") || !strings.HasSuffix(name, format.Log) {
			continue
		}
		for rest := s.file(engine.NodeID(id), 0, name); len(rest) > 0; {
			b, next, err := record.Next(rest)
			if err == nil {
				err = b.Each(func(r record.Record) error { table[string(r.Key)] = string(r.Value); return nil })
			}
			if err != nil {
				s.t.Fatalf("%s of broker %d: %v", name, id, err)
			}
			rest = next
		}
	}
	return table
}

// hosted finds the partition t-0 on a broker.
func (s *compactedCluster) hosted(id int32) *hosted { return s.broker(id).parts.get(s.id, 0) }

// clean waits until nothing is left to compact on a broker.
func (s *compactedCluster) clean(id int32) {
	s.t.Helper()
	p := s.hosted(id)
	s.Until(fmt.Sprintf("broker %d has cleaned all but the active segment", id), 20*clock.Second, func() bool {
		segments := p.log.Dirt(0, 0).Segments
		return p.cleaned == segments[len(segments)-1].Base
	})
}

// compareRecords compares the records that a leader serves with those that were sent. Deleted
// keys may still be there.
func (s *compactedCluster) compareRecords(leader int32) (records int) {
	s.t.Helper()
	got, records := s.table(leader)
	s.equal(fmt.Sprintf("what broker %d serves", leader), got)
	return records
}

func (s *compactedCluster) equal(what string, got map[string]string) {
	s.t.Helper()
	want := maps.Clone(s.want)
	for _, m := range []map[string]string{got, want} {
		maps.DeleteFunc(m, func(_, v string) bool { return v == "" })
	}
	if d := cmp.Diff(want, got); d != "" {
		s.t.Errorf("%s is not what was sent: %s", what, d)
	}
}

// changeLeader kills the leader, waits for another one, and restarts the old one.
func (s *compactedCluster) changeLeader() {
	s.t.Helper()
	old := s.leader()
	s.Kill(engine.NodeID(old))
	s.Until("another leader", 30*clock.Second, func() bool { l := s.leader(); return l > 0 && l != old })
	s.Start(engine.NodeID(old))
	s.inSync()
}

func (s *compactedCluster) inSync() {
	s.t.Helper()
	s.Until("all are in sync", 60*clock.Second, func() bool {
		l := s.leader()
		if l < 1 {
			return false
		}
		for id := range s.brokers {
			if p := s.hosted(int32(id + 1)); p == nil || !s.brokers[id].listening || p.phase != online || p.log.End() != s.hosted(l).log.End() {
				return false
			}
		}
		return s.Running(engine.NodeID(l)) && len(s.broker(l).image.Partition("t", 0).ISR) == len(s.brokers)
	})
}

func TestACompactedTopicKeepsTheLastValueOfEachKeyOnEveryReplica(t *testing.T) {
	s := newCompactedCluster(t, 3, compacted...)
	for i := range 3 {
		s.put(150)
		s.Kill(engine.NodeID(i + 1)) // leader or not
		s.put(20)
		s.Start(engine.NodeID(i + 1))
		s.inSync()
	}
	s.Run(5 * clock.Second)
	for id := int32(1); id <= 3; id++ {
		s.clean(id)
		l := s.hosted(id).log
		if sent := int64(s.n) * 170; l.Size() > sent/4 || l.End() != 2*int64(s.n) {
			t.Errorf("broker %d holds %d bytes of %d, and ends at %d of %d", id, l.Size(), sent, l.End(), 2*s.n)
		}
		s.equal(fmt.Sprintf("what broker %d holds", id), s.storedValues(id))
	}
	served := map[int32]bool{}
	for range 3 {
		if records := s.compareRecords(s.leader()); records > 80 {
			t.Errorf("broker %d serves %d records of 18 keys", s.leader(), records)
		}
		served[s.leader()] = true
		s.changeLeader()
	}
	if len(served) < 2 {
		t.Error("only one broker has led")
	}
}

// A record of a transaction does not replace earlier records of its key before the
// transaction is committed.
func TestCompactionWaitsForTheEndOfTransactions(t *testing.T) {
	s := newCompactedCluster(t, 3, compacted...)
	s.send(s.keyed("mine", "before"))
	init := kmsg.NewPtrInitProducerIDRequest()
	init.TransactionalID, init.TransactionTimeoutMillis = kmsg.StringPtr("x"), 60_000
	who := s.ask(1, "x", 4, init, func(r kmsg.Response) int16 { return r.(*kmsg.InitProducerIDResponse).ErrorCode }).(*kmsg.InitProducerIDResponse)
	var b record.Builder
	b.Reset(nil)
	b.SetProducer(who.ProducerID, who.ProducerEpoch, 0)
	b.SetTransactional()
	b.Add(s.client.h.WallMs(), []byte("mine"), []byte("undecided"))
	req := produceReq("t", s.id, 0, -1, b.Batch())
	req.TransactionID = kmsg.StringPtr("x")
	if p := s.conn(int(s.leader())).call(req, 12).(*kmsg.ProduceResponse).Topics[0].Partitions[0]; p.ErrorCode != 0 {
		t.Fatalf("produce: code %d", p.ErrorCode)
	}
	s.put(150)
	s.Run(5 * clock.Second) // the cleaners have run many times
	end := kmsg.NewPtrEndTxnRequest()
	end.TransactionalID, end.ProducerID, end.ProducerEpoch = "x", who.ProducerID, who.ProducerEpoch
	if r := s.ask(1, "x", 5, end, func(r kmsg.Response) int16 { return r.(*kmsg.EndTxnResponse).ErrorCode }).(*kmsg.EndTxnResponse); r.ErrorCode != 0 {
		t.Fatalf("abort: code %d", r.ErrorCode)
	}
	s.put(50)
	s.inSync()
	for id := int32(1); id <= 3; id++ {
		s.clean(id)
		if got := s.storedValues(id)["mine"]; got != "before" {
			t.Errorf("broker %d holds %q, want the value from before the transaction that was aborted", id, got)
		}
	}
}

// A replica without a log copies the log of the leader, with its gaps.
func TestAnEmptyReplicaCopiesACompactedLog(t *testing.T) {
	s := newCompactedCluster(t, 3, compacted...)
	s.put(200)
	s.Run(5 * clock.Second)
	lost := s.leader()%3 + 1
	s.clean(s.leader())
	s.Kill(engine.NodeID(lost))
	s.Volume(engine.NodeID(lost), 0).RemoveAll("t-0")
	s.Start(engine.NodeID(lost))
	s.inSync()
	if a, b := s.hosted(lost).log.End(), s.hosted(s.leader()).log.End(); a != b {
		t.Errorf("the copy ends at %d of %d", a, b)
	}
	s.put(30)
	for range 2 {
		s.changeLeader()
		s.compareRecords(s.leader())
	}
}

func TestCompactedTopicsRejectRecordsWithoutAKey(t *testing.T) {
	s := newCompactedCluster(t, 1, compacted...)
	got := s.conn(1).call(produceReq("t", s.id, 0, -1, batch("x")), 13).(*kmsg.ProduceResponse).Topics[0].Partitions[0]
	if got.ErrorCode != kerr.InvalidRecord.Code || s.hosted(1).log.End() != 0 {
		t.Errorf("code %d, the log ends at %d", got.ErrorCode, s.hosted(1).log.End())
	}
}

func TestTheCleanerCheckpointSurvivesARestart(t *testing.T) {
	s := newCompactedCluster(t, 1, compacted...)
	s.put(200)
	s.Run(2 * clock.Second)
	s.clean(1)
	cleaned := s.hosted(1).cleaned
	s.Run(clock.Second)
	file := s.file(1, 0, "cleaner-offset-checkpoint")
	if file == nil {
		t.Fatal("there is no cleaner-offset-checkpoint")
	}
	if want := fmt.Sprintf("0\n1\nt 0 %d\n", cleaned); string(file) != want { // version, number of entries, topic partition offset
		t.Errorf("checkpoint %q, want %q", file, want)
	}
	rounds := s.broker(1).Metrics().CleanerRounds
	if rounds == 0 {
		t.Error("no round is counted")
	}
	s.Kill(1)
	s.Start(1)
	s.up()
	s.Run(2 * clock.Second)
	if p := s.hosted(1); p.cleaned != cleaned || s.broker(1).Metrics().CleanerRounds != 0 {
		t.Errorf("after a restart the log is clean up to %d of %d, and %d rounds have run", p.cleaned, cleaned, s.broker(1).Metrics().CleanerRounds)
	}
}

// With compact,delete the last values are removed, too, after their retention time.
func TestACompactedTopicCanLoseOldSegmentsToo(t *testing.T) {
	s := newCompactedCluster(t, 1, append(slices.Clone(compacted), "cleanup.policy", "compact,delete", "retention.ms", "60000")...)
	s.broker(1).settings.set["log.retention.check.interval.ms"] = "1000"
	s.put(200)
	s.Run(2 * clock.Second)
	s.clean(1)
	if s.compareRecords(1) > 80 {
		t.Error("the log was not compacted")
	}
	if start := s.hosted(1).log.Start(); start != 0 {
		t.Errorf("the log starts at %d before its time", start)
	}
	s.send(s.keyed("late", "1"))
	s.Run(400 * clock.Second)
	if p := s.hosted(1); p.log.Start() == 0 || p.log.Size() > 4000 {
		t.Errorf("the log starts at %d and has %d bytes, although nothing in it is younger than retention.ms", p.log.Start(), p.log.Size())
	}
}

func TestACorruptSegmentStopsCompactionOfItsLogOnly(t *testing.T) {
	s := newCompactedCluster(t, 1, compacted...)
	other := s.createTopic("u", 1, 1, compacted...)
	s.hosted(1).uncleanable = true // until the segment is corrupt
	s.put(200)
	conn := s.conn(1)
	for i := range 200 {
		if got := conn.call(produceReq("u", other, 0, -1, s.keyed("k", fmt.Sprint(i, strings.Repeat(".", 100)))), 13).(*kmsg.ProduceResponse).Topics[0].Partitions[0]; got.ErrorCode != 0 {
			t.Fatalf("code %d", got.ErrorCode)
		}
	}
	first := "t-0/" + format.SegmentName(0, format.Log)
	s.Rot(1, 0, first, int64(len(s.file(1, 0, first))/2), 1)
	before := s.file(1, 0, first)
	s.hosted(1).uncleanable = false
	s.Run(5 * clock.Second)
	if m := s.broker(1).Metrics(); m.UncleanablePartitions != 1 || !s.hosted(1).uncleanable {
		t.Errorf("%d partitions are uncleanable", m.UncleanablePartitions)
	}
	if s.Warnings("log t-0 cannot be compacted") == 0 {
		t.Error("nobody was told")
	}
	if !bytes.Equal(before, s.file(1, 0, first)) {
		t.Error("the damaged segment was changed")
	}
	if u := s.broker(1).parts.get(other, 0); u.log.Size() > 10_000 || u.uncleanable {
		t.Errorf("the other log has %d bytes", u.log.Size())
	}
	s.put(10) // otherwise the partition works
}

// If other replicas have the corrupt records, the log is repaired and compacted.
func TestCorruptionFoundByTheCleanerIsRepaired(t *testing.T) {
	s := newCompactedCluster(t, 3, compacted...)
	lost := s.leader()%3 + 1
	s.hosted(lost).uncleanable = true // until the segment is corrupt
	s.put(200)
	s.Run(2 * clock.Second)
	first := "t-0/" + format.SegmentName(0, format.Log)
	s.Rot(engine.NodeID(lost), 0, first, int64(len(s.file(engine.NodeID(lost), 0, first))/2), 1)
	s.hosted(lost).uncleanable = false
	s.Run(clock.Second)
	s.inSync()
	s.put(60)
	s.clean(lost)
	s.equal(fmt.Sprintf("what broker %d holds", lost), s.storedValues(lost))
	if m := s.broker(lost).Metrics(); m.UncleanablePartitions != 0 || m.DamagedReplicas != 1 {
		t.Errorf("%d partitions are uncleanable, %d were damaged", m.UncleanablePartitions, m.DamagedReplicas)
	}
}

// Compaction of many megabytes runs in steps of at most one, and produce requests are
// served meanwhile.
func TestCompactionDoesNotBlockTheEventLoop(t *testing.T) {
	s := newCompactedCluster(t, 1, append(slices.Clone(compacted), "internal.segment.bytes", "2500000", "max.message.bytes", "1000000")...)
	value := strings.Repeat("v", 300_000)
	for i := range 30 {
		s.send(s.keyed("a", value, fmt.Sprint("k", i%7), value, "b", value))
	}
	largest := 0
	s.refuse(1, func(op *engine.DiskOp) error { largest = max(largest, len(op.Data)); return nil })
	slowest := clock.Duration(0)
	for range 200 {
		start := s.Now()
		s.send(s.keyed("small", "x"))
		slowest = max(slowest, s.Now().Sub(start))
		s.Run(5 * clock.Millisecond)
	}
	s.Run(2 * clock.Second)
	s.clean(1)
	if p := s.hosted(1); p.cleaned < 80 || p.log.Size() > 6_000_000 {
		t.Fatalf("cleaned up to %d, %d bytes are left", p.cleaned, p.log.Size())
	}
	if largest > 1<<20 {
		t.Errorf("one event has handled %d bytes", largest)
	}
	if slowest > 5*clock.Millisecond {
		t.Errorf("a produce took %s", slowest)
	}
}

// alter sets a config of the topic t.
func (s *compactedCluster) alter(name, value string) {
	s.t.Helper()
	req := kmsg.NewPtrIncrementalAlterConfigsRequest()
	r := kmsg.NewIncrementalAlterConfigsRequestResource()
	r.ResourceType, r.ResourceName = kmsg.ConfigResourceTypeTopic, "t"
	cf := kmsg.NewIncrementalAlterConfigsRequestResourceConfig()
	cf.Name, cf.Value = name, &value
	r.Configs = append(r.Configs, cf)
	req.Resources = append(req.Resources, r)
	if code := s.conn(1).call(req, 1).(*kmsg.IncrementalAlterConfigsResponse).Resources[0].ErrorCode; code != 0 {
		s.t.Fatalf("%s=%s: code %d", name, value, code)
	}
	s.Run(500 * clock.Millisecond)
}

// Compacted records do not return when the policy changes. Restarts and replicas that
// copy the log must accept its gaps.
func TestAChangedCleanupPolicyTakesEffect(t *testing.T) {
	s := newCompactedCluster(t, 3, append(slices.Clone(compacted), "cleanup.policy", "delete")...)
	s.put(150)
	s.Run(3 * clock.Second)
	if p := s.hosted(s.leader()); p.cleaned >= 0 || p.log.Size() < 20_000 {
		t.Errorf("compacted up to %d although the policy is delete", p.cleaned)
	}
	s.alter("cleanup.policy", "compact")
	s.Run(3 * clock.Second)
	for id := int32(1); id <= 3; id++ {
		s.clean(id)
	}
	if records := s.compareRecords(s.leader()); records > 80 {
		t.Errorf("%d records are left", records)
	}

	s.alter("cleanup.policy", "delete")
	s.send(batch("without a key")) // allowed now
	s.want[""] = "without a key"
	size := s.hosted(s.leader()).log.Size()
	s.put(100)
	s.Run(3 * clock.Second)
	if grown := s.hosted(s.leader()).log.Size(); grown < size+15_000 {
		t.Errorf("the log went from %d to %d bytes: it is still compacted", size, grown)
	}
	empty := s.leader()%3 + 1
	for id := int32(1); id <= 3; id++ {
		end := s.hosted(id).log.End()
		s.Kill(engine.NodeID(id))
		disk := s.Volume(engine.NodeID(id), 0)
		if id == empty {
			disk.RemoveAll("t-0")
		}
		disk.RemoveAll("t-0/leader-epoch-checkpoint") // the complete log must be read
		s.Start(engine.NodeID(id))
		s.Until("the log is open", 20*clock.Second, func() bool { p := s.hosted(id); return p != nil && p.phase == online })
		if got := s.hosted(id).log.End(); got != end && id != empty {
			t.Errorf("recovery of broker %d keeps offsets below %d of %d", id, got, end)
		}
		s.inSync()
	}
	s.compareRecords(s.leader())
}

// The log cleaner follows its configs at run time, as Kafka's does
// (LogCleaner.RECONFIGURABLE_CONFIGS).
func TestCleanerConfigsCanChangeAtRunTime(t *testing.T) {
	s := newCompactedCluster(t, 1, compacted...)
	set := func(name, value string) { s.cluster.alter(kmsg.ConfigResourceTypeBroker, "", name, value) }
	set("log.cleaner.backoff.ms", "3600000")
	s.Run(clock.Second)
	b := s.broker(1)
	before := b.metrics.CleanerRounds
	s.put(200)
	s.Run(10 * clock.Second)
	if n := b.metrics.CleanerRounds - before; n != 0 {
		t.Fatalf("%d rounds in a pause of an hour", n)
	}
	set("log.cleaner.dedupe.buffer.size", "2097152")
	set("log.cleaner.io.max.bytes.per.second", "1000000")
	set("log.cleaner.backoff.ms", "100")
	s.Until("a round", 10*clock.Second, func() bool { return b.metrics.CleanerRounds > before })
	if b.cleaner.size != 2097152 || b.cleaner.work.Pace.PerSecond != 1000000 {
		t.Errorf("a round with a buffer of %d and %d bytes a second", b.cleaner.size, b.cleaner.work.Pace.PerSecond)
	}
}

// Measuring the logs takes time. Meanwhile, a follower may truncate the one that was the dirtiest.
func TestTheCleanerSkipsALogThatWasTruncatedAfterItWasMeasured(t *testing.T) {
	s := newCompactedCluster(t, 1, compacted...)
	s.cluster.alter(kmsg.ConfigResourceTypeBroker, "", "log.cleaner.backoff.ms", "3600000")
	s.Run(clock.Second)
	s.put(200)
	b, p := s.broker(1), s.hosted(1)
	dirtiest := candidate{p: p}
	s.Until("the log is dirty", 120*clock.Second, func() (wanted bool) {
		dirtiest.dirty, wanted = b.cleaner.dirtyPart(p)
		return wanted
	})
	s.Call(1, func(engine.Host) {
		b.cleaner.busy = true
		p.log.TruncateTo(2, func(error) { b.cleaner.findDirtiest(nil, 0, dirtiest) })
	})
	s.Run(100 * clock.Millisecond) // not longer: this broker is the leader, and would notice the missing records
	if b.cleaner.busy || b.metrics.CleanerRounds != 0 || p.log.End() != 2 {
		t.Errorf("busy=%t rounds=%d log end=%d, want false, 0 and 2", b.cleaner.busy, b.metrics.CleanerRounds, p.log.End())
	}
}
