package host

import (
	"io"
	"net"
	"testing"
	"time"

	"trial/engine"
)

// The event loop takes the node's last event and a new connection in one batch.
func TestTheEndOfANodeClosesAConnectionThatItHasNotSeen(t *testing.T) {
	for name, end := range map[string]func(engine.Host){
		"exit":  func(h engine.Host) { h.Exit(nil) },
		"panic": func(engine.Host) { panic("on purpose") },
	} {
		t.Run(name, func(t *testing.T) {
			s := &funcProgram{}
			n := startFuncProgram(t, s, Spec{})
			peer, accepted := net.Pipe()
			_ = n.Do(func() { // it may report the end already
				m := s.h.(*engineHost)
				m.in.post(event{kind: evFunc, x: func() { end(m) }})
				m.postAccepted(0, accepted)
			})
			_ = n.Wait()
			_ = peer.SetReadDeadline(time.Now().Add(time.Second))
			_, err := peer.Read(make([]byte, 1))
			if err != io.EOF {
				t.Errorf("the peer reads %v, want the end of the connection", err)
			}
		})
	}
}
