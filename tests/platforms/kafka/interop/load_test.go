package interop

import (
	"context"
	"encoding/binary"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"trial/sim/testkit/servetest"
)

// loadLimit is the time limit for writing a load or reading a cluster.
const loadLimit = 2 * time.Minute

func client(t *testing.T, addrs []string, opts ...kgo.Opt) *kgo.Client {
	t.Helper()
	return servetest.Connect(t, addrs, append([]kgo.Opt{kgo.UnknownTopicRetries(-1)}, opts...)...)
}

const compacted = "compacted"

// busy are settings with which retention and the log cleaner run often, and a dead
// broker is detected quickly.
var busy = map[string]string{"log.retention.check.interval.ms": "200", "log.cleaner.backoff.ms": "100",
	"broker.session.timeout.ms": "2000", "broker.heartbeat.interval.ms": "400"}

// topics are the topics of the mixed load, with their configs. Small segments produce
// many files.
var topics = map[string]map[string]string{
	"mixed":   {"internal.segment.bytes": "65536", "index.interval.bytes": "1024"},
	"stamped": {"internal.segment.bytes": "65536", "message.timestamp.type": "LogAppendTime"},
	"short":   {"internal.segment.bytes": "32768", "retention.bytes": "65536", "file.delete.delay.ms": "100"},
	"gzipped": {"compression.type": "gzip"},
	compacted: {"cleanup.policy": "compact", "internal.segment.bytes": "16384", "min.cleanable.dirty.ratio": "0.01"},
	"quiet":   {}, // receives no records
}

func createTopics(t *testing.T, addrs []string, replicas int16) {
	t.Helper()
	adm := kadm.NewClient(client(t, addrs))
	for _, name := range slices.Sorted(maps.Keys(topics)) {
		configs := map[string]*string{}
		for key, value := range topics[name] {
			configs[key] = &value
		}
		r, err := adm.CreateTopic(t.Context(), 2, replicas, configs, name)
		if err == nil {
			err = r.Err
		}
		if err != nil {
			t.Fatalf("topic %s: %v", name, err)
		}
	}
}

var codecs = []kgo.CompressionCodec{
	kgo.NoCompression(), kgo.GzipCompression(), kgo.SnappyCompression(), kgo.Lz4Compression(), kgo.ZstdCompression(),
}

// load writes records to every topic except quiet. It uses all codecs, idempotent and
// other producers, and records with and without keys, values and headers. Records of
// different rounds differ.
func load(t *testing.T, addrs []string, round int) {
	t.Helper()
	const each = 120
	ctx, cancel := context.WithTimeout(t.Context(), loadLimit)
	defer cancel()
	var failed atomic.Bool // one of many errors is enough
	for i, codec := range codecs {
		for _, idempotent := range []bool{true, false} {
			opts := []kgo.Opt{kgo.ProducerBatchCompression(codec), kgo.ProducerLinger(2 * time.Millisecond), kgo.ProducerBatchMaxBytes(16 << 10), kgo.RecordPartitioner(kgo.ManualPartitioner())}
			if !idempotent {
				opts = append(opts, kgo.DisableIdempotentWrite(), kgo.MaxProduceRequestsInflightPerBroker(1))
			}
			cl := client(t, addrs, opts...)
			for _, topic := range slices.Sorted(maps.Keys(topics)) {
				if topic == "quiet" {
					continue
				}
				for n := range each {
					cl.Produce(ctx, record(topic, uint64(((round*len(codecs)+i)*2+n%2)*each+n)), func(r *kgo.Record, err error) {
						if err != nil && failed.CompareAndSwap(false, true) {
							t.Errorf("%s-%d: %v", r.Topic, r.Partition, err)
						}
					})
				}
			}
			if err := cl.Flush(ctx); err != nil {
				t.Fatal(err)
			}
			cl.Close()
		}
	}
}

// record creates record i of a topic.
func record(topic string, i uint64) *kgo.Record {
	value := make([]byte, 0, 600)
	for x := i*0x9e3779b97f4a7c15 | 1; len(value) < 8*int(i%70); x *= 0xbf58476d1ce4e5b9 {
		value = binary.BigEndian.AppendUint64(value, x^x>>31)
		value = append(value, topic...)
	}
	r := &kgo.Record{Topic: topic, Partition: int32(i % 2), Key: fmt.Appendf(nil, "k%d", i%17), Value: value}
	if i%5 == 0 && topic != compacted {
		r.Key = nil
	}
	if i%11 == 0 {
		r.Value = nil
	}
	for h := range i % 4 {
		r.Headers = append(r.Headers, kgo.RecordHeader{Key: fmt.Sprint("h", h), Value: value[:min(len(value), int(h)*7)]})
	}
	if i%7 == 0 { // out of order
		r.Timestamp = time.Now().Add(-time.Duration(i%100) * time.Second)
	}
	return r
}

// awaitChores waits until retention has deleted segments of the topic short, and the
// log cleaner has cleaned the compacted topic in the directory of a node.
func awaitChores(t *testing.T, addrs []string, dir string) {
	t.Helper()
	adm := kadm.NewClient(client(t, addrs))
	ctx, cancel := context.WithTimeout(t.Context(), loadLimit)
	defer cancel()
	cleaned := regexp.MustCompile(`(?m)^` + compacted + ` [01] [1-9]`)
	for {
		l, err := adm.ListStartOffsets(ctx, "short")
		if err != nil {
			t.Fatalf("retention or the cleaner do not come: %v", err)
		}
		data, _ := os.ReadFile(filepath.Join(dir, "cleaner-offset-checkpoint"))
		if o, ok := l.Lookup("short", 0); ok && o.Offset > 0 && len(cleaned.FindAll(data, -1)) == 2 {
			return
		}
		time.Sleep(20 * time.Millisecond)
	}
}
