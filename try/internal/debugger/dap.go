package debugger

import (
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
)

// dap reads the Debug Adapter Protocol.
type dap struct {
	*Link
	stopped map[int]bool // by thread, or allThreads
	// A thread may stop again before the response to the request that has resumed it. So that request counts at once, and resumed
	// has the threads that stay stopped if it fails.
	resumed    map[int]bool
	resumption int
}

const allThreads = 0

// dapMessage is a request, a response or an event.
type dapMessage struct {
	Seq                  int
	Type, Command, Event string
	Request              int `json:"request_seq"`
	Success              bool
	Arguments, Body      struct {
		ThreadID          int
		AllThreadsStopped bool
	}
}

// NewDAP reads the Debug Adapter Protocol, which debugpy speaks.
func NewDAP(l *Link, _ bool) Protocol { return &dap{Link: l, stopped: map[int]bool{}} }

var contentLength = regexp.MustCompile(`(?im)^Content-Length: *(\d{1,9})\r$`)

func (d *dap) measure(b []byte, _ bool) (int, error) {
	header, err := headerLength(b)
	if header == 0 {
		return 0, err
	}
	field := contentLength.FindSubmatch(b[:header])
	if field == nil {
		return 0, errProtocol
	}
	n, err := strconv.Atoi(string(field[1]))
	return header + n, err
}

func parseDAP(message []byte) (m dapMessage) {
	header, _ := headerLength(message)
	_ = json.Unmarshal(message[header:], &m) // the receiver reports what is wrong
	return m
}

var resumes = []string{"continue", "next", "stepIn", "stepOut", "goto"}

func (d *dap) request(message []byte) {
	m := parseDAP(message)
	if m.Type != "request" {
		return
	}
	d.Pending[m.Seq] = true
	switch {
	case m.Command == "configurationDone":
		d.Ready = true
	case m.Command == "disconnect":
		d.detached = true
		clear(d.stopped)
	case slices.Contains(resumes, m.Command):
		d.resumed, d.resumption = maps.Clone(d.stopped), m.Seq
		delete(d.stopped, allThreads)
		delete(d.stopped, m.Arguments.ThreadID)
	}
}

func (d *dap) response(message []byte) []byte {
	switch m := parseDAP(message); {
	case m.Type == "response":
		delete(d.Pending, m.Request)
		if m.Request == d.resumption && !m.Success {
			maps.Copy(d.stopped, d.resumed)
		}
	case m.Event == "stopped" && m.Body.AllThreadsStopped:
		d.stopped[allThreads] = true
	case m.Event == "stopped":
		d.stopped[m.Body.ThreadID] = true
	case m.Event == "terminated" || m.Event == "exited":
		d.Ending = true
	}
	return message
}

func (d *dap) Suspended() bool { return len(d.stopped) > 0 }

// farewell resumes the threads, which debugpy would keep for the next debugger.
func (d *dap) farewell() []byte {
	if d.detached {
		return nil
	}
	return dapRequest("disconnect", `{}`)
}

func dapRequest(command, arguments string) []byte {
	body := fmt.Sprintf(`{"seq":%d,"type":"request","command":%q,"arguments":%s}`, ownCall, command, arguments)
	return fmt.Appendf(nil, "Content-Length: %d\r\n\r\n%s", len(body), body)
}

func releasePython(dial func() *talk) {
	t := dial()
	t.say(dapRequest("initialize", `{"adapterID":"trial"}`))
	for _, command := range []string{"attach", "configurationDone", "disconnect"} {
		t.say(dapRequest(command, `{}`))
	}
	t.hangUp()
}
