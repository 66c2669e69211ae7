package debugger

import (
	"bytes"
	"errors"
	"net"
	"slices"

	"trial/sim/linux/supervisor"
)

// Protocol reads the messages of one connection.
type Protocol interface {
	// measure returns the length of the first message in some bytes, or 0 if that is not known yet.
	measure(b []byte, ofClient bool) (int, error)
	// request gets each message of the debugger before the agent does.
	request(message []byte)
	// response gets each message of the agent, and returns what the debugger gets in its place.
	response(message []byte) []byte
	// Suspended reports whether a thread waits for the debugger.
	Suspended() bool
	// farewell returns what the agent must be told if the debugger disappears, or nil.
	farewell() []byte
}

// The limits of a message, and of its header.
const longestMessage, longestHeader = 1 << 30, 64 << 10

var errProtocol = errors.New("the data is not a valid protocol message")

// headerLength returns the length of a header as HTTP and DAP have it, or 0 if it is not complete.
func headerLength(b []byte) (int, error) {
	const end = "\r\n\r\n"
	if i := bytes.Index(b[:min(len(b), longestHeader)], []byte(end)); i >= 0 {
		return i + len(end), nil
	} else if len(b) >= longestHeader {
		return 0, errProtocol
	}
	return 0, nil
}

// Link is a connection between a debugger and an agent.
type Link struct {
	outlet
	Client   net.Conn
	Protocol Protocol        // nil until an agent can be reached
	agent    supervisor.Peer // nil before the first message, so that a probe of the port does not count
	In       []byte          // from the client
	own      [][]byte        // messages of Trial that the agent gets first
	gone     bool            // the client has closed its end

	// The protocol sets the following fields.
	Ready    bool // the debugger has set its breakpoints, or holds the program itself
	detached bool
	Ending   bool         // the process ends, so the debugger does not leave by its own will
	Pending  map[int]bool // requests that the debugger waits for, and that may need time
}

// Next returns the next message for the agent, or nil.
func (l *Link) Next() ([]byte, error) {
	if len(l.own) > 0 {
		message := l.own[0]
		l.own = l.own[1:]
		return message, nil
	}
	message, err := l.cut(&l.In, true)
	if message != nil {
		l.Protocol.request(message)
	}
	return message, err
}

// cut removes the first message from a buffer. It returns nil if that is not complete.
func (l *Link) cut(buffer *[]byte, ofClient bool) ([]byte, error) {
	n, err := l.Protocol.measure(*buffer, ofClient)
	if err != nil || n < 0 || n > longestMessage {
		return nil, errProtocol
	} else if n == 0 || n > len(*buffer) {
		return nil, nil
	}
	message := slices.Clip((*buffer)[:n])
	*buffer = (*buffer)[n:]
	return message, nil
}

// PassOn gives the client what the agent has written. It reports whether there was a message.
func (l *Link) PassOn() (passed bool) {
	for len(l.out) > 0 {
		message, err := l.cut(&l.out, false)
		if message == nil {
			l.Closed = l.Closed || err != nil
			break
		}
		passed = true
		_, _ = l.Client.Write(l.Protocol.response(message)) // the reader notices a failure
	}
	return passed
}

// outlet keeps what an agent writes to a connection. It implements supervisor.Conn.
type outlet struct {
	out    []byte
	Closed bool
}

// Write implements supervisor.Conn.
func (o *outlet) Write(b []byte) { o.out = append(o.out, b...) }

// Unsent implements supervisor.Conn.
func (o *outlet) Unsent() int { return 0 }

// SetReading implements supervisor.Conn. An agent gets one message at a time, so it needs no limit.
func (o *outlet) SetReading(bool) {}

// CloseWrite implements supervisor.Conn.
func (o *outlet) CloseWrite() { o.Closed = true }

// Close implements supervisor.Conn.
func (o *outlet) Close(bool) { o.Closed = true }

// talk is a connection on which Trial itself is the debugger.
type talk struct {
	outlet
	agent  supervisor.Peer // nil if it does not listen
	settle func()
}

// say returns the response to a message.
func (t *talk) say(message []byte) []byte {
	if t.agent == nil {
		return nil
	}
	t.out = nil
	t.agent.Data(message)
	t.settle()
	return t.out
}

func (t *talk) hangUp() {
	if t.agent != nil {
		t.agent.Ended(0)
	}
}
