//go:build linux && (amd64 || arm64)

package brokers

import (
	"encoding/binary"
	"path"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kbin"

	"trial/sim/cluster/world"
	"trial/sim/linux"
)

// Operations and an error code of ZooKeeper (ZooDefs.OpCode, KeeperException.Code).
const (
	createSession, closeSession, getData, getChildren = -10, -11, 4, 8
	noNode                                            = -101
)

// treeReader is a session that reads a znode and all znodes below it.
type treeReader struct {
	conn   *linux.Local
	asked  []treeRequest // the server answers in this order
	lastID int32
	found  []world.ZNode
	done   func([]world.ZNode)
}

type treeRequest struct {
	op   int32
	path string
}

// ReadZooKeeper implements world.Tools.
func (b *brokers) ReadZooKeeper(id int32, root string, done func([]world.ZNode)) {
	n := b.nodes[id-1]
	if n.life == nil {
		return
	}
	t := &treeReader{asked: []treeRequest{{createSession, root}}, done: done}
	t.conn = n.Local(zooKeeperPort, 19998, t.received)
	if t.conn.IsOpen() {
		const timeoutAt, timeoutMs = 12, 10_000
		connect := make([]byte, 29) // version, last transaction, timeout, session, password, read-only
		binary.BigEndian.PutUint32(connect[timeoutAt:], timeoutMs)
		t.conn.Send(connect)
	}
}

func (t *treeReader) ask(path string, ops ...int32) {
	for _, op := range ops {
		t.asked, t.lastID = append(t.asked, treeRequest{op, path}), t.lastID+1
		request := kbin.AppendInt32(kbin.AppendInt32(nil, t.lastID), op)
		if op != closeSession {
			request = kbin.AppendBool(kbin.AppendBytes(request, []byte(path)), false) // without a watch
		}
		t.conn.Send(request)
	}
}

func (t *treeReader) received(frame []byte) {
	if !t.conn.IsOpen() || len(t.asked) == 0 {
		return
	}
	q, r := t.asked[0], kbin.Reader{Src: frame}
	t.asked = t.asked[1:]
	r.Span(12) // the ids of the request and of the transaction
	switch code := r.Int32(); {
	case q.op == createSession:
		t.ask(q.path, getData, getChildren)
	case code == noNode:
	case q.op == closeSession || code != 0:
		t.asked = nil
		return
	case q.op == getData:
		data := r.NullableBytes()
		r.Span(44) // the transactions, times and versions of its Stat
		t.found = append(t.found, world.ZNode{Path: q.path, Data: string(data), Session: uint64(r.Int64())})
	default:
		for range r.ArrayLen() {
			t.ask(path.Join(q.path, string(r.Bytes())), getData, getChildren)
		}
	}
	if len(t.asked) == 0 {
		t.ask("", closeSession)
		slices.SortFunc(t.found, func(a, b world.ZNode) int { return strings.Compare(a.Path, b.Path) })
		t.done(t.found)
	}
}
