package serve_test

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"trial/host/serve"
)

// Directories with a meta.properties belong to the nodes that these files name, wherever the
// directories are, as in Kafka's log.dirs.
func TestLogDirectoriesOfNodes(t *testing.T) {
	t.Parallel()
	root := t.TempDir()
	c := start(t, serve.Config{Brokers: 3, Data: root, Settings: quick})
	id := c.ClusterID()
	cl := client(t, c, kgo.DefaultProduceTopic("t"))
	create(t, cl, "t", 3, 3)
	var all []*kgo.Record
	for i := range uint64(100) {
		all = append(all, &kgo.Record{Value: numbered(nil, i)})
	}
	if err := cl.ProduceSync(t.Context(), all...).FirstErr(); err != nil {
		t.Fatal(err)
	}
	cl.Close()
	stop(t, c)
	if c, err := serve.Start(t.Context(), serve.Config{Data: root, Brokers: 2}); err == nil || !strings.Contains(err.Error(), "the data directory has 3 nodes, but 2 brokers do not include node 3") {
		if c != nil {
			c.KillAll()
		}
		t.Errorf("fewer brokers than voters: %v", err)
	}
	moved := []string{filepath.Join(root, "x"), filepath.Join(root, "y"), filepath.Join(root, "z")}
	for i, from := range []string{"n2", "n3", "n1"} {
		if err := os.Rename(filepath.Join(root, from), moved[i]); err != nil {
			t.Fatal(err)
		}
	}
	cfg := serve.Config{Data: strings.Join(moved, ","), Settings: quick}
	c = start(t, cfg)
	if got := c.Dirs(1); c.ClusterID() != id || !slices.Equal(c.IDs(), []int32{1, 2, 3}) || !slices.Equal(got, moved[2:]) {
		t.Errorf("cluster %s has nodes %v, node 1 in %s", c.ClusterID(), c.IDs(), got)
	}
	readBack(t, c, "t", 100)
	stop(t, c)

	for _, x := range []struct {
		name, data, want string
		brokers          int
	}{
		{"a voter is missing", moved[0] + "," + moved[1], "the data of node 1 is missing", 0},
		{"another number of brokers", cfg.Data, "belong to 3 nodes", 4},
		{"nobody's", cfg.Data + "," + t.TempDir(), "to which of the 3 nodes", 0},
	} {
		c, err := serve.Start(t.Context(), serve.Config{Data: x.data, Brokers: x.brokers})
		if err == nil {
			c.KillAll()
			t.Fatalf("%s: it starts", x.name)
		}
		if !strings.Contains(err.Error(), x.want) {
			t.Errorf("%s: error is %q, must say %q", x.name, err, x.want)
		}
	}
}

// Kafka's nodes can have any ids. A directory that was only formatted has only a meta.properties. A
// second, new directory belongs to the only node.
func TestAFormattedDirectoryIsServedAsItsNode(t *testing.T) {
	t.Parallel()
	dir, second := t.TempDir(), t.TempDir()
	write(t, filepath.Join(dir, "meta.properties"), "#\nnode.id=0\ndirectory.id=EOjVuX6DbRBQvqf17Q6IFA\nversion=1\ncluster.id=4L6g3nShT-eMCtK--X86sw\n")
	cfg := serve.Config{Data: dir + "," + second}
	c := start(t, cfg)
	create(t, client(t, c), "t", 2, 1)
	where := map[int32]string{}
	for end := time.Now().Add(10 * time.Second); len(where) < 2 && time.Now().Before(end); {
		where, _ = whereabouts(t, kadmOf(t, c), 0) // the broker creates them when it gets the metadata
	}
	if c.ClusterID() != "4L6g3nShT-eMCtK--X86sw" || !slices.Equal(c.IDs(), []int32{0}) || len(where) != 2 || where[0] == where[1] {
		t.Errorf("cluster %s has nodes %v and partitions in %v", c.ClusterID(), c.IDs(), where)
	}
	if err := c.Kill(1); err == nil || !strings.Contains(err.Error(), "there are [0]") {
		t.Errorf("Kill(1): %v", err)
	}
	if c, err := serve.Start(t.Context(), serve.Config{Data: dir}); err == nil || !strings.Contains(err.Error(), "in use by another process") {
		if c != nil {
			c.KillAll()
		}
		t.Errorf("a second cluster there: %v", err)
	}
	stop(t, c)
	if _, err := os.Stat(filepath.Join(dir, ".lock")); !os.IsNotExist(err) {
		t.Errorf("the lock is left behind: %v", err)
	}
	c = start(t, cfg)
	if where, _ := whereabouts(t, kadmOf(t, c), 0); len(where) != 2 {
		t.Errorf("after a restart there are partitions in %v", where)
	}
	stop(t, c)
}

// With more brokers than before the voters of the metadata quorum stay the same. Without a
// configured number all existing brokers are started.
func TestTheNumberOfBrokersComesFromTheData(t *testing.T) {
	t.Parallel()
	cfg := serve.Config{Data: t.TempDir(), Settings: quick}
	for _, x := range []struct{ brokers, want int }{{0, 1}, {3, 3}, {0, 3}} {
		cfg.Brokers = x.brokers
		c := start(t, cfg)
		if len(c.IDs()) != x.want {
			t.Errorf("%d brokers asked for, there are %v", x.brokers, c.IDs())
		}
		state, err := os.ReadFile(filepath.Join(c.Dirs(1)[0], "__cluster_metadata-0", "quorum-state"))
		if err != nil || !strings.Contains(string(state), `"currentVoters":[{"voterId":1}]`) {
			t.Errorf("with %d brokers the quorum is %s, %v", x.want, state, err)
		}
		stop(t, c)
	}
}
