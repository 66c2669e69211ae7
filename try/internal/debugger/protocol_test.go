package debugger

import (
	"bytes"
	"fmt"
	"net"
	"slices"
	"testing"
)

// wire is a link whose ends the test plays.
type wire struct {
	*link
	net.Conn
	t      *testing.T
	passed []byte // to the debugger
}

func (w *wire) Write(b []byte) (int, error) {
	w.passed = append(w.passed, b...)
	return len(b), nil
}

func newWire(t *testing.T, read func(*link, bool) protocol, suspended bool) *wire {
	w := &wire{link: &link{pending: map[int]bool{}}, t: t}
	w.client, w.protocol = w, read(w.link, suspended)
	return w
}

// ask sends a message of the debugger byte by byte.
func (w *wire) ask(message []byte) {
	w.t.Helper()
	for i, b := range message {
		w.in = append(w.in, b)
		got, err := w.next()
		if err != nil || (got != nil) != (i == len(message)-1) {
			w.t.Fatalf("after %d bytes of %q the agent gets %q: %v", i+1, message, got, err)
		}
	}
}

func (w *wire) tell(message []byte) {
	for _, b := range message {
		w.link.Write([]byte{b})
		w.passOn()
	}
}

func (w *wire) expect(suspended bool, when string) {
	w.t.Helper()
	if w.protocol.suspended() != suspended {
		w.t.Errorf("%s: suspended is %v", when, !suspended)
	}
}

func id(thread byte) []byte { return []byte{0, 0, 0, 0, 0, 0, 0, thread} }

func event(policy, kind, thread byte) []byte {
	return packet(1, compositeEvent, append([]byte{policy, 0, 0, 0, 1, kind, 0, 0, 0, 1}, id(thread)...)...)
}

func reply(to uint32, data ...byte) []byte {
	b := packet(to, 0, data...)
	b[8] = replyFlag
	return b
}

func TestTheSuspendCountsOfAJVMAreFollowed(t *testing.T) {
	const breakpoint = 2
	w := newWire(t, newJDWP, true)
	w.ask([]byte(handshake))
	w.tell(append([]byte(handshake), event(suspendsAll, eventVMStart, 1)...))
	w.expect(true, "at the start")
	w.ask(packet(1, vmResume))
	w.tell(event(0, breakpoint, 1))
	w.expect(false, "after an event that only logs")
	w.tell(slices.Concat(event(suspendsThread, breakpoint, 1), event(suspendsThread, breakpoint, 2), event(suspendsAll, eventClassPrepare, 3)))
	w.ask(packet(2, vmResume))
	w.expect(true, "with two threads at breakpoints")
	w.ask(packet(3, threadResume, id(1)...))
	w.ask(packet(4, threadResume, id(1)...))
	w.expect(true, "with one of them")
	w.ask(packet(5, vmResume))
	w.expect(false, "with none")
	w.tell(event(suspendsThread, breakpoint, 1))
	w.expect(true, "after a resume too many")
	w.ask(packet(6, setEventRequest, eventStep))
	w.ask(packet(7, threadResume, id(1)...))
	w.tell(slices.Concat(reply(6), reply(7)))
	if len(w.pending) != 1 || !w.ready {
		t.Errorf("during a step %v is pending", w.pending)
	}
	w.tell(event(suspendsThread, eventStep, 1))
	if len(w.pending) != 0 {
		t.Errorf("after a step %v is pending", w.pending)
	}
}

func TestAJVMThatRunsSeemsToStart(t *testing.T) {
	w := newWire(t, newJDWP, false)
	w.ask([]byte(handshake))
	w.tell([]byte(handshake))
	if len(w.own) != 2 || w.ready {
		t.Fatalf("Trial sends %q", w.own)
	}
	w.tell(append(reply(ownSuspend), reply(ownAllThreads, slices.Concat([]byte{0, 0, 0, 2}, id(7), id(8))...)...))
	w.expect(true, "after the handshake")
	start := append([]byte{suspendsAll, 0, 0, 0, 1, eventVMStart, 0, 0, 0, 0}, id(7)...)
	if !bytes.Equal(w.passed, append([]byte(handshake), packet(ownAllThreads, compositeEvent, start...)...)) || !w.ready {
		t.Errorf("the debugger gets %q", w.passed)
	}
}

func frame(text string, mask ...byte) []byte {
	b := be.AppendUint16([]byte{0x81, length16 | byte(len(mask)/4*masked)}, uint16(len(text)))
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
		w := newWire(t, newInspector, false)
		w.ask([]byte("GET /1 HTTP/1.1\r\nUpgrade: websocket\r\n\r\n"))
		w.tell([]byte("HTTP/1.1 101 Switching Protocols\r\n\r\n"))
		w.ask(frame(`{"id":1,"method":"`+method+`"}`, 1, 2, 3, 4))
		w.ask(frame(`{"id":2,"method":"`+runIfWaiting+`"}`, 5, 6, 7, 8))
		if !w.ready || len(w.own) != pauses {
			t.Errorf("after %s Trial sends %q", method, w.own)
		}
		w.tell(frame(`{"method":"NodeWorker.receivedMessageFromWorker","params":{"sessionId":"1","message":"{\"method\":\"Debugger.paused\"}"}}`))
		w.tell(append(frame(`{"method":"Debugger.paused"}`), frame(`{"method":"Debugger.resumed"}`)...))
		w.expect(true, "with a paused worker")
		w.tell(frame(`{"method":"NodeWorker.detachedFromWorker","params":{"sessionId":"1"}}`))
		w.expect(false, "after its end")
		w.tell(frame(`{"method":"Runtime.executionContextDestroyed","params":{"executionContextId":1}}`))
		if !w.closed || !w.ending {
			t.Error("the connection keeps Node from exiting")
		}
	}
}

func TestAStopOfPythonCountsBeforeTheResponseToItsStep(t *testing.T) {
	message := func(body string) []byte { return fmt.Appendf(nil, "Content-Length: %d\r\n\r\n%s", len(body), body) }
	stopped := message(`{"type":"event","event":"stopped","body":{"threadId":1,"allThreadsStopped":true}}`)
	w := newWire(t, newDAP, true)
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
		read  func(*link, bool) protocol
		bytes string
	}{{newJDWP, "GET /"}, {newJDWP, handshake + "\x00\x00\x00\x01......."}, {newJDWP, handshake + "\xff\xff\xff\xff......."},
		{newDAP, "GET / HTTP/1.1\r\n\r\n"}, {newInspector, string(make([]byte, longestHeader))}} {
		w := newWire(t, c.read, true)
		w.in = []byte(c.bytes)
		message, err := w.next()
		if message != nil {
			_, err = w.next()
		}
		if err == nil {
			t.Errorf("%.30q is accepted", c.bytes)
		}
	}
}
