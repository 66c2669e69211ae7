package interop

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"

	engine "trial/engine/kafka"
	"trial/host/serve"
)

const clusterID = "4L6g3nShT-eMCtK--X86sw"

// transact commits and aborts transactions alternately.
func transact(t *testing.T, addrs []string, topic string) {
	t.Helper()
	cl := client(t, addrs, kgo.TransactionalID("tx"), kgo.DefaultProduceTopic(topic), kgo.RecordPartitioner(kgo.ManualPartitioner()))
	defer cl.Close()
	for i, end := range []kgo.TransactionEndTry{kgo.TryCommit, kgo.TryAbort, kgo.TryCommit, kgo.TryAbort} {
		if err := cl.BeginTransaction(); err != nil {
			t.Fatal(err)
		}
		for n := range 20 {
			if err := cl.ProduceSync(t.Context(), &kgo.Record{Partition: int32(n % 2), Value: fmt.Appendf(nil, "transaction %d commits %t", i, end)}).FirstErr(); err != nil {
				t.Fatal(err)
			}
		}
		if err := cl.EndTransaction(t.Context(), end); err != nil {
			t.Fatal(err)
		}
	}
}

// snapshots are settings with which Kafka's metadata log has many segments and
// snapshots.
var snapshots = map[string]string{"metadata.log.max.record.bytes.between.snapshots": "1000",
	"internal.metadata.log.segment.bytes": "4096", "internal.metadata.max.batch.size.in.bytes": "4000"}

// loseMetadataStart deletes the segments of the metadata log that the newest snapshot
// replaces. Kafka does the same, but checks only once a minute
// (KafkaRaftLog.maybeClean).
func loseMetadataStart(t *testing.T, dir string) {
	t.Helper()
	newest := func(pattern string) (all []string) {
		all, err := filepath.Glob(filepath.Join(dir, "__cluster_metadata-0", pattern))
		if err != nil || len(all) == 0 {
			t.Fatalf("no %s: %v", pattern, err)
		}
		return all // sorted
	}
	kept := newest("*.checkpoint")
	at := filepath.Base(kept[len(kept)-1])[:20]
	segments := newest("*.log")
	if len(segments) < 2 || filepath.Base(segments[1])[:20] > at {
		t.Fatalf("the snapshot at %s stands for no segment of %s", at, segments)
	}
	for i, s := range segments[:len(segments)-1] {
		if filepath.Base(segments[i+1])[:20] <= at {
			for _, suffix := range []string{".log", ".index", ".timeindex"} {
				if err := os.Remove(strings.TrimSuffix(s, ".log") + suffix); err != nil {
					t.Fatal(err)
				}
			}
		}
	}
}

// startFormatted starts Trial on a copy of a directory that Kafka has formatted but
// never started. The cluster must have the features that the format command selected.
func startFormatted(t *testing.T, dir string, nodes int) {
	t.Helper()
	if nodes > 1 {
		return // a quorum would need the other nodes
	}
	copied := t.TempDir()
	if err := os.CopyFS(copied, os.DirFS(dir)); err != nil {
		t.Fatal(err)
	}
	c := ours(t, serve.Config{Data: copied})
	if err := c.Do(c.IDs()[0], func(b *engine.Broker) {
		if level := b.Image().Feature("transaction.version"); level != 2 {
			t.Errorf("a formatted cluster begins with transaction.version=%d, want 2", level)
		}
	}); err != nil {
		t.Error(err)
	}
	stop(t, c)
}

// Trial must start on the data directories of Kafka's brokers, after a clean shutdown
// and after a kill.
func TestOursServesKafkasDirectory(t *testing.T) {
	for _, x := range []struct {
		brokers int
		orderly bool
	}{{1, true}, {3, false}} {
		t.Run(fmt.Sprintf("%d-orderly-%v", x.brokers, x.orderly), func(t *testing.T) {
			var dirs []string
			for range x.brokers {
				dirs = append(dirs, t.TempDir())
			}
			props := maps.Clone(busy)
			maps.Copy(props, snapshots)
			k := newKafka(t, clusterID, props, dirs...)
			if x.brokers == 1 {
				k.first, k.dynamic = 0, true
			}
			k.format()
			startFormatted(t, dirs[0], x.brokers)
			k.start()
			createTopics(t, k.addrs, int16(x.brokers))
			load(t, k.addrs, 1)
			transact(t, k.addrs, "mixed")
			p := startProducer(t, k.addrs[:1])
			awaitChores(t, k.addrs, dirs[0])
			want := settled(t, k.addrs)
			if x.orderly {
				k.stop()
				loseMetadataStart(t, dirs[0])
			} else {
				k.kill()
			}
			cfg := serve.Config{Data: strings.Join(dirs, ","), Settings: busy}
			if x.brokers == 1 {
				cfg.Listen = k.addrs[0]
			}
			c := ours(t, cfg)
			same(t, read(t, c.Addrs()), want)
			if x.brokers == 1 {
				p.goesOn(t)
			}
			load(t, c.Addrs(), 2)
			want = settled(t, c.Addrs())
			stop(t, c)
			if x.brokers == 1 { // and back to Kafka
				k.start()
				same(t, read(t, k.addrs), want)
				p.goesOn(t)
			}
		})
	}
}
