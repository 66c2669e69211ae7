package interop

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"trial/internal/machine/freeport"
	"trial/tests/internal/suite"
)

// tool runs one of Kafka's tools and returns its output. The arguments are passed in a
// file, because they may be too long for a command line.
func tool(t *testing.T, args ...string) (out, complaints string) {
	t.Helper()
	words := filepath.Join(t.TempDir(), "words")
	if err := os.WriteFile(words, []byte(strings.Join(args, "\n")), 0o644); err != nil {
		t.Fatal(err)
	}
	cmd := suite.Java(t, "@"+words)
	var stdout, stderr bytes.Buffer
	cmd.Stdout, cmd.Stderr = &stdout, &stderr
	if err := cmd.Run(); err != nil {
		t.Fatalf("%s: %v\n%s%s", args[0], err, tail(stdout.String()), tail(stderr.String()))
	}
	return stdout.String(), stderr.String()
}

func tail(s string) string {
	const most = 4000
	if len(s) > most {
		return "...\n" + s[len(s)-most:]
	}
	return s
}

// kafka is a cluster of Apache Kafka. Each node is a broker and a controller.
type kafka struct {
	t       *testing.T
	dirs    []string // log directory of each node
	first   int      // id of the first node
	dynamic bool     // the voters are stored in the metadata log (KIP-853), not in the configuration
	props   map[string]string
	cluster string
	addrs   []string // addresses of the client listeners
	control []string
	running []*exec.Cmd
	logs    []*bytes.Buffer // output of the nodes; read it only after they have ended
}

const (
	kafkaStart = 90 * time.Second
	kafkaStop  = 60 * time.Second
)

// newKafka creates a cluster with one node per directory. It does not start it.
func newKafka(t *testing.T, clusterID string, props map[string]string, dirs ...string) *kafka {
	t.Helper()
	k := &kafka{t: t, dirs: dirs, first: 1, props: props, cluster: clusterID, running: make([]*exec.Cmd, len(dirs))}
	ports := freeport.Addrs(t, 2*len(dirs))
	k.addrs, k.control = ports[:len(dirs)], ports[len(dirs):]
	t.Cleanup(k.kill)
	return k
}

// config writes the server.properties of a node.
func (k *kafka) config(i int) string {
	k.t.Helper()
	quorum := "controller.quorum.bootstrap.servers=" + strings.Join(k.control, ",")
	if !k.dynamic {
		var voters []string
		for j, addr := range k.control {
			voters = append(voters, fmt.Sprintf("%d@%s", k.first+j, addr))
		}
		quorum = "controller.quorum.voters=" + strings.Join(voters, ",")
	}
	replicas := 1
	if len(k.dirs) >= 3 {
		replicas = 3
	}
	var b strings.Builder
	fmt.Fprintf(&b, `process.roles=broker,controller
node.id=%d
%s
listeners=PLAINTEXT://%s,CONTROLLER://%s
controller.listener.names=CONTROLLER
listener.security.protocol.map=CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT
inter.broker.listener.name=PLAINTEXT
log.dirs=%s
offsets.topic.num.partitions=3
offsets.topic.replication.factor=%[6]d
transaction.state.log.num.partitions=3
transaction.state.log.replication.factor=%[6]d
transaction.state.log.min.isr=1
group.initial.rebalance.delay.ms=0
log.initial.task.delay.ms=500
`, k.first+i, quorum, k.addrs[i], k.control[i], k.dirs[i], replicas)
	for name, value := range k.props {
		fmt.Fprintf(&b, "%s=%s\n", name, value)
	}
	path := filepath.Join(k.t.TempDir(), "server.properties")
	if err := os.WriteFile(path, []byte(b.String()), 0o644); err != nil {
		k.t.Fatal(err)
	}
	return path
}

// format formats the directories (kafka-storage format).
func (k *kafka) format() {
	k.t.Helper()
	for i := range k.dirs {
		args := []string{"kafka.tools.StorageTool", "format", "-t", k.cluster, "-c", k.config(i)}
		if k.dynamic {
			args = append(args, "--standalone")
		}
		tool(k.t, args...)
	}
}

// start starts the nodes and waits until they accept connections.
func (k *kafka) start() {
	k.t.Helper()
	k.logs = make([]*bytes.Buffer, len(k.dirs))
	ended := make(chan int, len(k.dirs))
	for i := range k.dirs {
		k.run(i, ended)
	}
	ctx, cancel := context.WithTimeout(k.t.Context(), kafkaStart)
	defer cancel()
	for _, addr := range k.addrs {
		for {
			c, err := net.Dial("tcp", addr)
			if err == nil {
				_ = c.Close()
				break
			}
			select {
			case i := <-ended:
				k.t.Fatalf("Kafka's node %d ends instead of serving:\n%s", i+1, tail(k.logs[i].String()))
			case <-ctx.Done():
				k.t.Fatalf("Kafka does not listen on %s after %s", addr, kafkaStart)
			case <-time.After(50 * time.Millisecond):
			}
		}
	}
}

// run starts a node. When its process has ended, its number is sent to ended.
func (k *kafka) run(i int, ended chan<- int) {
	k.t.Helper()
	cmd := suite.Java(k.t, "-Xmx512m", "kafka.Kafka", k.config(i))
	log := &bytes.Buffer{}
	cmd.Stdout, cmd.Stderr = log, log
	if err := cmd.Start(); err != nil {
		k.t.Fatal(err)
	}
	k.logs[i], k.running[i] = log, cmd
	go func() {
		_ = cmd.Wait()
		ended <- i
	}()
}

// signal sends a signal to all nodes and waits until they have ended.
func (k *kafka) signal(s os.Signal) {
	for _, cmd := range k.running {
		if cmd != nil {
			_ = cmd.Process.Signal(s)
		}
	}
	for i, cmd := range k.running {
		for cmd != nil && !errors.Is(cmd.Process.Signal(syscall.Signal(0)), os.ErrProcessDone) {
			time.Sleep(10 * time.Millisecond)
		}
		k.running[i] = nil
	}
}

func (k *kafka) stop() { k.signal(syscall.SIGTERM) }
func (k *kafka) kill() { k.signal(syscall.SIGKILL) }
