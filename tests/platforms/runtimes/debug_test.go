package runtimes

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/textproto"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"trial/sim/testkit/trytest"
	"trial/tests/internal/example"
)

// The services get this session timeout, and each debugger waits longer at its breakpoint.
const session, longerThanSession = "6000", 7 * time.Second

// dialogue is a command that a test reads and answers.
type dialogue struct {
	*testing.T
	cmd    *exec.Cmd
	in     io.Writer
	out    io.Reader
	unread string
}

func converse(t *testing.T, dir, command string) *dialogue {
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	d := &dialogue{T: t, cmd: example.Command(ctx, t, dir, "exec "+command+" 2>&1")}
	d.in, d.out = example.Must(d.cmd.StdinPipe()), example.Must(d.cmd.StdoutPipe())
	example.Must(0, d.cmd.Start())
	t.Cleanup(func() {
		cancel()
		_ = d.cmd.Wait()
	})
	return d
}

// await returns the last group of the next match.
func (d *dialogue) await(pattern string) string {
	d.Helper()
	for buffer := make([]byte, 4096); ; {
		if m := regexp.MustCompile(pattern).FindStringSubmatchIndex(d.unread); m != nil {
			group := d.unread[m[len(m)-2]:m[len(m)-1]]
			d.Log(d.unread[:m[1]])
			d.unread = d.unread[m[1]:]
			return group
		}
		n, err := d.out.Read(buffer)
		d.unread += string(buffer[:n])
		if err != nil {
			d.Fatalf("want %q, got %v after:\n%s", pattern, err, d.unread)
		}
	}
}

func (d *dialogue) ask(line, pattern string) string {
	d.Helper()
	fmt.Fprintln(d.in, line)
	return d.await(pattern)
}

func (d *dialogue) address() string { return d.await(`waits for a debugger at (127.0.0.1:\d+) `) }

// standsStill requires that a clock of the program keeps its value for longer than the session.
func standsStill(t *testing.T, clock func() string) {
	before := clock()
	time.Sleep(longerThanSession)
	if after := clock(); after != before {
		t.Errorf("the clock has moved from %s to %s", before, after)
	}
}

// failsAgain requires the failure of the run without a debugger.
func (d *dialogue) failsAgain() {
	d.Helper()
	d.reports(lostAgain + `, faults: "<2"`)
}

const lostAgain = `verdict: fail, broken: {kind: lost, events: [{kind: fault}]}, occurredAgain: true, remarks: [{code: debugger}]`

// reports waits for the output of --json, and checks it against a pattern.
func (d *dialogue) reports(pattern string) {
	d.Helper()
	trytest.ExpectJSON(d.T, 0, d.await(`(\{"verdict".*)\n`), 0, pattern)
}

// change edits a file, and returns the number of the line that has a text.
func change(file, old, new, text string) int {
	source := strings.Replace(string(example.Must(os.ReadFile(file))), old, new, 1)
	example.Must(0, os.WriteFile(file, []byte(source), 0o666))
	return 1 + strings.Count(source[:strings.LastIndex(source, text)], "\n")
}

// debugLine returns the line that the report of a failure offers, with --json.
func debugLine(t *testing.T, dir, arguments string) string {
	out, _ := example.Shell(t, dir, "exec simrun try -v --jobs 1 "+arguments)
	m := regexp.MustCompile(`(?m)^debug: +(.*--debug) (.*--at .*)$`).FindStringSubmatch(out)
	if m == nil {
		t.Fatal(out)
	}
	return m[1] + "=0 --json " + m[2]
}

func TestJdbStopsInTheFailure(t *testing.T) {
	dir := example.Build(t, "examples/programs/java", "true")
	line := change(dir+"/src/main/java/Billing.java", `"enable.auto.commit", false`, `"enable.auto.commit", false, "session.timeout.ms", `+session, "invoices.send(")
	example.Must(example.Shell(t, dir, example.Maven))
	const script = `sh -c 'java -version; java -cp "target/*" Billing'`
	run := converse(t, dir, debugLine(t, dir, example.Copies+"--faults 'brief: 0.5s kill app-1 before send for 1s' -- "+script))
	jdb := converse(t, dir, "jdb -attach "+run.address())
	jdb.await(`main\[1\]`)
	jdb.ask(fmt.Sprint("stop thread at Billing:", line), "Set breakpoint")
	jdb.ask("cont", fmt.Sprint(`Breakpoint hit: .*Billing.main\(\), line=`, line))
	jdb.ask("thread "+jdb.ask("threads", `\)(\w+) +main `), `main\[1\]`)
	standsStill(t, func() string { return jdb.ask("print java.lang.System.nanoTime()", `= (\d+)\n`) })
	jdb.ask("print order.key()", `= "rec-\d+"`)
	jdb.ask("next", `Step completed: .*Billing.main`)
	jdb.ask(fmt.Sprint("clear Billing:", line), "Removed")
	jdb.ask("resume", "disconnected")

	run.await("restarted and")
	jdb = converse(t, dir, "jdb -attach "+run.address())
	jdb.await(`main\[1\]`)
	jdb.ask("stop in Billing.main", "Deferring")
	jdb.ask("run", `Breakpoint hit: .*Billing.main`)
	fmt.Fprintln(jdb.in, "exit")
	run.await("the debugger detached")
	run.failsAgain()
}

