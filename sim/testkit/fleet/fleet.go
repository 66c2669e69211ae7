// Package fleet (internal) runs a cluster in which each broker is a process of simrun serve, and kills them under load.
//
// Not here: the build of the program.
package fleet

import (
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"trial/internal/cli"
	"trial/internal/machine/freeport"
	"trial/sim/testkit/trytest"
)

// ControllerPort is the distance from the port of a peer to that of its controller.
const ControllerPort = 1000

// Fleet is a cluster in which each broker is a process.
type Fleet struct {
	program string
	t       testing.TB
	args    []string // arguments of all brokers
	Own     []string // further arguments by node, from 1; nil for none
	Peers   []string // the addresses of the brokers
	dir     string
	procs   []*process // by node, from 1
}

type process struct {
	cmd    *exec.Cmd
	serves chan struct{} // closed when the broker reports that it is serving
	ended  chan struct{} // closed after the process has ended and code is set
	code   int
}

// New creates a cluster of n brokers. It does not start them.
func New(t testing.TB, program string, n int, args ...string) *Fleet {
	t.Helper()
	f := &Fleet{program: program, t: t, dir: t.TempDir(), procs: make([]*process, n+1), Peers: freeport.Addrs(t, n, ControllerPort)}
	f.args = append([]string{"serve", "--attached", "--peers", strings.Join(f.Peers, ","), "--data", filepath.Join(f.dir, "data")}, args...)
	t.Cleanup(func() {
		for node, p := range f.procs {
			if p != nil {
				f.Kill(node)
			}
			if t.Failed() && node > 0 {
				log, _ := os.ReadFile(f.Log(node))
				t.Logf("node %d said\n%s", node, trytest.Tail(string(log)))
			}
		}
	})
	return f
}

// Log returns the file with the log of a broker.
func (f *Fleet) Log(node int) string { return filepath.Join(f.dir, fmt.Sprintf("log-%d", node)) }

// Start starts a broker that is not running.
func (f *Fleet) Start(node int) {
	f.t.Helper()
	p := &process{serves: make(chan struct{}), ended: make(chan struct{})}
	args := append([]string{f.args[0], "--node", fmt.Sprint(node)}, f.args[1:]...)
	if f.Own != nil {
		args = append(args, f.Own[node])
	}
	p.cmd = exec.Command(f.program, args...)
	log, err := os.OpenFile(f.Log(node), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644)
	if err != nil {
		f.t.Fatal(err)
	}
	defer log.Close()
	p.cmd.Stderr = log
	if _, err := p.cmd.StdinPipe(); err != nil { // stays open while this process runs
		f.t.Fatal(err)
	}
	out, err := p.cmd.StdoutPipe()
	if err != nil {
		f.t.Fatal(err)
	}
	if err := p.cmd.Start(); err != nil {
		f.t.Fatal(err)
	}
	f.procs[node] = p
	go func() {
		defer close(p.ended)
		line := make([]byte, 100)
		if n, _ := out.Read(line); string(line[:n]) == "serving "+f.Peers[node-1]+"\n" {
			close(p.serves)
		}
		_, _ = io.Copy(io.Discard, out)
		_ = p.cmd.Wait() // the exit code is enough
		p.code = p.cmd.ProcessState.ExitCode()
	}()
}

// Kill ends a broker like kill -9.
func (f *Fleet) Kill(node int) {
	_ = f.procs[node].cmd.Process.Kill() // fails if the process has already ended
	<-f.procs[node].ended
}

// Stop sends SIGTERM to brokers at the same time. Each must end with a controlled
// shutdown.
func (f *Fleet) Stop(ctx context.Context, nodes ...int) {
	f.t.Helper()
	for _, node := range nodes {
		if err := f.procs[node].cmd.Process.Signal(syscall.SIGTERM); err != nil {
			f.t.Errorf("node %d: %v", node, err)
		}
	}
	for _, node := range nodes {
		p := f.procs[node]
		select {
		case <-p.ended:
		case <-ctx.Done():
			f.t.Fatalf("node %d does not end on SIGTERM", node)
		}
		marker := filepath.Join(f.dir, "data", fmt.Sprintf("n%d", node), ".kafka_cleanshutdown")
		if _, err := os.Stat(marker); err != nil || p.code != cli.ExitPass {
			f.t.Errorf("node %d ends on SIGTERM with exit code %d, clean: %v", node, p.code, err == nil)
		}
	}
}

// Await waits until brokers are serving.
func (f *Fleet) Await(ctx context.Context, nodes ...int) {
	f.t.Helper()
	for _, node := range nodes {
		select {
		case <-f.procs[node].serves:
		case <-f.procs[node].ended:
			f.t.Fatalf("node %d ended with exit code %d", node, f.procs[node].code)
		case <-ctx.Done():
			f.t.Fatalf("node %d does not serve: %v", node, ctx.Err())
		}
	}
}

// WaitLimit is the limit for one wait in a test. A test that reaches it fails.
const WaitLimit = time.Minute

// FastFailureDetection are options with short timeouts, so that a dead broker is detected quickly.
var FastFailureDetection = []string{"--set", "broker.session.timeout.ms=1500", "--set", "broker.heartbeat.interval.ms=300",
	"--set", "controller.quorum.fetch.timeout.ms=1000", "--set", "controller.quorum.election.timeout.ms=500"}

// Client returns a client of the cluster, which ends with the test.
func (f *Fleet) Client(opts ...kgo.Opt) *kgo.Client {
	f.t.Helper()
	cl, err := kgo.NewClient(append([]kgo.Opt{kgo.SeedBrokers(f.Peers...), kgo.MetadataMinAge(50 * time.Millisecond), kgo.DisableClientMetrics()}, opts...)...)
	if err != nil {
		f.t.Fatal(err)
	}
	f.t.Cleanup(cl.Close)
	return cl
}

// QuickSettings returns the configs of brokers whose failovers and rebalances take about a second.
func QuickSettings() map[string]string {
	return map[string]string{
		"broker.session.timeout.ms": "1000", "broker.heartbeat.interval.ms": "200", "replica.lag.time.max.ms": "2000",
		"controller.quorum.fetch.timeout.ms": "1000", "controller.quorum.election.timeout.ms": "300",
		"group.initial.rebalance.delay.ms": "0", "group.min.session.timeout.ms": "500", "offsets.topic.num.partitions": "2", "transaction.state.log.num.partitions": "2",
	}
}
