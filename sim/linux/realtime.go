package linux

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	"trial/sim/linux/supervisor"
)

// realTime runs the programs as ordinary processes, and lets the cluster follow the clock of the host.
type realTime struct {
	w         *World
	start     time.Time
	dir       string
	dismiss   func() // ends the process that removes dir after a crash
	inbox     chan func()
	closed    chan struct{}
	all       sync.WaitGroup
	computers []*realComputer
	shared    *gateway // of localhost:9092
}

func newRealTime(w *World) (computers, error) {
	dir, err := os.MkdirTemp("", "simrun-try-")
	if err != nil {
		return nil, err
	}
	r := &realTime{w: w, start: time.Now().Add(-w.clusterTime()), dir: dir, dismiss: removeAfterCrash(dir), inbox: make(chan func(), 256), closed: make(chan struct{})}
	// A connection to this port may not show its machine, and then belongs to a node of its own.
	n, err := w.AddNode("localhost")
	if err != nil {
		r.close()
		return nil, err
	}
	r.shared = newGateway(r, n)
	if _, err := r.shared.open(sharedAddress, w.runningBroker); err != nil {
		w.notes = append(w.notes, Note{Text: fmt.Sprintf("another program has port %d, so localhost:%[1]d does not reach the cluster of this run", kafkaPort)})
	}
	return r, nil
}

func (r *realTime) now() time.Duration                   { return time.Since(r.start) }
func (r *realTime) report() (uint64, []string, []string) { return 0, nil, nil }

// post lets the goroutine of the world call f.
func (r *realTime) post(f func()) {
	select {
	case r.inbox <- f:
	case <-r.closed:
	}
}

func (r *realTime) run(until time.Duration) error {
	timer := time.NewTimer(0)
	defer timer.Stop()
	for {
		now := r.now()
		if err := r.w.sync(min(now, until)); err != nil || now >= until {
			return err
		}
		timer.Reset(min(until, time.Duration(r.w.live.NextAt())) - now)
		select {
		case f := <-r.inbox:
			r.w.later(f)
		case <-timer.C:
		}
	}
}

func (r *realTime) close() {
	close(r.closed)
	for _, c := range r.computers {
		c.endProcesses()
		c.gateway.close()
	}
	if r.shared != nil {
		r.shared.close()
	}
	r.all.Wait()
	_ = os.RemoveAll(r.dir)
	r.dismiss()
}

// realComputer is a folder and some processes of the host.
type realComputer struct {
	r         *realTime
	gateway   *gateway
	folder    folder
	listenAt  int
	processes []*realProcess
}

type realProcess struct {
	group
	pid   int
	ended chan struct{}
	over  bool // its machine was killed
}

func (r *realTime) add(m *Machine) (computer, error) {
	c := &realComputer{r: r, gateway: newGateway(r, m.Node), listenAt: m.Service.Port}
	r.computers = append(r.computers, c)
	if m.Replica > 1 || c.listenAt == 0 {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			return nil, err
		}
		c.listenAt = l.Addr().(*net.TCPAddr).Port
		_ = l.Close()
	} else if c.listens() {
		return nil, fmt.Errorf("%s needs port %d, but another program has it", m.name, c.listenAt)
	}
	if m.Service.Port != 0 {
		m.Listen(uint16(m.Service.Port), func(conn supervisor.Conn, _ netip.AddrPort) supervisor.Peer {
			return c.gateway.forward(conn, c.ownAddress())
		})
	}
	var err error
	c.folder, err = newFolder(filepath.Join(r.dir, m.name), m.Service, m.files())
	return c, err
}

func (c *realComputer) start(command supervisor.Command) (func(syscall.Signal), error) {
	program, err := supervisor.LookPath(command)
	if err != nil {
		return nil, err
	}
	cmd := &exec.Cmd{Path: program, Args: command.Args, Dir: c.folder.work, Env: append(command.Env, c.folder.variables()...)}
	p := &realProcess{ended: make(chan struct{})}
	var readers sync.WaitGroup
	for stream, to := range map[int]*io.Writer{1: &cmd.Stdout, 2: &cmd.Stderr} {
		out, in, err := os.Pipe()
		if err != nil {
			return nil, err
		}
		*to = in
		defer in.Close()
		c.r.all.Go(func() {
			select {
			case <-p.ended:
				time.Sleep(lastOutput)
			case <-c.r.closed:
			}
			_ = out.Close()
		})
		readers.Go(func() { c.copyLines(out, func(line string) { command.Output(stream, line) }) })
	}
	if p.group, err = startGroup(cmd); err != nil {
		close(p.ended)
		return nil, fmt.Errorf("%s: %w", program, err)
	}
	p.pid, c.processes = cmd.Process.Pid, append(c.processes, p)
	c.r.all.Go(func() {
		_ = cmd.Wait()
		p.release()
		close(p.ended)
		readers.Wait()
		c.r.post(func() {
			if c.processes = slices.DeleteFunc(c.processes, func(x *realProcess) bool { return x == p }); !p.over {
				command.Exited(statusOf(cmd.ProcessState))
			}
		})
	})
	return p.signal, nil
}

// lastOutput is how long the output of a process is read after its end. A process that has left its group may keep the pipe.
const lastOutput = time.Second

// longestRealLine is the length at which a line is split.
const longestRealLine = 256 << 10

func (c *realComputer) copyLines(from io.Reader, output func(string)) {
	for in := bufio.NewReaderSize(from, longestRealLine); ; {
		data, err := in.ReadSlice('\n')
		if line := string(data); line != "" {
			c.r.post(func() { output(strings.TrimSuffix(line, "\n")) })
		}
		if err != nil && err != bufio.ErrBufferFull {
			return
		}
	}
}

func statusOf(state *os.ProcessState) supervisor.Status {
	if s, ok := state.Sys().(syscall.WaitStatus); ok && s.Signaled() {
		return supervisor.Status{Signal: s.Signal()}
	}
	return supervisor.Status{Code: state.ExitCode()}
}

func (c *realComputer) endProcesses() {
	for _, p := range c.processes {
		p.over = true
		p.signalAll(syscall.SIGKILL)
		<-p.ended
	}
	c.processes = nil
}

func (c *realComputer) kill() []string {
	c.endProcesses()
	c.gateway.disconnect()
	lost, err := c.folder.reset()
	c.r.w.fail(err)
	return lost
}

func (c *realComputer) pause(on bool) {
	for _, p := range c.processes {
		p.pause(on)
	}
	for _, b := range c.gateway.bridges {
		b.flush()
	}
}

func (c *realComputer) ownAddress() string { return fmt.Sprint("127.0.0.1:", c.listenAt) }

func (c *realComputer) listens() bool {
	conn, err := net.DialTimeout("tcp", c.ownAddress(), 50*time.Millisecond)
	return err == nil && conn.Close() == nil
}

func (c *realComputer) powerFail() []supervisor.FileLoss       { return nil }
func (c *realComputer) install()                               {}
func (c *realComputer) assumeSynced(bool)                      {}
func (c *realComputer) dir() string                            { return c.folder.work }
func (c *realComputer) stall(int, time.Duration, func(string)) {}
func (c *realComputer) address(to string) string               { return c.gateway.address(to) }
func (c *realComputer) port() int                              { return c.listenAt }
func (c *realComputer) file(name string) string                { return filepath.Join(c.folder.root, name) }
func (c *realComputer) readFile(string) []byte                 { return nil }
func (c *realComputer) waiting() []string                      { return nil }
func (c *realComputer) tell(news)                              {}
