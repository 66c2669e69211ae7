package serve_test

import (
	"context"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"trial/host/serve"
	"trial/internal/machine/freeport"
)

// peersOn returns peers with free ports.
func peersOn(t *testing.T, n int) []serve.Peer {
	t.Helper()
	peers, err := serve.ParsePeers(strings.Join(freeport.Addrs(t, n, 1000), ",")) // a controller's port is 1000 higher
	if err != nil {
		t.Fatal(err)
	}
	return peers
}

// startNodes starts nodes of one cluster at the same time, as separate processes would.
func startNodes(t *testing.T, cfg serve.Config, ids ...int32) []*serve.Cluster {
	t.Helper()
	nodes := make([]*serve.Cluster, len(ids))
	errs := make([]error, len(ids))
	var all sync.WaitGroup
	for i, id := range ids {
		own := cfg
		own.Node = id
		all.Go(func() { nodes[i], errs[i] = serve.Start(t.Context(), own) })
	}
	all.Wait()
	for i, err := range errs {
		if err != nil {
			t.Errorf("node %d: %v", ids[i], err)
		} else {
			t.Cleanup(nodes[i].KillAll)
		}
	}
	if t.Failed() {
		t.FailNow()
	}
	return nodes
}

// The nodes share only the list of peers and, on one machine, the parent directory of their data. A
// fourth node joins with a longer list that the others do not have.
func TestNodesFindEachOther(t *testing.T) {
	t.Parallel()
	peers := peersOn(t, 4)
	cfg := serve.Config{Peers: peers[:3], Data: t.TempDir(), Racks: []string{"a", "b", "c"}, Settings: quick}
	nodes := startNodes(t, cfg, 1, 2, 3)
	grown := cfg
	grown.Peers, grown.Racks = peers, nil
	nodes = append(nodes, startNodes(t, grown, 4)...)
	cl := client(t, nodes[0], kgo.DefaultProduceTopic("t"))
	create(t, cl, "t", 4, 4)
	md, err := kadm.NewClient(client(t, nodes[3])).BrokerMetadata(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, b := range md.Brokers {
		rack := "none"
		if b.Rack != nil {
			rack = *b.Rack
		}
		got = append(got, fmt.Sprintf("%d %s:%d %s", b.NodeID, b.Host, b.Port, rack))
	}
	want := fmt.Sprintf("[1 %s a 2 %s b 3 %s c 4 %s none]", peers[0].Addr(), peers[1].Addr(), peers[2].Addr(), peers[3].Addr())
	if fmt.Sprint(got) != want || md.Cluster != nodes[0].ClusterID() {
		t.Errorf("cluster %s has %v, want %s", md.Cluster, got, want)
	}
	if err := cl.ProduceSync(t.Context(), &kgo.Record{Value: numbered(nil, 0)}).FirstErr(); err != nil {
		t.Fatal(err)
	}
	cl.Close()
	var all sync.WaitGroup
	for _, n := range nodes {
		all.Go(func() {
			if err := n.Stop(t.Context()); err != nil {
				t.Error(err)
			}
		})
	}
	all.Wait()

	// One process can run the cluster with the same directories.
	c := start(t, serve.Config{Data: cfg.Data, Settings: quick})
	if len(c.IDs()) != 4 || c.ClusterID() != nodes[0].ClusterID() {
		t.Errorf("in one process it is cluster %s of %v", c.ClusterID(), c.IDs())
	}
	readBack(t, c, "t", 1)
	stop(t, c)
}

func TestANodeOfAnotherClusterIsRefused(t *testing.T) {
	t.Parallel()
	peers := peersOn(t, 3)
	alone := serve.Config{Peers: peers[:1], Node: 1, Data: t.TempDir(), Settings: quick}

	// A node that waits for its cluster finds another cluster at the address of a peer.
	early := make(chan error)
	go func() {
		c, err := serve.Start(t.Context(), serve.Config{Peers: peers, Node: 3, Data: t.TempDir(), Settings: quick})
		if err == nil {
			c.KillAll()
		}
		early <- err
	}()
	c := startNodes(t, alone, 1)[0]
	refused := func(name string, err error, want string) {
		t.Helper()
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: error is %v, must say %q", name, err, want)
		}
	}
	theirs := fmt.Sprintf("node 1 at %s belongs to cluster %s, but this node belongs to", peers[0].Addr(), c.ClusterID())
	refused("one that was there before", <-early, theirs)

	try := func(change func(*serve.Config)) error {
		cfg := alone
		change(&cfg)
		ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
		defer cancel()
		c, err := serve.Start(ctx, cfg)
		if err == nil {
			c.KillAll()
		}
		return err
	}
	refused("one that comes later", try(func(c *serve.Config) { c.Peers, c.Node, c.Data = peers, 2, t.TempDir() }), theirs)
	refused("the same node again", try(func(*serve.Config) {}), "in use by another process")
	refused("with other data", try(func(c *serve.Config) { c.Data = t.TempDir() }), "does this node, or another program")
	stop(t, c)

	moved := func(c *serve.Config) { c.Peers = []serve.Peer{peers[1]}; c.Peers[0].ID = 1 }
	refused("moved", try(moved), "belongs to cluster "+c.ClusterID()+", not to cluster")
	if err := try(func(cfg *serve.Config) { moved(cfg); cfg.ClusterID = c.ClusterID() }); err != nil {
		t.Errorf("moved, with its cluster id: %v", err)
	}
	refused("the directory of another node", try(func(c *serve.Config) { c.Peers, c.Node, c.Data = peers, 2, c.Data+"/n1" }), "belongs to node 1, not to node 2")

	all := serve.Config{Peers: peers, Data: t.TempDir(), Settings: quick}
	for _, c := range startNodes(t, all, 1, 2, 3) {
		all.ClusterID = c.ClusterID()
		c.KillAll()
	}
	all.Peers, all.Node = peers[1:], 2
	refused("a voter is not there", try(func(c *serve.Config) { *c = all }), "node 1 is not one of the peers")
}

