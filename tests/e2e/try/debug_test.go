package try

import (
	"bufio"
	"encoding/binary"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"testing"
	"time"

	"trial/internal/cli"
	"trial/sim/testkit/testapp"
	"trial/sim/testkit/trytest"
	"trial/tests/internal/trials"
)

// debugRun is simrun try --debug with a service that plays the agent of a JVM.
type debugRun struct {
	*testing.T
	lines *bufio.Scanner
	keys  io.Writer
	cmd   *exec.Cmd
}

func startDebugRun(t *testing.T, faults string) *debugRun {
	java := filepath.Join(t.TempDir(), "java")
	if os.Link(trials.App(t), java) != nil {
		trytest.Must(0, os.WriteFile(java, trytest.Must(os.ReadFile(trials.App(t))), 0o755))
	}
	cmd := trials.Command(t, "try", "--debug=0", "--in", "orders", "--out", "invoices", "--replicas", "1", prompt, "--artifacts", "", "--faults", faults, "--", java, testapp.Service, "commit-first")
	keys, output := trytest.Must(cmd.StdinPipe()), trytest.Must(cmd.StdoutPipe())
	cmd.Stderr = cmd.Stdout
	trytest.Must(0, cmd.Start())
	limit := time.AfterFunc(2*time.Minute, func() { _ = cmd.Process.Kill() })
	t.Cleanup(func() { limit.Stop() })
	return &debugRun{t, bufio.NewScanner(output), keys, cmd}
}

// await waits for a line of output that matches the pattern, and returns its first submatch.
func (r *debugRun) await(pattern string) string {
	r.Helper()
	for r.lines.Scan() {
		r.Log(r.lines.Text())
		if m := regexp.MustCompile(pattern).FindStringSubmatch(r.lines.Text()); m != nil {
			return m[len(m)-1]
		}
	}
	r.Fatalf("no line matches %q: %v", pattern, r.lines.Err())
	return ""
}

// end returns the exit code.
func (r *debugRun) end() int {
	for r.lines.Scan() {
		r.Log(r.lines.Text())
	}
	_ = r.cmd.Wait()
	return r.cmd.ProcessState.ExitCode()
}

func TestADebuggerAttachesToARun(t *testing.T) {
	cases{"the run stands still at a breakpoint": stopAtABreakpoint, "an interrupt ends the wait for it": interruptTheWait}.run(t)
}

func stopAtABreakpoint(t *testing.T) {
	r := startDebugRun(t, "brief: 0.5s kill app-1 after commit for 1s")
	address := r.await(`app-1 waits for a debugger at (127.0.0.1:\d+)`)
	trytest.Must(net.Dial("tcp", address)).Close() // a probe of the port is no debugger
	c := trytest.Must(net.Dial("tcp", address))
	defer c.Close()
	fmt.Fprint(c, testapp.JDWPHandshake)
	r.await("a debugger attached")
	_, _ = io.CopyN(io.Discard, c, int64(len(testapp.JDWPHandshake)))
	read := func() []byte {
		_, data, err := testapp.ReadPacket(c)
		if err != nil {
			t.Fatal(err)
		}
		return data
	}
	ask := func(command uint16) time.Duration {
		testapp.WritePacket(c, 0, command)
		return time.Duration(binary.BigEndian.Uint64(read()))
	}
	read()
	start := ask(testapp.JDWPResume)
	read()
	stop := ask(testapp.JDWPClock)
	r.await("app-1 stopped")
	later := ask(testapp.JDWPClock)
	slept := ask(testapp.JDWPSleep)
	r.await("a debugger request had to wait")
	if (stop-start).Round(time.Second) != 5*time.Second || later != stop || (slept-stop).Round(100*time.Millisecond) != 200*time.Millisecond {
		t.Errorf("after the start the clock has shown %v, %v and %v", stop-start, later-start, slept-start)
	}
	testapp.WritePacket(c, 0, 0x0b03, 0, 0, 0, 0, 0, 0, 0, 1) // resumes the thread
	r.await("app-1 restarted and waits for a debugger at " + address)
	fmt.Fprintln(r.keys)
	r.await("FAIL: at-least-once")
	r.await("the same failure reproduced with the debugger")
	code := r.end()
	_, refused := net.Dial("tcp", address)
	if code != cli.ExitFail || refused == nil {
		t.Errorf("the exit code is %d, and the port gives %v", code, refused)
	}
}

func interruptTheWait(t *testing.T) {
	r := startDebugRun(t, "none")
	r.await("attach your IDE")
	trytest.Must(0, r.cmd.Process.Signal(os.Interrupt))
	r.await("INTERRUPTED")
	code := r.end()
	if code != cli.ExitSignal {
		t.Errorf("exit code %d", code)
	}
}
