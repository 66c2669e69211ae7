package clean

import (
	"archive/tar"
	"context"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/klauspost/compress/zstd"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kversion"
)

// TestRecordKafka writes testdata/kafka: partitions of Apache Kafka, each before and after
// compaction. It needs a broker without other clients, with log.cleaner.backoff.ms=100, and the
// log directory of this broker:
//
//	CLEAN_KAFKA=host:port CLEAN_KAFKA_DIR=dir go test -run TestRecordKafka
//
// With CLEAN_KAFKA_LOAD=0.002, the broker must have log.cleaner.dedupe.buffer.size=1048577 and
// this value as log.cleaner.io.buffer.load.factor. Only smallmap is recorded then.
func TestRecordKafka(t *testing.T) {
	addr, dir := os.Getenv("CLEAN_KAFKA"), os.Getenv("CLEAN_KAFKA_DIR")
	if addr == "" {
		t.Skip("CLEAN_KAFKA names no broker")
	}
	for _, r := range []recording{
		{name: "plain", codecs: []kgo.CompressionCodec{kgo.NoCompression()}},
		{name: "codecs", codecs: []kgo.CompressionCodec{kgo.GzipCompression(), kgo.SnappyCompression(), kgo.Lz4Compression(), kgo.ZstdCompression()}},
		{name: "appendtime", codecs: []kgo.CompressionCodec{kgo.NoCompression()}, appendTime: true},
		{name: "smallmap", codecs: []kgo.CompressionCodec{kgo.NoCompression()}, values: true},
	} {
		if r.load, _ = ParseRatio(os.Getenv("CLEAN_KAFKA_LOAD")); (r.load > 0) != r.values {
			continue
		}
		t.Run(r.name, func(t *testing.T) { r.run(t, addr, dir) })
	}
}

// recording contains the parameters and the clients for one file of testdata/kafka.
type recording struct {
	name       string
	codecs     []kgo.CompressionCodec
	appendTime bool
	values     bool // nothing that depends on the time: no tombstones, no transactions
	load       Ratio

	t     *testing.T
	addr  string
	adm   *kadm.Client
	out   *tar.Writer
	part  string // directory of the partition
	draw  *rand.Rand
	plain []*kgo.Client
	txn   []*kgo.Client
}

// meta contains the state of a partition that is not in its files.
type meta struct {
	Start, End, Stable int64
	Checkpoint         int64 // -1 without one
	Cleaned            int64 // checkpoint after the round
	DeleteRetentionMs  int64
	SegmentBytes       int64
	Load               Ratio `json:",omitempty"` // load factor of a map of 1 MiB; 0: the map was never full
}

const (
	recordedSegment   = 6000
	recordedRetention = 10000 // rounds are about seven seconds apart
)

