package enginetest

import (
	"fmt"
	"testing"

	"trial/engine"
)

// flood starts a server that keeps its frames and does not respond until the test says so, and a
// client that sends n frames. It returns the server's end of the connection after the first frame.
func flood(t *testing.T, start startFunc, n int) (w *world, server *script, k, peer *conn) {
	t.Helper()
	server, client := &script{boot: listen}, &script{}
	w = pair(t, start, server, client)
	w.Do(2, func() {
		k = client.dial(w.Addr(1, 0))
		for i := range n {
			k.send(fmt.Sprint(i))
		}
	})
	w.await(1, "the first frame", func() bool { return len(server.conns) == 1 && len(server.conns[0].frames) > 0 })
	// A round trip on another connection gives the other frames time to arrive.
	settle(w, client)
	return w, server, k, get(w, 1, func() *conn { return server.conns[0] })
}

// settle opens a new connection from node 2 to node 1.
func settle(w *world, client *script) {
	var other *conn
	w.Do(2, func() { other = client.dial(w.Addr(1, 0)) })
	w.await(2, "another connection", func() bool { return other.opened == 1 })
	w.Do(2, func() { other.h.Close(other.id) })
}

func (w *world) wantFrames(n engine.NodeID, k *conn, want int) {
	w.t.Helper()
	w.await(n, fmt.Sprint(want, " frames"), func() bool { return len(k.frames) >= want })
	if got := get(w, n, func() int { return len(k.frames) }); got != want {
		w.t.Errorf("%d frames were handed over, want %d", got, want)
	}
}

func testWindowOne(t *testing.T, start startFunc) {
	w, _, k, peer := flood(t, start, 5)
	for i := 1; i <= 5; i++ {
		w.wantFrames(1, peer, i)
		w.Do(1, func() {
			peer.send(fmt.Sprint("answer ", i))
			if len(peer.frames) != i {
				t.Error("Send handed over the next frame before it returned")
			}
		})
	}
	w.await(2, "five answers", func() bool { return len(k.frames) == 5 })
	w.Do(2, func() {
		for i, f := range k.frames {
			if f != fmt.Sprint("answer ", i+1) {
				t.Errorf("answer %d is %q", i, f)
			}
		}
	})
}

func testUnmute(t *testing.T, start startFunc) {
	w, _, k, peer := flood(t, start, 4)
	for i := 1; i <= 4; i++ {
		w.wantFrames(1, peer, i)
		w.Do(1, func() { peer.h.Unmute(peer.id) })
	}
	w.Do(1, func() { peer.send("only one") })
	w.await(2, "the answer", func() bool { return len(k.frames) == 1 })
}

func testWindowWide(t *testing.T, start startFunc) {
	w, _, k, peer := flood(t, start, 10)
	w.wantFrames(1, peer, 1)
	w.Do(1, func() { peer.h.SetWindow(peer.id, 4) })
	w.wantFrames(1, peer, 4)
	w.Do(1, func() { peer.send("a"); peer.send("b") })
	w.wantFrames(1, peer, 6)
	w.Do(1, func() { peer.h.SetWindow(peer.id, 100) })
	w.wantFrames(1, peer, 10)
	w.Do(1, func() {
		for i, f := range peer.frames {
			if f != fmt.Sprint(i) {
				t.Errorf("frame %d is %q", i, f)
			}
		}
	})
	w.await(2, "two answers", func() bool { return len(k.frames) == 2 })
}

func testNoWindow(t *testing.T, start startFunc) {
	server := &script{boot: listen, onFrame: func(k *conn, b *engine.Buf) {
		k.h.Release(b)
		for i := range 20 {
			k.send(fmt.Sprint(i))
		}
	}}
	client := &script{}
	w := pair(t, start, server, client)
	var k *conn
	w.Do(2, func() { k = client.dial(w.Addr(1, 0)); k.send("go") })
	w.await(2, "twenty frames that nobody answered", func() bool { return len(k.frames) == 20 })
}

// The peer takes one frame and then stops reading. Data that does not fit into the network's
// buffers waits in the sender's host. When the peer continues, the queue becomes empty.
func testQueued(t *testing.T, start startFunc) {
	const frames, size = 256, 256 << 10
	taken := 0
	server := &script{boot: listen, onFrame: func(k *conn, b *engine.Buf) { taken++; k.h.Release(b) }}
	client := &script{}
	w := pair(t, start, server, client)
	var k *conn
	w.Do(2, func() {
		k = client.dial(w.Addr(1, 0))
		for range frames {
			k.send(string(make([]byte, size)))
		}
	})
	w.await(1, "the first frame", func() bool { return taken == 1 })
	settle(w, client)
	w.Do(2, func() {
		if q := k.h.Queued(k.id); q < size || q > frames*(size+8) {
			t.Errorf("%d bytes wait although the peer has taken one frame of %d", q, frames)
		}
	})
	w.Do(1, func() { server.conns[0].h.SetWindow(server.conns[0].id, frames+1) })
	w.await(1, "everything that was sent", func() bool { return taken == frames })
	w.await(2, "an empty queue", func() bool { return k.h.Queued(k.id) == 0 })
	w.Do(2, func() {
		k.send("more")
		k.h.Close(k.id)
		if q := k.h.Queued(k.id); q != 0 {
			t.Errorf("%d bytes wait on a closed connection", q)
		}
	})
}
