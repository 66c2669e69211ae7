package internal_test

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"net"
	"slices"
	"testing"

	"trial/try/internal/debugger"
)

// wire is a link whose ends the test plays.
type wire struct {
	*debugger.Link
	net.Conn
	t      *testing.T
	passed []byte // to the debugger
}

func (w *wire) Write(b []byte) (int, error) {
	w.passed = append(w.passed, b...)
	return len(b), nil
}

func newWire(t *testing.T, read func(*debugger.Link, bool) debugger.Protocol, suspended bool) *wire {
	w := &wire{Link: &debugger.Link{Pending: map[int]bool{}}, t: t}
	w.Client, w.Protocol = w, read(w.Link, suspended)
	return w
}

// ask sends a message of the debugger byte by byte.
func (w *wire) ask(message []byte) {
	w.t.Helper()
	for i, b := range message {
		w.In = append(w.In, b)
		got, err := w.Next()
		if err != nil || (got != nil) != (i == len(message)-1) {
			w.t.Fatalf("after %d bytes of %q the agent gets %q: %v", i+1, message, got, err)
		}
	}
}

func (w *wire) tell(message []byte) {
	for _, b := range message {
		w.Link.Write([]byte{b})
		w.PassOn()
	}
}

func (w *wire) expect(suspended bool, when string) {
	w.t.Helper()
	if w.Protocol.Suspended() != suspended {
		w.t.Errorf("%s: suspended is %v", when, !suspended)
	}
}

// own takes the messages that Trial itself has for the agent.
func (w *wire) own() (all [][]byte) {
	for message, _ := w.Next(); message != nil; message, _ = w.Next() {
		all = append(all, message)
	}
	return all
}

// The numbers of JDWP.
const (
	handshake                                               = "JDWP-Handshake"
	vmResume, threadResume, setEventRequest, compositeEvent = 0x0109, 0x0b03, 0x0f01, 0x4064
	eventStep, eventClassPrepare, eventVMStart              = 1, 8, 90
	suspendsThread, suspendsAll                             = 1, 2
)

func packet(id uint32, command uint16, data ...byte) []byte {
	be := binary.BigEndian
	header := append(be.AppendUint32(be.AppendUint32(nil, uint32(11+len(data))), id), 0)
	return append(be.AppendUint16(header, command), data...)
}

func threadID(thread byte) []byte { return []byte{0, 0, 0, 0, 0, 0, 0, thread} }

func jdwpEvent(policy, kind, thread byte) []byte {
	return packet(1, compositeEvent, append([]byte{policy, 0, 0, 0, 1, kind, 0, 0, 0, 1}, threadID(thread)...)...)
}

func jdwpReply(to uint32, data ...byte) []byte {
	b := packet(to, 0, data...)
	b[8] = 0x80
	return b
}

func TestTheSuspendCountsOfAJVMAreFollowed(t *testing.T) {
	const breakpoint = 2
	w := newWire(t, debugger.NewJDWP, true)
	w.ask([]byte(handshake))
	w.tell(append([]byte(handshake), jdwpEvent(suspendsAll, eventVMStart, 1)...))
	w.expect(true, "at the start")
	w.ask(packet(1, vmResume))
	w.tell(jdwpEvent(0, breakpoint, 1))
	w.expect(false, "after an event that only logs")
	w.tell(slices.Concat(jdwpEvent(suspendsThread, breakpoint, 1), jdwpEvent(suspendsThread, breakpoint, 2), jdwpEvent(suspendsAll, eventClassPrepare, 3)))
	w.ask(packet(2, vmResume))
	w.expect(true, "with two threads at breakpoints")
	w.ask(packet(3, threadResume, threadID(1)...))
	w.ask(packet(4, threadResume, threadID(1)...))
	w.expect(true, "with one of them")
	w.ask(packet(5, vmResume))
	w.expect(false, "with none")
	w.tell(jdwpEvent(suspendsThread, breakpoint, 1))
	w.expect(true, "after a resume too many")
	w.ask(packet(6, setEventRequest, eventStep))
	w.ask(packet(7, threadResume, threadID(1)...))
	w.tell(slices.Concat(jdwpReply(6), jdwpReply(7)))
	if len(w.Pending) != 1 || !w.Ready {
		t.Errorf("during a step %v is pending", w.Pending)
	}
	w.tell(jdwpEvent(suspendsThread, eventStep, 1))
	if len(w.Pending) != 0 {
		t.Errorf("after a step %v is pending", w.Pending)
	}
}

