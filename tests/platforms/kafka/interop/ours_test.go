package interop

import (
	"context"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"testing"
	"time"

	"trial/host/serve"
)

// markersAwaited is a setting of Trial: coordinators wait for the leader of a partition before
// they write a transaction marker. Kafka's coordinators do not.
const markersAwaited = "trial.transaction.markers.awaited"

// ours runs a cluster of Trial until the end of the test. It enables markersAwaited by default:
// on a busy machine a broker can be fenced for a short time, and then markers would be missing.
func ours(t *testing.T, cfg serve.Config) *serve.Cluster {
	t.Helper()
	settings := map[string]string{markersAwaited: "true"}
	maps.Copy(settings, cfg.Settings)
	cfg.Settings = settings
	c, err := serve.Start(t.Context(), cfg)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.KillAll)
	return c
}

func stop(t *testing.T, c *serve.Cluster) {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), 20*time.Second)
	defer cancel()
	if err := c.Stop(ctx); err != nil {
		t.Fatal(err)
	}
}

// Kafka's tool must report no errors in Trial's files after a clean shutdown, after a kill and a
// restart, and after a restart from a copy. The copy is made while brokers write, which resembles
// the state after a power failure.
func TestKafkaReadsOurFiles(t *testing.T) {
	var dirs []string
	for _, brokers := range []int{1, 3} {
		cfg := serve.Config{Brokers: brokers, Data: t.TempDir(), Settings: busy}
		c := ours(t, cfg)
		createTopics(t, c.Addrs(), int16(brokers))
		load(t, c.Addrs(), 1)
		awaitChores(t, c.Addrs(), c.Dirs(1)[0])
		copied := serve.Config{Brokers: brokers, Data: t.TempDir(), Settings: busy}
		copying := make(chan error)
		go func() { copying <- copyLive(copied.Data, cfg.Data) }()
		load(t, c.Addrs(), 2)
		if err := <-copying; err != nil {
			t.Fatal(err)
		}
		c.KillAll()
		for _, cfg := range []serve.Config{cfg, copied} {
			c := ours(t, cfg)
			load(t, c.Addrs(), 3)
			read(t, c.Addrs())
			stop(t, c)
			for id := range brokers {
				dirs = append(dirs, c.Dirs(int32(id+1))...)
			}
		}
	}
	inspect(t, dirs...)
}

// copyLive copies a directory tree while files are created and deleted.
func copyLive(to, from string) error {
	return filepath.WalkDir(from, func(path string, d os.DirEntry, err error) error {
		if os.IsNotExist(err) {
			return nil
		}
		if err != nil {
			return err
		}
		rel, err := filepath.Rel(from, path)
		if err != nil {
			return err
		}
		if d.IsDir() {
			return os.MkdirAll(filepath.Join(to, rel), 0o755)
		}
		data, err := os.ReadFile(path)
		if os.IsNotExist(err) {
			return nil
		}
		if err != nil {
			return err
		}
		return os.WriteFile(filepath.Join(to, rel), data, 0o644)
	})
}

// Kafka's brokers start on a directory that Trial has written, and then Trial continues with the
// result.
func TestKafkaServesOurDirectory(t *testing.T) {
	for _, x := range []struct {
		brokers int
		orderly bool
	}{{1, true}, {3, false}} {
		t.Run(fmt.Sprintf("%d-orderly-%v", x.brokers, x.orderly), func(t *testing.T) {
			cfg := serve.Config{Brokers: x.brokers, Data: t.TempDir(), Settings: busy}
			c := ours(t, cfg)
			createTopics(t, c.Addrs(), int16(x.brokers))
			load(t, c.Addrs(), 1)
			awaitChores(t, c.Addrs(), c.Dirs(1)[0])
			p := startProducer(t, c.Addrs()[:1])
			want := settled(t, c.Addrs())
			if x.orderly {
				stop(t, c)
			} else {
				c.KillAll()
			}
			var dirs []string
			for id := range x.brokers {
				dirs = append(dirs, c.Dirs(int32(id+1))...)
			}
			k := newKafka(t, c.ClusterID(), busy, dirs...)
			if x.brokers == 1 {
				k.addrs[0] = c.Addrs()[0]
			}
			k.start()
			same(t, read(t, k.addrs), want)
			if x.brokers == 1 {
				p.goesOn(t)
			}
			load(t, k.addrs, 2)
			want = settled(t, k.addrs)
			k.stop()
			c = ours(t, cfg)
			same(t, read(t, c.Addrs()), want)
			stop(t, c)
		})
	}
}
