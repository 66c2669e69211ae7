package serve_test

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"trial/host/serve"
)

// The only replica has lost records. As from Kafka, consumers get an error or the records after
// them. The log names the file and the offsets, and says what to do.
func TestLostRecordsOfTheOnlyReplicaAreReported(t *testing.T) {
	t.Parallel()
	const total = 2000
	cfg := serve.Config{Data: t.TempDir(), Settings: map[string]string{"internal.segment.bytes": "16384", "log.index.interval.bytes": "1024",
		"broker.session.timeout.ms": "1000", "broker.heartbeat.interval.ms": "200"}}
	c := start(t, cfg)
	cl := client(t, c, kgo.DefaultProduceTopic("t"), kgo.ProducerBatchMaxBytes(2000))
	create(t, cl, "t", 1, 1)
	for i := range total {
		cl.Produce(t.Context(), &kgo.Record{Value: numbered(nil, uint64(i))}, func(_ *kgo.Record, err error) {
			if err != nil {
				t.Error(err)
			}
		})
	}
	if err := cl.Flush(t.Context()); err != nil {
		t.Fatal(err)
	}
	cl.Close()
	stop(t, c)
	for _, x := range []struct {
		name   string
		harm   func(segment string)
		killed bool
		want   []string
	}{
		{"flipped bit", func(s string) { damage(t, s, "") }, false, []string{"log is damaged: no valid batch at position ", "restore the segment file", "CORRUPT_MESSAGE"}},
		{"flipped bit after a kill", func(s string) { damage(t, s, "") }, true, []string{"log is damaged: no valid batch at position ", "restore the segment file", "CORRUPT_MESSAGE"}},
		{"missing segment", func(s string) { os.Remove(s) }, false, []string{"are missing", "restore the file from a copy", "Consumers continue at offset"}},
		{"missing segment after a kill", func(s string) { os.Remove(s) }, true, []string{"are missing", "restore the file from a copy", "Consumers continue at offset"}},
	} {
		t.Run(x.name, func(t *testing.T) {
			t.Parallel()
			said := &lines{}
			cfg := serve.Config{Data: t.TempDir(), Settings: cfg.Settings, Logger: said.logger()}
			if err := os.CopyFS(cfg.Data, os.DirFS(c.Dirs(1)[0]+"/..")); err != nil {
				t.Fatal(err)
			}
			if x.killed { // in the first minute after a start there is no recovery point
				start(t, cfg).KillAll()
				os.Remove(filepath.Join(cfg.Data, "n1", "recovery-point-offset-checkpoint"))
			}
			segments, _ := filepath.Glob(filepath.Join(cfg.Data, "n1", "t-0", "*.log"))
			slices.Sort(segments)
			x.harm(segments[1])
			c := start(t, cfg)
			defer c.KillAll()
			err := readToEnd(t, c, total)
			missing := strings.HasPrefix(x.name, "missing")
			if missing && err != nil || !missing && !errors.Is(err, kerr.CorruptMessage) {
				t.Errorf("the consumer gets %v", err)
			}
			for _, w := range append(x.want, "log t-0") {
				if !strings.Contains(said.String(), w) {
					t.Errorf("no line contains %q:\n%s", w, said)
				}
			}
		})
	}
}

// readToEnd reads topic t up to its last record or the first error.
func readToEnd(t *testing.T, c *serve.Cluster, total int64) error {
	cl := client(t, c, kgo.ConsumeTopics("t"), kgo.KeepRetryableFetchErrors())
	defer cl.Close()
	ctx, cancel := context.WithTimeout(t.Context(), 3*time.Minute)
	defer cancel()
	for {
		fetches := cl.PollFetches(ctx)
		if err := fetches.Err(); errors.Is(err, kerr.CorruptMessage) || ctx.Err() != nil {
			return err
		}
		for _, r := range fetches.Records() {
			if r.Offset == total-1 {
				return nil
			}
		}
	}
}
