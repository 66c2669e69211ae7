package serve_test

import (
	"bytes"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"

	"trial/host/serve"
)

// lines has the log lines of a cluster.
type lines struct {
	mu  sync.Mutex
	all bytes.Buffer
}

func (l *lines) Write(b []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.all.Write(b)
}

func (l *lines) String() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.all.String()
}

func (l *lines) logger() *slog.Logger {
	return slog.New(slog.NewTextHandler(l, &slog.HandlerOptions{Level: slog.LevelWarn}))
}

// damage corrupts a file: at a word, or in the middle.
func damage(t *testing.T, path, word string) {
	t.Helper()
	data, err := os.ReadFile(path)
	if err != nil || len(data) == 0 {
		t.Fatalf("%s: %d bytes, %v", path, len(data), err)
	}
	at := len(data) / 2
	if word != "" {
		at = max(bytes.Index(data, []byte(word)), 0)
	}
	data[at] ^= 0x55
	if err := os.WriteFile(path, data, 0o644); err != nil {
		t.Fatal(err)
	}
}

// When a file is corrupt, the log names the file, the position and the reason, and no intact record
// is lost. Files that can be rebuilt are rebuilt; otherwise the broker does not start.
func TestDamagedFilesAreNamed(t *testing.T) {
	t.Parallel()
	const total = 1000
	cfg := serve.Config{Data: t.TempDir(), Settings: map[string]string{"internal.segment.bytes": "16384", "log.index.interval.bytes": "1024"}}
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
	const first = "00000000000000000000"
	for _, x := range []struct {
		file string
		want []string // expected in the log, in addition to the name of the file
		dead bool     // the broker does not start
		word string   // where it is corrupted
		died bool     // the broker was killed before, so it recovers its logs
	}{
		{file: "t-0/" + first + ".index", want: []string{"log t-0: ", "rebuilt from the records: byte "}},
		{file: "t-0/leader-epoch-checkpoint", want: []string{"log t-0: ", "rebuilt from the records: line 3: "}},
		{file: "recovery-point-offset-checkpoint", want: []string{"log directory ", "not used: line 3: "}},
		{file: "replication-offset-checkpoint", want: []string{"log directory ", "not used: line 3: "}},
		{file: "log-start-offset-checkpoint", want: []string{"log directory ", "not used: line 2: "}},
		{file: "cleaner-offset-checkpoint", want: []string{"log directory ", "not used: line 2: "}},
		{file: "t-0/partition.metadata", want: []string{"t-0/partition.metadata is damaged: it contains "}, dead: true, word: "topic_id"},
		{file: "__cluster_metadata-0/quorum-state", want: []string{"quorum-state file is damaged: ", "votedId"}, dead: true, word: "votedId"},
		{file: "meta.properties", want: []string{"meta.properties has no node.id"}, dead: true, word: "node.id"},
		{file: "__cluster_metadata-0/" + first + ".log", want: []string{"were durable, but cannot be read: ", "restore the directory from a copy"}, dead: true},
		{file: "__cluster_metadata-0/" + first + ".log", want: []string{"were durable, but cannot be read: ", "restore the directory from a copy"}, dead: true, died: true},
	} {
		t.Run(filepath.Base(x.file), func(t *testing.T) {
			t.Parallel()
			said := &lines{}
			cfg := serve.Config{Data: t.TempDir(), Settings: cfg.Settings, Logger: said.logger()}
			if err := os.CopyFS(cfg.Data, os.DirFS(c.Dirs(1)[0]+"/..")); err != nil {
				t.Fatal(err)
			}
			if x.died {
				start(t, cfg).KillAll()
			}
			damage(t, filepath.Join(cfg.Data, "n1", x.file), x.word)
			if x.dead {
				c, err := serve.Start(t.Context(), cfg)
				if err == nil {
					c.KillAll()
					t.Fatalf("the broker starts:\n%s", said)
				}
				fmt.Fprint(said, err)
			} else {
				c := start(t, cfg)
				readBack(t, c, "t", total)
				stop(t, c)
			}
			for _, w := range append(x.want, filepath.Base(x.file)) {
				if !strings.Contains(said.String(), w) {
					t.Errorf("nobody says %q:\n%s", w, said)
				}
			}
			if _, err := os.Stat(filepath.Join(cfg.Data, "n1", "t-0", first+".log")); err != nil {
				t.Errorf("the records are gone: %v", err)
			}
		})
	}
}