func TestAJVMThatRunsSeemsToStart(t *testing.T) {
	w := newWire(t, debugger.NewJDWP, false)
	w.ask([]byte(handshake))
	w.tell([]byte(handshake))
	own := w.own()
	if len(own) != 2 || w.Ready {
		t.Fatalf("Trial sends %q", own)
	}
	ownSuspend, ownAllThreads := binary.BigEndian.Uint32(own[0][4:]), binary.BigEndian.Uint32(own[1][4:])
	w.tell(append(jdwpReply(ownSuspend), jdwpReply(ownAllThreads, slices.Concat([]byte{0, 0, 0, 2}, threadID(7), threadID(8))...)...))
	w.expect(true, "after the handshake")
	start := append([]byte{suspendsAll, 0, 0, 0, 1, eventVMStart, 0, 0, 0, 0}, threadID(7)...)
	if !bytes.Equal(w.passed, append([]byte(handshake), packet(ownAllThreads, compositeEvent, start...)...)) || !w.Ready {
		t.Errorf("the debugger gets %q", w.passed)
	}
}

func webSocketFrame(text string, mask ...byte) []byte {
	const masked, length16 = 0x80, 126
	b := binary.BigEndian.AppendUint16([]byte{0x81, length16 | byte(len(mask)/4*masked)}, uint16(len(text)))
	b = append(b, mask...)
	for i, c := range []byte(text) {
		if mask != nil {
			c ^= mask[i%4]
		}
		b = append(b, c)
	}
	return b
}

func TestNodePausesOnlyForADebuggerWithoutBreakpoints(t *testing.T) {
	for method, pauses := range map[string]int{"Debugger.setBreakpointByUrl": 0, "Debugger.setBreakpointsActive": 1} {
		w := newWire(t, debugger.NewInspector, false)
		w.ask([]byte("GET /1 HTTP/1.1\r\nUpgrade: websocket\r\n\r\n"))
		w.tell([]byte("HTTP/1.1 101 Switching Protocols\r\n\r\n"))
		w.ask(webSocketFrame(`{"id":1,"method":"`+method+`"}`, 1, 2, 3, 4))
		w.ask(webSocketFrame(`{"id":2,"method":"Runtime.runIfWaitingForDebugger"}`, 5, 6, 7, 8))
		if own := w.own(); !w.Ready || len(own) != pauses {
			t.Errorf("after %s Trial sends %q", method, own)
		}
		w.tell(webSocketFrame(`{"method":"NodeWorker.receivedMessageFromWorker","params":{"sessionId":"1","message":"{\"method\":\"Debugger.paused\"}"}}`))
		w.tell(append(webSocketFrame(`{"method":"Debugger.paused"}`), webSocketFrame(`{"method":"Debugger.resumed"}`)...))
		w.expect(true, "with a paused worker")
		w.tell(webSocketFrame(`{"method":"NodeWorker.detachedFromWorker","params":{"sessionId":"1"}}`))
		w.expect(false, "after its end")
		w.tell(webSocketFrame(`{"method":"Runtime.executionContextDestroyed","params":{"executionContextId":1}}`))
		if !w.Closed || !w.Ending {
			t.Error("the connection keeps Node from exiting")
		}
	}
}

func TestAStopOfPythonCountsBeforeTheResponseToItsStep(t *testing.T) {
	message := func(body string) []byte { return fmt.Appendf(nil, "Content-Length: %d\r\n\r\n%s", len(body), body) }
	stopped := message(`{"type":"event","event":"stopped","body":{"threadId":1,"allThreadsStopped":true}}`)
	w := newWire(t, debugger.NewDAP, true)
	w.tell(stopped)
	w.ask(message(`{"seq":1,"type":"request","command":"next","arguments":{"threadId":1}}`))
	w.expect(false, "during a step")
	w.tell(append(stopped, message(`{"type":"response","request_seq":1,"success":true}`)...))
	w.expect(true, "after a step")
	w.ask(message(`{"seq":2,"type":"request","command":"continue","arguments":{"threadId":9}}`))
	w.tell(message(`{"type":"response","request_seq":2,"success":false}`))
	w.expect(true, "after a request that has failed")
}

func TestOtherBytesAreRefused(t *testing.T) {
	for _, c := range []struct {
		read  func(*debugger.Link, bool) debugger.Protocol
		bytes string
	}{{debugger.NewJDWP, "GET /"}, {debugger.NewJDWP, handshake + "\x00\x00\x00\x01......."}, {debugger.NewJDWP, handshake + "\xff\xff\xff\xff......."},
		{debugger.NewDAP, "GET / HTTP/1.1\r\n\r\n"}, {debugger.NewInspector, string(make([]byte, 64<<10))}} {
		w := newWire(t, c.read, true)
		w.In = []byte(c.bytes)
		message, err := w.Next()
		if message != nil {
			_, err = w.Next()
		}
		if err == nil {
			t.Errorf("%.30q is accepted", c.bytes)
		}
	}
}
