package linux

import (
	"encoding/binary"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/sim/cluster/run"
)

// A client that sees its clock jump would find that its requests and its session have timed out. So the network keeps all responses
// of the brokers until each open request and the next heartbeat of each member have one. The clocks then jump, and the responses
// arrive at once.
const (
	// LongestJump is the longest time from the call of Jump to the jump. Members send a heartbeat at least each 5 s by default.
	LongestJump = 5500 * time.Millisecond
	// beatsInSession is the number of heartbeats that a client should send within its session timeout.
	beatsInSession = 3
	jumpPoll       = 100 * time.Millisecond
)

// jumper is computers whose clocks can jump.
type jumper interface{ Jump(by time.Duration) }

// clockSetter is a computer with a wall clock of its own.
type clockSetter interface{ SetClock(ahead time.Duration) }

// beforeJump is what a connection to a broker needs for jumps.
type beforeJump struct {
	heartbeat time.Duration // when it has last carried one; 0 if never
	kept      []byte        // for its client
}

var heartbeats = []kmsg.Key{kmsg.Heartbeat, kmsg.ConsumerGroupHeartbeat, kmsg.ShareGroupHeartbeat, kmsg.StreamsGroupHeartbeat}

func (l *link) noteHeartbeat(request []byte) {
	if len(request) >= 2 && slices.Contains(heartbeats, kmsg.Key(binary.BigEndian.Uint16(request))) {
		l.kafka.heartbeat = l.n.w.Now()
	}
}

func (l *link) passKept() {
	if l.kafka == nil || len(l.kafka.kept) == 0 {
		return
	}
	kept := l.kafka.kept
	l.kafka.kept = nil
	l.peer.Data(kept)
}

// Jump soon advances all clocks of the machines, and the wall clocks of the cluster. It needs virtual time and Trial's own brokers.
func (w *World) Jump(by time.Duration) {
	begun, longest := w.Now(), LongestJump
	for _, n := range w.nodes {
		if session := w.tap.UseOf(n.name).Session; session > 0 {
			longest = min(longest, session/beatsInSession+jumpPoll)
		}
	}
	awaitsResponse := func(l *link) bool {
		k := l.kafka
		return k != nil && len(k.kept) == 0 && (k.pairs.Open() > 0 || k.heartbeat > max(begun-2*LongestJump, 0))
	}
	var try func()
	try = func() {
		waits := slices.ContainsFunc(w.nodes, func(n *Node) bool { return slices.ContainsFunc(n.links, awaitsResponse) })
		if waits && w.Now()+jumpPoll <= begun+longest {
			w.At(w.Now()+jumpPoll, try)
		} else {
			w.jumpNow(by)
		}
	}
	w.jumping = true
	w.At(begun+jumpPoll, try)
}

func (w *World) jumpNow(by time.Duration) {
	w.jumpedAt = w.Now()
	run.Jump(w.live.Stage(), clock.Duration(by))
	w.computers.(jumper).Jump(by)
	w.jumping = false
	for _, n := range w.nodes {
		for _, l := range slices.Clone(n.links) {
			l.passKept()
		}
	}
}

// CatchingUp returns an error if a thread has been busy since a clock jump. The timers of its program may then be late.
func (w *World) CatchingUp() error {
	if s, ok := w.computers.(supervised); ok {
		return s.CatchingUp()
	}
	return nil
}

// HasClock implements world.GuestClock.
func (g process) HasClock() bool {
	if g.machine == nil {
		return false
	}
	_, has := g.machine.computer.(clockSetter)
	return has
}

// SetClock implements world.GuestClock.
func (g process) SetClock(ahead clock.Duration) {
	g.w.later(func() { g.machine.SetClock(time.Duration(ahead)) }) // the clock outlasts a restart
}

// SetClock sets how far the wall clock of the machine is ahead. It needs virtual time.
func (m *Machine) SetClock(ahead time.Duration) {
	switch {
	case ahead > 0:
		m.note("its clock is %v ahead", ahead)
	case ahead < 0:
		m.note("its clock is %v behind", -ahead)
	default:
		m.note("its clock is right again")
	}
	m.computer.(clockSetter).SetClock(ahead)
}
