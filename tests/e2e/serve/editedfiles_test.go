package serve_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"

	"trial/host/serve"
)

// A user has edited files next to a log, and their content is still valid. The broker serves all
// records, also after a second restart.
func TestEditedFilesHideNoRecords(t *testing.T) {
	t.Parallel()
	const total = 2000
	cfg := serve.Config{Data: t.TempDir(), Settings: map[string]string{"internal.segment.bytes": "16384"}}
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
	good := filepath.Join(cfg.Data, "n1")
	windows := map[string]string{}
	for _, file := range []string{"t-0/leader-epoch-checkpoint", "t-0/partition.metadata", "recovery-point-offset-checkpoint",
		"replication-offset-checkpoint", "log-start-offset-checkpoint", "meta.properties"} {
		data, err := os.ReadFile(filepath.Join(good, file))
		if err != nil {
			t.Fatal(err)
		}
		windows[file] = strings.ReplaceAll(string(data), "\n", "\r\n")
	}
	for name, files := range map[string]map[string]string{
		"leader epochs too high":         {"t-0/leader-epoch-checkpoint": "0\n1\n7 1500\n"},
		"log start within the log":       {"log-start-offset-checkpoint": "0\n1\nt 0 1500\n"},
		"log start above the log":        {"log-start-offset-checkpoint": "0\n1\nt 0 5000\n"},
		"of another partition and twice": {"log-start-offset-checkpoint": "0\n3\nu 3 70\nt 0 0\nt 0 1999\n"},
		"recovery point too high":        {"recovery-point-offset-checkpoint": "0\n1\nt 0 99999\n"},
		"high watermark too low":         {"replication-offset-checkpoint": "0\n1\nt 0 0\n"},
		"high watermark too high":        {"replication-offset-checkpoint": "0\n1\nt 0 99999\n"},
		"compacted up to":                {"cleaner-offset-checkpoint": "0\n1\nt 0 99999\n"},
		"line ends of Windows":           windows,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			cfg := serve.Config{Data: filepath.Join(t.TempDir(), "data"), Settings: cfg.Settings}
			if err := os.CopyFS(cfg.Data, os.DirFS(filepath.Dir(good))); err != nil {
				t.Fatal(err)
			}
			for file, text := range files {
				if err := os.WriteFile(filepath.Join(cfg.Data, "n1", file), []byte(text), 0o644); err != nil {
					t.Fatal(err)
				}
			}
			for range 2 {
				c := start(t, cfg)
				readBack(t, c, "t", total)
				stop(t, c)
			}
		})
	}
}