// A node with a new disk gets the voters from running peers.
func TestANewNodeGetsTheVotersFromItsPeers(t *testing.T) {
	t.Parallel()
	cfg := serve.Config{Data: t.TempDir(), Settings: quick}
	c := start(t, cfg) // a quorum of one
	cfg.ClusterID = c.ClusterID()
	stop(t, c)
	cfg.Peers = peersOn(t, 3)
	one := startNodes(t, cfg, 1)[0]
	two := startNodes(t, cfg, 2)[0]
	state, err := os.ReadFile(filepath.Join(two.Dirs(2)[0], "__cluster_metadata-0", "quorum-state"))
	if err != nil || !strings.Contains(string(state), `"currentVoters":[{"voterId":1}]`) {
		t.Errorf("node 2 takes the quorum for %s, %v", state, err)
	}
	stop(t, two)
	stop(t, one)
}

// A separate process serves a log directory of Apache Kafka for its node, whatever the node's id
// is.
func TestASeparateProcessServesALogDirectoryOfKafka(t *testing.T) {
	t.Parallel()
	cfg := serve.Config{Data: t.TempDir(), Peers: peersOn(t, 1), Node: 0, ClusterID: "4L6g3nShT-eMCtK--X86sw", Settings: quick}
	cfg.Peers[0].ID = 0
	write(t, filepath.Join(cfg.Data, "meta.properties"), "#\nnode.id=0\ndirectory.id=EOjVuX6DbRBQvqf17Q6IFA\nversion=1\ncluster.id="+cfg.ClusterID+"\n")
	c := startNodes(t, cfg, 0)[0]
	if dirs := c.Dirs(0); len(dirs) != 1 || dirs[0] != cfg.Data {
		t.Errorf("node 0 is in %v", dirs)
	}
	create(t, client(t, c), "t", 1, 1)
	stop(t, c)
}

func TestTheListenAddressOfANode(t *testing.T) {
	t.Parallel()
	one := peersOn(t, 1)
	own := serve.Config{Peers: one, Node: 1, Settings: quick}
	for _, x := range []struct {
		host, listen, want string
	}{
		{"localhost", "", ""},
		{"192.0.2.1", "", "not an address of this machine"}, // of no machine (RFC 5737)
		{"localhost", fmt.Sprintf("0.0.0.0:%d", one[0].Port), ""},
		{"no.such.host.invalid", "", "set the address to listen on"},
		{"localhost", "0.0.0.0", "host:port"},
	} {
		cfg := own
		cfg.Peers = []serve.Peer{one[0]}
		cfg.Peers[0].Host, cfg.Listen, cfg.Data = x.host, x.listen, t.TempDir()
		c, err := serve.Start(t.Context(), cfg)
		if err == nil {
			conn, err := net.Dial("tcp", fmt.Sprintf("127.0.0.1:%d", one[0].Port))
			if err != nil {
				t.Errorf("%s, %s: %v", x.host, x.listen, err)
			} else {
				_ = conn.Close()
			}
			c.KillAll()
		}
		if x.want == "" && err != nil || x.want != "" && (err == nil || !strings.Contains(err.Error(), x.want)) {
			t.Errorf("%s, listening on %q: error is %v, must say %q", x.host, x.listen, err, x.want)
		}
	}
}