func (r *recording) run(t *testing.T, addr, dir string) {
	r.t, r.addr, r.draw = t, addr, rand.New(rand.NewPCG(5, uint64(len(r.name))))
	topic := "clean-" + r.name + "-" + strconv.FormatInt(time.Now().Unix(), 36)
	r.part = filepath.Join(dir, topic+"-0")
	cl := r.client(topic)
	defer cl.Close()
	r.adm = kadm.NewClient(cl)
	conf := map[string]*string{
		"cleanup.policy": kadm.StringPtr("delete"), "internal.segment.bytes": kadm.StringPtr(strconv.Itoa(recordedSegment)),
		"min.cleanable.dirty.ratio": kadm.StringPtr("0.01"), "delete.retention.ms": kadm.StringPtr(strconv.Itoa(recordedRetention)),
		"index.interval.bytes": kadm.StringPtr("512"),
	}
	if r.appendTime {
		conf["message.timestamp.type"] = kadm.StringPtr("LogAppendTime")
	}
	_, err := r.adm.CreateTopic(t.Context(), 1, 1, conf, topic)
	r.check(err)

	for _, c := range r.codecs {
		r.plain = append(r.plain, r.client(topic, kgo.ProducerBatchCompression(c)),
			r.client(topic, kgo.ProducerBatchCompression(c), kgo.DisableIdempotentWrite()))
		if !r.values {
			r.txn = append(r.txn, r.client(topic, kgo.ProducerBatchCompression(c), kgo.TransactionalID(topic+"-new-"+strconv.Itoa(len(r.txn)))),
				r.client(topic, kgo.ProducerBatchCompression(c), kgo.TransactionalID(topic+"-old-"+strconv.Itoa(len(r.txn))), kgo.MaxVersions(kversion.V3_5_0())))
		}
	}
	defer func() {
		for _, c := range append(r.plain, r.txn...) {
			c.Close()
		}
	}()

	f, err := os.Create(filepath.Join("testdata", "kafka", r.name+".tar.zst"))
	r.check(err)
	z, err := zstd.NewWriter(f, zstd.WithEncoderLevel(zstd.SpeedBestCompression), zstd.WithWindowSize(8<<20)) // the files of the rounds are similar
	r.check(err)
	r.out = tar.NewWriter(z)
	m := meta{Checkpoint: -1, DeleteRetentionMs: recordedRetention, SegmentBytes: recordedSegment, Load: r.load}
	for round := range 5 {
		r.produce(round)
		if round == 3 {
			r.deleteRecords(topic)
		}
		m = r.round(topic, dir, round, m)
	}
	r.check(r.out.Close())
	r.check(z.Close())
	r.check(f.Close())
}

func (r *recording) client(topic string, opts ...kgo.Opt) *kgo.Client {
	cl, err := kgo.NewClient(append([]kgo.Opt{kgo.SeedBrokers(r.addr), kgo.DefaultProduceTopic(topic), kgo.AllowAutoTopicCreation()}, opts...)...)
	r.check(err)
	return cl
}

func (r *recording) check(err error) {
	r.t.Helper()
	if err != nil {
		r.t.Fatal(err)
	}
}

// produce writes several segments. A transaction that begins in round 1 ends in round 2: until
// then the last stable offset limits the cleaner.
func (r *recording) produce(round int) {
	if round == 2 && len(r.txn) > 0 {
		r.check(r.txn[0].EndTransaction(r.t.Context(), kgo.TryAbort))
	}
	sends := 45
	if r.values {
		sends = 100
	}
	for range sends {
		if len(r.txn) == 0 || r.draw.IntN(3) > 0 {
			r.send(r.plain[r.draw.IntN(len(r.plain))])
			continue
		}
		r.transaction()
	}
	if round == 1 && len(r.txn) > 0 {
		r.check(r.txn[0].BeginTransaction())
		r.send(r.txn[0])
		for range 30 {
			r.send(r.plain[0])
		}
	}
}

func (r *recording) transaction() {
	cl := r.txn[r.draw.IntN(len(r.txn))]
	r.check(cl.BeginTransaction())
	for range 1 + r.draw.IntN(4) {
		r.send(cl)
		if r.draw.IntN(2) == 0 {
			r.send(r.plain[r.draw.IntN(len(r.plain))])
		}
	}
	r.check(cl.EndTransaction(r.t.Context(), kgo.TransactionEndTry(r.draw.IntN(5) < 3)))
}

// send writes one batch. A few keys are written often, most of them rarely.
func (r *recording) send(cl *kgo.Client) {
	var rs []*kgo.Record
	for range 1 + r.draw.IntN(6) {
		key := r.draw.IntN(1 << r.draw.IntN(10))
		rec := &kgo.Record{Key: fmt.Appendf(nil, "key-%d", key), Value: fmt.Appendf(nil, "value %d %s", r.draw.Uint32(), strings.Repeat("x", r.draw.IntN(60)))}
		if r.draw.IntN(5) == 0 {
			rec.Headers = []kgo.RecordHeader{{Key: "trace", Value: []byte("abc")}, {Key: "null"}}
		}
		if !r.values && r.draw.IntN(6) == 0 {
			rec.Value = nil
		}
		if r.draw.IntN(40) == 0 {
			rec.Key = nil // the topic is not compacted at this time
		}
		rs = append(rs, rec)
	}
	r.check(cl.ProduceSync(r.t.Context(), rs...).FirstErr())
}

