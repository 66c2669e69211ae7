package interop

import (
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"testing"

	"trial/host/serve"
	"trial/internal/machine/freeport"
)

// If the environment variable asNode is set, the test binary runs as a node of a cluster.
// The value contains the node id, the peers and the data directory, separated by spaces.
const asNode = "INTEROP_NODE"

// TestMain lets tests run brokers as processes, so that they can be killed. Such a process
// ends when its parent process ends for any reason, because its standard input is closed.
func TestMain(m *testing.M) {
	if words := strings.Fields(os.Getenv(asNode)); len(words) == 3 {
		if err := serveNode(words[0], words[1], words[2]); err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
		return
	}
	os.Exit(m.Run())
}

func serveNode(id, peers, data string) error {
	node, err := strconv.ParseInt(id, 10, 32)
	if err != nil {
		return err
	}
	cfg := serve.Config{Node: int32(node), Data: data, Settings: map[string]string{
		"broker.session.timeout.ms": "1500", "broker.heartbeat.interval.ms": "300", "controller.quorum.fetch.timeout.ms": "1000",
		"group.streams.session.timeout.ms": "6000", "group.streams.min.session.timeout.ms": "6000",
		"group.streams.heartbeat.interval.ms": "500", "group.streams.min.heartbeat.interval.ms": "500",
		"controller.quorum.election.timeout.ms": "500", "default.replication.factor": "3", "min.insync.replicas": "2"}}
	if cfg.Peers, err = serve.ParsePeers(peers); err != nil {
		return err
	}
	c, err := serve.Start(context.Background(), cfg)
	if err != nil {
		return err
	}
	_, err = io.Copy(io.Discard, os.Stdin)
	c.KillAll()
	return err
}

// nodes is a cluster of three processes.
type nodes struct {
	t       *testing.T
	peers   string
	addrs   []string
	data    string
	running [3]*exec.Cmd
}

func startNodes(t *testing.T) *nodes {
	t.Helper()
	n := &nodes{t: t, data: t.TempDir(), addrs: freeport.Addrs(t, 3, 1000)} // a controller's port is 1000 higher
	n.peers = strings.Join(n.addrs, ",")
	t.Cleanup(func() {
		for node := range n.running {
			n.kill(node)
		}
	})
	for node := range n.running {
		n.start(node)
	}
	return n
}

// start starts a node that is not running.
func (n *nodes) start(node int) {
	n.t.Helper()
	cmd := exec.Command(os.Args[0])
	cmd.Env = append(os.Environ(), fmt.Sprintf("%s=%d %s %s", asNode, node+1, n.peers, n.data))
	cmd.Stderr = n.t.Output()
	if _, err := cmd.StdinPipe(); err != nil { // stays open while this process runs
		n.t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		n.t.Fatal(err)
	}
	n.running[node] = cmd
}

// kill ends a node like kill -9.
func (n *nodes) kill(node int) {
	if n.running[node] == nil {
		return
	}
	_ = n.running[node].Process.Kill() // fails if the process has already ended
	_ = n.running[node].Wait()
}
