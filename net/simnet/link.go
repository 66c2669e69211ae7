package simnet

import (
	"trial/clock"
	"trial/engine"
)

// Climate is the timing profile of a link.
type Climate struct {
	// Latency of a packet in one direction: Base, plus up to Jitter, plus up to Slow in Rare of
	// 10,000 cases (such as a retransmission). Jitter must be below 4 s.
	Base, Jitter clock.Duration
	Rare         int64
	Slow         clock.Duration
	// BytesPerSec is the bandwidth; 0: no limit.
	BytesPerSec int64
}

// DefaultClimate is the profile of a network within one data centre.
func DefaultClimate() Climate {
	return Climate{
		Base: 150 * clock.Microsecond, Jitter: 350 * clock.Microsecond,
		Rare: 5, Slow: 200 * clock.Millisecond,
		BytesPerSec: 1 << 30,
	}
}

// Limits are the constants of TCP on all machines.
type Limits struct {
	WindowBytes int64          // in flight and unread, per direction of a connection
	DialTimeout clock.Duration // until a dial without a response fails
	UserTimeout clock.Duration // until an end fails the connection if nothing gets through
	MaxBackoff  clock.Duration // longest wait for a retransmission after a heal
	// For HalfOpen of 1,000 resets one end gets the reset up to HalfOpenMax later.
	HalfOpen    int64
	HalfOpenMax clock.Duration
}

// DefaultLimits are moderate values for a cluster. Their timeouts are far shorter than those of Linux, so that faults of seconds
// reach them; see Net.OnLinux.
func DefaultLimits() Limits {
	return Limits{
		WindowBytes: 1 << 20, DialTimeout: 10 * clock.Second, UserTimeout: 60 * clock.Second,
		MaxBackoff: 2 * clock.Second, HalfOpen: 100, HalfOpenMax: 30 * clock.Second,
	}
}

// link is one direction between two machines.
type link struct {
	lastRead clock.Instant // when the receiving program last took a frame

	from, to *Machine
	draw     *engine.Stream
	climate  Climate
	perByte  uint64         // nanoseconds per byte, as a fixed-point number with 20 binary places
	delay    clock.Duration // added to the latency
	free     clock.Instant

	cut, clog bool
	since     clock.Instant // start of the cut or clog
	stalled   []*pipe       // packets wait for this link
	unacked   []*pipe       // pipes in the other direction whose acknowledgements wait for this link
}

func (l *link) setClimate(c Climate) {
	l.climate = c
	l.perByte = 0
	if c.BytesPerSec > 0 {
		l.perByte = uint64(clock.Second) << 20 / uint64(c.BytesPerSec)
	}
}

// latency returns a random latency for one packet.
func (l *link) latency() clock.Duration {
	c := &l.climate
	x := l.draw.Uint64()
	d := c.Base + clock.Duration((uint64(c.Jitter)*(x&(1<<32-1)))>>32)
	if c.Rare > 0 && int64((x>>32)*10_000>>32) < c.Rare {
		d += clock.Duration(l.draw.N(int64(c.Slow) + 1))
	}
	return d + l.delay
}

// serialize returns when the last of n bytes leaves the machine, if the first may leave at the
// given time.
func (l *link) serialize(n int, at clock.Instant) clock.Instant {
	at = max(at, l.free)
	l.free = at.Add(clock.Duration(uint64(n) * l.perByte >> 20))
	return l.free
}

func (l *link) blocked() bool { return l.cut || l.clog }

// resume sends everything that waits for the link.
func (l *link) resume() {
	if l.blocked() {
		return
	}
	net := l.from.net
	outage := net.tl.Now().Sub(l.since)
	stalled, unacked := l.stalled, l.unacked
	l.stalled, l.unacked = nil, nil
	for _, p := range stalled {
		p.retransmit(outage)
	}
	for _, p := range unacked {
		p.unacked = false
		p.clearTimeout()
		if p.full {
			p.schedulePump(net.tl.Now().Add(l.latency()))
		}
	}
}