func (r *recording) deleteRecords(topic string) {
	var o kadm.Offsets
	o.AddOffset(topic, 0, 40, -1)
	res, err := r.adm.DeleteRecords(r.t.Context(), o)
	r.check(err)
	r.check(res.Error())
}

// round waits until Kafka has cleaned the log, and stores the files from before and after.
func (r *recording) round(topic, dir string, round int, m meta) meta {
	ctx := r.t.Context()
	time.Sleep(time.Second) // markers are written after the client got its response
	for _, l := range []struct {
		to   *int64
		list func(context.Context, ...string) (kadm.ListedOffsets, error)
	}{{&m.Start, r.adm.ListStartOffsets}, {&m.End, r.adm.ListEndOffsets}, {&m.Stable, r.adm.ListCommittedOffsets}} {
		os, err := l.list(ctx, topic)
		r.check(err)
		o, _ := os.Lookup(topic, 0)
		r.check(o.Err)
		*l.to = o.Offset
	}
	r.copy(fmt.Sprintf("%d/before/", round))
	r.policy(topic, "compact")
	for quiet := 0; quiet < 15; quiet++ { // no round for three seconds: everything is cleaned
		time.Sleep(200 * time.Millisecond)
		if at := checkpoint(dir, topic); at != m.Cleaned {
			m.Cleaned, quiet = at, 0
		}
	}
	r.policy(topic, "delete")
	time.Sleep(time.Second)
	r.copy(fmt.Sprintf("%d/after/", round))
	text, err := json.Marshal(m)
	r.check(err)
	r.add(fmt.Sprintf("%d/meta.json", round), text)
	r.t.Logf("round %d: %s", round, text)
	m.Checkpoint = m.Cleaned
	return m
}

func (r *recording) policy(topic, policy string) {
	res, err := r.adm.AlterTopicConfigs(r.t.Context(), []kadm.AlterConfig{{Name: "cleanup.policy", Value: &policy}}, topic)
	r.check(err)
	r.check(res[0].Err)
}

// copy stores the files of the partition, without the indexes of the active segment.
func (r *recording) copy(to string) {
	logs, err := filepath.Glob(filepath.Join(r.part, "*.log"))
	r.check(err)
	for i, log := range logs { // sorted
		base := strings.TrimSuffix(filepath.Base(log), ".log")
		for _, ext := range []string{".log", ".txnindex", ".index", ".timeindex"} {
			b, err := os.ReadFile(filepath.Join(r.part, base+ext))
			if os.IsNotExist(err) || i == len(logs)-1 && strings.HasSuffix(ext, "index") && ext != ".txnindex" {
				continue
			}
			r.check(err)
			r.add(to+base+ext, b)
		}
	}
}

func (r *recording) add(name string, b []byte) {
	r.check(r.out.WriteHeader(&tar.Header{Name: name, Mode: 0o644, Size: int64(len(b))}))
	_, err := r.out.Write(b)
	r.check(err)
}

// checkpoint returns the offset up to which Kafka has cleaned a topic, -1 without one.
func checkpoint(dir, topic string) int64 {
	b, _ := os.ReadFile(filepath.Join(dir, "cleaner-offset-checkpoint"))
	for _, line := range strings.Split(string(b), "\n") {
		if f := strings.Fields(line); len(f) == 3 && f[0] == topic {
			n, _ := strconv.ParseInt(f[2], 10, 64)
			return n
		}
	}
	return -1
}
