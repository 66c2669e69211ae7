package debugger

import (
	"bufio"
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
)

// inspector reads HTTP, and after an upgrade the frames of a WebSocket with the Chrome DevTools Protocol. It leaves link.pending
// empty: a promise that an expression waits for cannot settle while its thread is paused.
type inspector struct {
	*Link
	late               bool // the program runs, so it does not pause at its first line
	answered, upgraded bool
	hasBreakpoint      bool
	paused             map[string]bool // by the session of a worker; the main thread has ""
}

// ownCall is the id of Trial's own request.
const ownCall = 1<<31 - 1

// call is a request, a response or an event.
type call struct {
	ID     int
	Method string
	Params struct {
		SessionID, Message string
		WaitingForDebugger bool
		ExecutionContextID int
	}
}

// NewInspector reads the protocol of Node. suspended says that Node waits before its first line.
func NewInspector(l *Link, suspended bool) Protocol {
	return &inspector{Link: l, late: !suspended, paused: map[string]bool{}}
}

func (n *inspector) measure(b []byte, ofClient bool) (int, error) {
	switch {
	case n.upgraded:
		header, payload := frameSizes(b)
		return header + payload, nil
	case n.answered && !ofClient: // the body of a response
		return len(b), nil
	}
	return headerLength(b)
}

// The bits of the second byte of a frame, and the lengths that announce a longer one.
const masked, lengthBits, length16, length64 = 0x80, 0x7f, 126, 127

// frameSizes returns zeros if the length is not complete.
func frameSizes(b []byte) (header, payload int) {
	if len(b) < 2 {
		return 0, 0
	}
	switch length := int(b[1] & lengthBits); {
	case length < length16:
		header, payload = 2, length
	case length == length16 && len(b) >= 4:
		header, payload = 4, int(be.Uint16(b[2:]))
	case length == length64 && len(b) >= 10:
		header, payload = 10, int(min(be.Uint64(b[2:]), longestMessage))
	default:
		return 0, 0
	}
	if b[1]&masked != 0 {
		header += 4
	}
	return header, payload
}

// callIn returns the content of a frame. It is zero for control frames.
func callIn(frame []byte) (c call) {
	header, _ := frameSizes(frame)
	text := slices.Clone(frame[header:])
	if frame[1]&masked != 0 {
		for i := range text {
			text[i] ^= frame[header-4+i%4]
		}
	}
	_ = json.Unmarshal(text, &c) // other fields of these names have other types
	return c
}

// ofWorker returns the message that a call carries to or from a worker thread.
func (c call) ofWorker() (inner call) {
	_ = json.Unmarshal([]byte(c.Params.Message), &inner)
	return inner
}

// ownRequest returns a text frame with a mask of zeros.
func ownRequest(method string) []byte {
	const finalText = 0x81
	text := fmt.Sprintf(`{"id":%d,"method":%q}`, ownCall, method)
	return append([]byte{finalText, masked | byte(len(text)), 0, 0, 0, 0}, text...)
}

const runIfWaiting = "Runtime.runIfWaitingForDebugger"

func (n *inspector) request(message []byte) {
	if !n.upgraded {
		n.answered = false
		return
	}
	switch c := callIn(message); {
	case strings.HasPrefix(c.Method, "Debugger.setBreakpoint") && c.Method != "Debugger.setBreakpointsActive":
		n.hasBreakpoint = true
	case c.Method == runIfWaiting && !n.Ready:
		n.Ready = true
		if n.late && !n.hasBreakpoint { // node inspect asks for them afterwards, as at the first line of a program
			n.own = append(n.own, ownRequest("Debugger.pause"))
		}
	case n.late && (c.Method == "Debugger.resume" || c.Method == "Debugger.pause"):
		n.Ready = true
	case c.Method == "Debugger.disable":
		delete(n.paused, "")
	case c.Method == "NodeWorker.sendMessageToWorker" && c.ofWorker().Method == runIfWaiting:
		delete(n.paused, c.Params.SessionID)
	}
}

func (n *inspector) response(message []byte) []byte {
	if !n.upgraded {
		if !n.answered {
			r, err := http.ReadResponse(bufio.NewReader(bytes.NewReader(message)), nil)
			n.answered, n.upgraded = true, err == nil && r.StatusCode == http.StatusSwitchingProtocols
		}
		return message
	}
	const mainContext = 1
	switch c := callIn(message); {
	case c.ID == ownCall:
		return nil
	case c.Method == "NodeRuntime.waitingForDisconnect", c.Method == "Runtime.executionContextDestroyed" && c.Params.ExecutionContextID == mainContext:
		n.Ending, n.Closed = true, true // Node does not exit while a debugger is attached
	case c.Method == "NodeWorker.attachedToWorker" && c.Params.WaitingForDebugger:
		n.paused[c.Params.SessionID] = true
	case c.Method == "NodeWorker.detachedFromWorker":
		delete(n.paused, c.Params.SessionID)
	case c.Method == "NodeWorker.receivedMessageFromWorker":
		n.event(c.Params.SessionID, c.ofWorker().Method)
	default:
		n.event("", c.Method)
	}
	return message
}

func (n *inspector) event(session, method string) {
	switch method {
	case "Debugger.paused":
		n.paused[session] = true
	case "Debugger.resumed":
		delete(n.paused, session)
	}
}

func (n *inspector) Suspended() bool { return len(n.paused) > 0 }

// farewell is nil, because Node continues when the connection ends.
func (n *inspector) farewell() []byte { return nil }

func releaseNode(dial func() *talk) {
	t := dial()
	_, body, _ := bytes.Cut(t.say([]byte("GET /json/list HTTP/1.1\r\nHost: localhost\r\n\r\n")), []byte("\r\n\r\n"))
	t.hangUp()
	var targets []struct{ ID string }
	_ = json.Unmarshal(body, &targets) // without a target the process has ended
	for _, target := range targets {
		t = dial()
		t.say([]byte("GET /" + target.ID + " HTTP/1.1\r\nHost: localhost\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n" +
			"Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\n\r\n"))
		t.say(ownRequest(runIfWaiting))
		t.hangUp()
	}
}
