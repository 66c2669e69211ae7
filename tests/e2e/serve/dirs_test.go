package serve_test

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"trial/host/serve"
)

// whereabouts returns the log directory of each partition of t on a broker.
func whereabouts(t *testing.T, adm *kadm.Client, broker int32) (where map[int32]string, failed []string) {
	t.Helper()
	dirs, err := adm.DescribeBrokerLogDirs(t.Context(), broker, nil)
	if err != nil {
		t.Fatal(err)
	}
	where = map[int32]string{}
	for _, d := range dirs {
		if d.Err != nil {
			failed = append(failed, d.Dir)
		} else if d.TotalBytes <= 0 || d.UsableBytes <= 0 || d.UsableBytes > d.TotalBytes {
			t.Errorf("%s has %d usable bytes of %d", d.Dir, d.UsableBytes, d.TotalBytes)
		}
		for p, l := range d.Topics["t"] {
			if !l.IsFuture {
				where[p] = d.Dir
			}
		}
	}
	return where, failed
}

// Replicas move between directories under load, and one directory may disappear.
func TestSeveralLogDirectories(t *testing.T) {
	t.Parallel()
	root := t.TempDir()
	one, two := filepath.Join(root, "one"), filepath.Join(root, "two")
	cfg := serve.Config{Data: one + "," + two, Settings: quick}
	c := start(t, cfg)
	cl := client(t, c, kgo.DefaultProduceTopic("t"), kgo.ProducerLinger(time.Millisecond))
	adm := kadm.NewClient(cl)
	create(t, cl, "t", 4, 1)
	var acked atomic.Int64
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	defer cancel()
	produce := func(from, to int) {
		for i := from; i < to; i++ {
			cl.Produce(ctx, &kgo.Record{Value: numbered(make([]byte, 0, 24), uint64(i))}, func(_ *kgo.Record, err error) {
				if err != nil {
					t.Error(err)
				}
				acked.Add(1)
			})
		}
	}
	produce(0, 50_000)
	was, _ := whereabouts(t, adm, 1)
	req := kadm.AlterReplicaLogDirsReq{}
	for p, dir := range was {
		to := strings.Replace(dir, one, two, 1)
		if to == dir {
			to = strings.Replace(dir, two, one, 1)
		}
		set := req[to]
		set.Add("t", p)
		req[to] = set
	}
	if len(req) != 2 {
		t.Fatalf("before: %v", was)
	}
	resp, err := adm.AlterBrokerReplicaLogDirs(t.Context(), 1, req)
	if err != nil {
		t.Fatal(err)
	}
	resp.Each(func(r kadm.AlterReplicaLogDirsResponse) {
		if r.Err != nil {
			t.Errorf("%s-%d to %s: %v", r.Topic, r.Partition, r.Dir, r.Err)
		}
	})
	produce(50_000, 100_000)
	for moved := false; !moved; {
		if ctx.Err() != nil {
			t.Fatal("the replicas do not move")
		}
		now, _ := whereabouts(t, adm, 1)
		moved = len(now) == 4
		for p := range now {
			moved = moved && now[p] != was[p]
		}
	}
	if err := cl.Flush(ctx); err != nil {
		t.Fatal(err)
	}
	readBack(t, c, "t", 100_000)

	if err := c.StopNode(ctx, 1); err != nil {
		t.Fatal(err)
	}
	lost := filepath.Join(two, "n1")
	if err := os.Rename(lost, lost+".away"); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(lost, nil, 0o644); err != nil { // a file where a directory should be
		t.Fatal(err)
	}
	restart(t, c, 1)
	for ctx.Err() == nil {
		if now, failed := whereabouts(t, adm, 1); len(now) == 2 && fmt.Sprint(failed) == "["+lost+"]" {
			break
		}
	}
	cl.Close()
	stop(t, c)
	if err := os.Remove(lost); err != nil {
		t.Fatal(err)
	}
	if err := os.Rename(lost+".away", lost); err != nil {
		t.Fatal(err)
	}
	c = start(t, cfg)
	now, failed := whereabouts(t, kadm.NewClient(client(t, c)), 1)
	if len(now) != 4 || len(failed) > 0 {
		t.Errorf("with both directories again: %v, failed %v", now, failed)
	}
	readBack(t, c, "t", 100_000)
	stop(t, c)
}

// The metadata log has a separate directory, which gets no partitions.
func TestADirectoryForMetadata(t *testing.T) {
	t.Parallel()
	root := t.TempDir()
	meta := filepath.Join(root, "meta")
	c := start(t, serve.Config{Data: filepath.Join(root, "data"), Settings: map[string]string{"metadata.log.dir": meta}})
	cl := client(t, c)
	create(t, cl, "t", 3, 1)
	if err := cl.ProduceSync(t.Context(), &kgo.Record{Topic: "t", Value: []byte("x")}).FirstErr(); err != nil {
		t.Fatal(err)
	}
	if now, _ := whereabouts(t, kadm.NewClient(cl), 1); len(now) != 3 || now[0] != filepath.Join(root, "data", "n1") {
		t.Errorf("partitions are in %v", now)
	}
	for dir, want := range map[string]bool{meta: true, filepath.Join(root, "data"): false} {
		if _, err := os.Stat(filepath.Join(dir, "n1", "__cluster_metadata-0")); (err == nil) != want {
			t.Errorf("metadata log in %s: %v", dir, err)
		}
	}
	cl.Close()
	stop(t, c)
}
