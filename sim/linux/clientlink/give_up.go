package clientlink

import (
	"slices"
	"time"

	"trial/checks/wiretap"
	"trial/faults"
	"trial/sim/cluster/run"
)

// A service gives up its work if it commits a further offset, leaves its group, ends by itself, or has retried very often. This is
// the same for programs and for Go functions.

// Response is what the tap has seen in a response of a broker.
type Response struct {
	step  wiretap.Step
	Moved bool // it shows progress; see wiretap.Tap.LastMove
}

// TapResponse shows a tap the response that a client is about to get.
func TapResponse(tap *wiretap.Tap, at time.Duration, conn int, frame []byte) Response {
	before := tap.LastMove()
	step := tap.Received(at, conn, frame)
	return Response{step, tap.LastMove() != before}
}

// GiveUp reports the moment faults.GaveUp, between two events. A fault may end the node.
func (n *Node) GiveUp() {
	run.Reached(n.stage, n.name(), faults.RequestFault{When: faults.After, Kind: faults.GaveUp})
}

func (n *Node) awaitsGiveUp() bool {
	return slices.ContainsFunc(run.Awaited(n.stage, n.name()), func(m faults.RequestFault) bool { return m.Kind == faults.GaveUp })
}

// mostRetries is the number of retries that count as giving up. A service that retries without a pause would otherwise make a long
// fault cost minutes of processor time.
const mostRetries = 3000

// Retried counts a call, a connection or a line of output while a fault waits until the node gives up. It reports whether the caller
// must call GiveUp.
func (n *Node) Retried() (givesUp bool) {
	if !n.awaitsGiveUp() {
		n.retries = 0
		return false
	}
	n.retries++
	return n.retries%mostRetries == 0
}
