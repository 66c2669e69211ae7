package serve_test

import (
	"context"
	"errors"
	"maps"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"trial/host/serve"
)

// When a log directory fails while the broker is running, only its replicas go offline. This test
// removes the directory, so that the next file in it cannot be created.
func TestALogDirectoryFailsUnderABroker(t *testing.T) {
	t.Parallel()
	root := t.TempDir()
	one, two := filepath.Join(root, "one"), filepath.Join(root, "two")
	settings := maps.Clone(quick)
	settings["replica.high.watermark.checkpoint.interval.ms"] = "50"
	c := start(t, serve.Config{Brokers: 1, Data: one + "," + two, Settings: settings})
	cl := client(t, c, kgo.RecordPartitioner(kgo.ManualPartitioner()))
	hasty := client(t, c, kgo.RecordPartitioner(kgo.ManualPartitioner())) // for writes that may fail
	adm := kadm.NewClient(cl)
	create(t, cl, "t", 4, 1)
	put := func(cl *kgo.Client, p int32) error {
		ctx := t.Context()
		if cl == hasty {
			short, cancel := context.WithTimeout(ctx, 200*time.Millisecond)
			defer cancel()
			ctx = short
		}
		return cl.ProduceSync(ctx, &kgo.Record{Topic: "t", Partition: p, Value: []byte("x")}).FirstErr()
	}
	for p := range int32(4) {
		if err := put(cl, p); err != nil {
			t.Fatal(err)
		}
	}
	was, _ := whereabouts(t, adm, 1)
	lost, left := filepath.Join(two, "n1"), filepath.Join(one, "n1")
	for end := time.Now().Add(10 * time.Second); ; { // the broker may create a file at the same time
		err := os.RemoveAll(lost)
		if err == nil {
			break
		} else if time.Now().After(end) {
			t.Fatal(err)
		}
	}
	var there, gone int32 = -1, -1
	for p, dir := range was {
		if dir == lost {
			gone = p
		} else {
			there = p
		}
	}
	for end := time.Now().Add(time.Minute); !leaderless(t, adm, was, lost); {
		if time.Now().After(end) {
			t.Fatal("the broker does not notice")
		}
		_ = put(hasty, gone) // causes a write of the high watermark
	}
	now, failed := whereabouts(t, adm, 1)
	if len(now) != 2 || len(failed) != 1 || failed[0] != lost {
		t.Errorf("partitions are in %v, failed directories are %q, want %s", now, failed, lost)
	}
	for p, dir := range was {
		by := cl
		if dir == lost {
			by = hasty
		}
		if err := put(by, p); (dir == lost) != (err != nil) {
			t.Errorf("t-%d in %s takes a record with error %v", p, dir, err)
		}
	}
	for _, x := range []struct {
		what, topic string
		partition   int32
		dir         string
		want        error
	}{
		{"to the failed directory", "t", there, lost, kerr.KafkaStorageError},
		{"from the failed directory", "t", gone, left, kerr.KafkaStorageError},
		{"to where it is", "t", there, left, nil},
		{"to no directory of the broker's", "t", there, root, kerr.LogDirNotFound},
		{"of a topic that is not there", "u", 0, left, kerr.UnknownTopicOrPartition},
	} {
		req := kadm.AlterReplicaLogDirsReq{}
		set := kadm.TopicsSet{}
		set.Add(x.topic, x.partition)
		req[x.dir] = set
		resp, err := adm.AlterBrokerReplicaLogDirs(t.Context(), 1, req)
		if err != nil {
			t.Fatal(err)
		}
		resp.Each(func(r kadm.AlterReplicaLogDirsResponse) {
			if !errors.Is(r.Err, x.want) {
				t.Errorf("a move %s: %v, want %v", x.what, r.Err, x.want)
			}
		})
		if len(resp) == 0 {
			t.Errorf("a move %s: no answer", x.what)
		}
	}
	cl.Close()
	hasty.Close()
	stop(t, c)
}

// leaderless reports whether no partition in the directory has a leader.
func leaderless(t *testing.T, adm *kadm.Client, where map[int32]string, dir string) bool {
	t.Helper()
	topics, err := adm.ListTopics(t.Context(), "t")
	if err != nil {
		t.Fatal(err)
	}
	for p, in := range where {
		if in == dir && topics["t"].Partitions[p].Leader >= 0 {
			return false
		}
	}
	return true
}