func TestNodeInspectStopsInTheFailure(t *testing.T) {
	dir := example.Build(t, "examples/programs/node", example.Npm)
	line := change(dir+"/payments.mjs", `groupId: "payments"`, `groupId: "payments", heartbeatInterval: 1000, sessionTimeout: `+session, "charge(message)")
	run := converse(t, dir, debugLine(t, dir, "--faults 'brief: 0.5s kill app-1 after commit for 1s' "+example.Payments+"payments.mjs"))
	node := converse(t, dir, "node inspect "+run.address())
	node.await(`(?s)break in .*debug> `)
	node.ask(fmt.Sprintf("sb('payments.mjs', %d)", line), `(?s)charge\(message\).*debug> `)
	node.ask("cont", fmt.Sprintf(`(?s)break in \S*payments.mjs:%d.*debug> `, line))
	standsStill(t, func() string { return node.ask("exec performance.now()", `(\d+\.\d+)\s+debug> `) })
	node.ask("exec String(message.key)", `'rec-\d+'\s+debug> `)
	node.ask(fmt.Sprintf("cb('payments.mjs', %d)", line), "debug> ")
	fmt.Fprintln(node.in, "cont")
	run.await("restarted and waits")
	run.ask("", "the run resumes")
	run.failsAgain()
}

// dapClient speaks the Debug Adapter Protocol.
type dapClient struct {
	*testing.T
	conn   net.Conn
	in     *bufio.Reader
	seq    int
	unread []dapMessage
}

type dapMessage struct {
	Event   string
	Request int `json:"request_seq"`
	Success bool
	Body    struct {
		ThreadID    int
		Result      string
		StackFrames []struct {
			ID, Line int
			Source   struct{ Path string }
		}
	}
}

func (c *dapClient) await(is func(dapMessage) bool) dapMessage {
	for !slices.ContainsFunc(c.unread, is) {
		example.Must(0, c.conn.SetDeadline(time.Now().Add(2*time.Minute)))
		body := make([]byte, example.Must(strconv.Atoi(example.Must(textproto.NewReader(c.in).ReadMIMEHeader()).Get("Content-Length"))))
		example.Must(io.ReadFull(c.in, body))
		c.Logf("%.300s", body)
		var m dapMessage
		example.Must(0, json.Unmarshal(body, &m))
		c.unread = append(c.unread, m)
	}
	i := slices.IndexFunc(c.unread, is)
	m := c.unread[i]
	c.unread = slices.Delete(c.unread, i, i+1)
	return m
}

func (c *dapClient) call(command, arguments string, values ...any) dapMessage {
	c.seq++
	body := fmt.Sprintf(`{"seq":%d,"type":"request","command":%q,"arguments":{%s}}`, c.seq, command, fmt.Sprintf(arguments, values...))
	fmt.Fprintf(c.conn, "Content-Length: %d\r\n\r\n%s", len(body), body)
	m := c.await(func(m dapMessage) bool { return m.Request == c.seq })
	if !m.Success {
		c.Fatalf("%s has failed", body)
	}
	return m
}

// stoppedAt requires a stop at a line, and returns its thread and its frame.
func (c *dapClient) stoppedAt(file string, line int) (thread, frame int) {
	thread = c.await(func(m dapMessage) bool { return m.Event == "stopped" }).Body.ThreadID
	top := c.call("stackTrace", `"threadId":%d`, thread).Body.StackFrames[0]
	if top.Source.Path != file || top.Line != line {
		c.Fatalf("the thread is at %+v, not at %s:%d", top, file, line)
	}
	return thread, top.ID
}

func TestDebugpyStopsInTheFailure(t *testing.T) {
	dir := example.Build(t, "examples/programs/python", example.Pip+"-r requirements.txt")
	file := filepath.Join(dir, "billing.py")
	line := change(file, `"enable.auto.commit": False`, `"enable.auto.commit": False, "session.timeout.ms": `+session, "invoices.produce(")
	const service = " -- venv/bin/python billing.py"
	converse(t, dir, "simrun try --debug --faults none "+example.Copies+service).await(`pip\s+install\s+debugpy`)
	example.Must(example.Shell(t, dir, "venv/bin/pip install -q debugpy==1.8.23"))
	for _, c := range []struct{ name, arguments, end string }{
		{"after a search", "--jobs 1", lostAgain},
		{"with a fault at a line", fmt.Sprintf("--at 10s --faults 'brief: 0.5s kill app-1 before line billing.py:%d for 1s'", line-3),
			"verdict: pass, runs: [{faults: 1}], shortfalls: []"}, // without its moment the pass would be incomplete
	} {
		t.Run(c.name, func(t *testing.T) {
			run := converse(t, dir, "simrun try --json --debug=0 "+example.Copies+c.arguments+service)
			conn := example.Must(net.Dial("tcp", run.address()))
			defer conn.Close()
			dap := &dapClient{T: t, conn: conn, in: bufio.NewReader(conn)}
			dap.call("initialize", `"adapterID":"test"`)
			dap.call("attach", "")
			dap.call("setBreakpoints", `"source":{"path":%q},"breakpoints":[{"line":%d}]`, file, line)
			dap.call("configurationDone", "")
			thread, frame := dap.stoppedAt(file, line)
			value := func(expression string) string {
				return dap.call("evaluate", `"frameId":%d,"expression":%q`, frame, expression).Body.Result
			}
			standsStill(t, func() string { return value(`__import__("time").time()`) })
			if key := value("order.key()"); !strings.HasPrefix(key, "b'rec-") {
				t.Errorf("the key is %s", key)
			}
			for _, next := range []int{line + 1, line + 2} {
				dap.call("next", `"threadId":%d`, thread)
				dap.stoppedAt(file, next)
			}
			conn.Close() // as a debugger that crashes
			run.await("the debugger detached")
			run.reports(c.end)
		})
	}
}
