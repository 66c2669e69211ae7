package command

import (
	"bufio"
	"context"
	"encoding/binary"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"trial/internal/cli"
	"trial/internal/testkit/tier"
)

// Under the name java, the test binary also plays the agent of a JVM. examples/programs has the tests with real ones.
func init() {
	if m := regexp.MustCompile(`jdwp=\S*address=([\d.:]+)`).FindStringSubmatch(os.Getenv("JAVA_TOOL_OPTIONS")); m != nil && filepath.Base(os.Args[0]) == "java" {
		go playJDWP(fatal(net.Listen("tcp", m[1])))
	}
}

const jdwpHandshake = "JDWP-Handshake"

// The commands of that agent. It responds to each with its clock.
const jdwpResume, jdwpClock, jdwpSleep = 0x0109, 0x0101, 0x0906

func writePacket(w io.Writer, flags byte, command uint16, data ...byte) {
	_, _ = w.Write(append([]byte{0, 0, 0, byte(11 + len(data)), 0, 0, 0, 1, flags, byte(command >> 8), byte(command)}, data...))
}

func readPacket(r io.Reader) (command uint16, data []byte, err error) {
	header := make([]byte, 11)
	_, err = io.ReadFull(r, header)
	if err != nil {
		return 0, nil, err
	}
	data = make([]byte, header[3]-11)
	_, err = io.ReadFull(r, data)
	return binary.BigEndian.Uint16(header[9:]), data, err
}

// playJDWP reports a breakpoint of one thread five seconds after it was resumed. All threads go on.
func playJDWP(port net.Listener) {
	c := fatal(port.Accept())
	_, _ = io.CopyN(c, c, int64(len(jdwpHandshake)))
	event := func(policy, kind byte) {
		writePacket(c, 0, 0x4064, policy, 0, 0, 0, 1, kind, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1)
	}
	event(2, 90)
	for {
		command, _, err := readPacket(c)
		if err != nil {
			return
		} else if command == jdwpSleep {
			time.Sleep(200 * time.Millisecond)
		}
		writePacket(c, 0x80, 0, binary.BigEndian.AppendUint64(nil, uint64(time.Now().UnixNano()))...)
		if command == jdwpResume {
			time.AfterFunc(5*time.Second, func() { event(1, 2) })
		}
	}
}

// debugRun is simrun try --debug with such a service.
type debugRun struct {
	*testing.T
	lines  *bufio.Scanner
	keys   io.Writer
	cancel func()
	ended  chan error
}

func startDebugRun(t *testing.T, faults string) *debugRun {
	needVirtualTime(t)
	java := filepath.Join(t.TempDir(), "java")
	if os.Link(testBinary(), java) != nil {
		fatal(0, os.WriteFile(java, fatal(os.ReadFile(testBinary())), 0o755))
	}
	output, out := io.Pipe()
	in, keys := io.Pipe()
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	t.Cleanup(cancel)
	r, root := &debugRun{t, bufio.NewScanner(output), keys, cancel, make(chan error, 1)}, newRoot()
	root.SetArgs([]string{"try", "--debug=0", "--in", "orders", "--out", "invoices", "--replicas", "1", "--artifacts", "", "--faults", faults, "--", java, serviceFlag, "commit-first"})
	root.SetIn(in)
	root.SetOut(out)
	root.SetErr(out)
	go func() {
		err := root.ExecuteContext(ctx)
		r.ended <- err
		out.CloseWithError(err)
	}()
	return r
}

// await returns the first group of the next line that matches.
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

func (r *debugRun) end() error {
	for r.lines.Scan() {
		r.Log(r.lines.Text())
	}
	return <-r.ended
}

func TestTheRunStandsStillAtABreakpoint(t *testing.T) {
	tier.Need(t, tier.Long, "it runs processes for seconds")
	t.Parallel()
	r := startDebugRun(t, "brief: 0.5s kill app-1 after commit for 1s")
	address := r.await(`app-1 waits for a debugger at (127.0.0.1:\d+)`)
	fatal(net.Dial("tcp", address)).Close() // a probe of the port is no debugger
	c := fatal(net.Dial("tcp", address))
	defer c.Close()
	fmt.Fprint(c, jdwpHandshake)
	r.await("a debugger has attached")
	_, _ = io.CopyN(io.Discard, c, int64(len(jdwpHandshake)))
	read := func() []byte {
		_, data, err := readPacket(c)
		if err != nil {
			t.Fatal(err)
		}
		return data
	}
	ask := func(command uint16) time.Duration {
		writePacket(c, 0, command)
		return time.Duration(binary.BigEndian.Uint64(read()))
	}
	read()
	start := ask(jdwpResume)
	read()
	stop := ask(jdwpClock)
	r.await("app-1 has stopped")
	later := ask(jdwpClock)
	slept := ask(jdwpSleep)
	r.await("a request of the debugger has waited")
	if (stop-start).Round(time.Second) != 5*time.Second || later != stop || (slept-stop).Round(100*time.Millisecond) != 200*time.Millisecond {
		t.Errorf("after the start the clock has shown %v, %v and %v", stop-start, later-start, slept-start)
	}
	writePacket(c, 0, 0x0b03, 0, 0, 0, 0, 0, 0, 0, 1) // resumes the thread
	r.await("app-1 has restarted and waits for a debugger at " + address)
	fmt.Fprintln(r.keys)
	r.await("FAIL: at-least-once")
	r.await("the same failure has occurred with the debugger")
	err := r.end()
	if _, refused := net.Dial("tcp", address); err != cli.ErrVerdict || refused == nil {
		t.Errorf("the result is %v, and the port gives %v", err, refused)
	}
}

func TestAnInterruptEndsTheWaitForADebugger(t *testing.T) {
	t.Parallel()
	r := startDebugRun(t, "none")
	r.await("attach your IDE")
	r.cancel()
	r.await("INTERRUPTED")
	err := r.end()
	if err != cli.ErrInterrupted {
		t.Error(err)
	}
}

func TestDebuggingSaysWhatIsWrong(t *testing.T) {
	needVirtualTime(t)
	t.Parallel()
	taken := fatal(net.Listen("tcp", "127.0.0.1:0"))
	defer taken.Close()
	for flags, want := range map[string]string{
		"--debug":                  "app-1 has run no JVM, Node or Python",
		"--debug=70000":            "give a port from 1 to 65535",
		"--debug 5005":             "write the port as --debug=5005",
		"--debug --at end":         "needs a moment before the end",
		"--debug --at 1h":          "the run ends at",
		"--debug --on n1":          "which are app-1",
		"--debug --on app-1,app-2": "one machine at one moment",
		"--debug --at 1s --shell":  "leave out --shell",
		"--debug --real-time":      "needs virtual time",
		fmt.Sprint("--debug=", taken.Addr().(*net.TCPAddr).Port): "give another port",
	} {
		args := "try --in orders --out invoices --replicas 1 --faults none " + flags
		code, _, stderr := simrun(t, append(strings.Fields(args), "--", testBinary(), serviceFlag)...)
		expect(t, code, strings.Join(strings.Fields(stderr), " "), cli.ExitUsage, want)
	}
}
