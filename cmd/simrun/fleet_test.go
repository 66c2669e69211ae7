package main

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

	"trial/internal/cli"
	"trial/internal/freeport"
	"trial/internal/lessgc"
)

// If this environment variable is set, the test binary runs as the simrun command.
const asCommand = "SIMRUN_TEST_IS_COMMAND"

// TestMain lets tests start simrun processes without building the command. Such a process
// ends when its parent process ends for any reason, because its standard input is closed.
func TestMain(m *testing.M) {
	if os.Getenv(asCommand) == "" {
		lessgc.Set()
		code := m.Run()
		_ = os.RemoveAll(appFolder)
		os.Exit(code)
	}
	go func() {
		_, _ = io.Copy(io.Discard, os.Stdin)
		os.Exit(cli.ExitFail)
	}()
	main()
}

// controllerPort is the distance from the port of a peer to that of its controller.
const controllerPort = 1000

// fleet is a cluster in which each broker is a process.
type fleet struct {
	t     testing.TB
	args  []string // arguments of all brokers
	own   []string // further arguments by node, from 1; nil for none
	peers []string
	dir   string
	procs []*process // by node, from 1
}

type process struct {
	cmd    *exec.Cmd
	serves chan struct{} // closed when the broker reports that it is serving
	ended  chan struct{} // closed after the process has ended and code is set
	code   int
}

// newFleet creates a cluster of n brokers. It does not start them.
func newFleet(t testing.TB, n int, args ...string) *fleet {
	t.Helper()
	f := &fleet{t: t, dir: t.TempDir(), procs: make([]*process, n+1), peers: freeport.Addrs(t, n, controllerPort)}
	f.args = append([]string{"serve", "--peers", strings.Join(f.peers, ","), "--data", filepath.Join(f.dir, "data")}, args...)
	t.Cleanup(func() {
		for node, p := range f.procs {
			if p != nil {
				f.kill(node)
			}
			if t.Failed() && node > 0 {
				log, _ := os.ReadFile(f.log(node))
				t.Logf("node %d said\n%s", node, tail(string(log)))
			}
		}
	})
	return f
}

func (f *fleet) log(node int) string { return filepath.Join(f.dir, fmt.Sprintf("log-%d", node)) }

// start starts a broker that is not running.
func (f *fleet) start(node int) {
	f.t.Helper()
	p := &process{serves: make(chan struct{}), ended: make(chan struct{})}
	args := append([]string{f.args[0], "--node", fmt.Sprint(node)}, f.args[1:]...)
	if f.own != nil {
		args = append(args, f.own[node])
	}
	p.cmd = exec.Command(os.Args[0], args...)
	p.cmd.Env = append(os.Environ(), asCommand+"=1")
	log, err := os.OpenFile(f.log(node), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644)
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
		if n, _ := out.Read(line); string(line[:n]) == "serving "+f.peers[node-1]+"\n" {
			close(p.serves)
		}
		_, _ = io.Copy(io.Discard, out)
		_ = p.cmd.Wait() // the exit code is enough
		p.code = p.cmd.ProcessState.ExitCode()
	}()
}

// kill ends a broker like kill -9.
func (f *fleet) kill(node int) {
	_ = f.procs[node].cmd.Process.Kill() // fails if the process has already ended
	<-f.procs[node].ended
}

// stop sends SIGTERM to brokers at the same time. Each must end with a controlled
// shutdown.
func (f *fleet) stop(ctx context.Context, nodes ...int) {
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

// await waits until brokers are serving.
func (f *fleet) await(ctx context.Context, nodes ...int) {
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

// waitLimit is the limit for one wait in a test. A test that reaches it fails.
const waitLimit = time.Minute
