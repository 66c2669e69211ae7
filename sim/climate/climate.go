// Package climate (internal) describes the normal speed of links and disks in a run:
// latencies, bandwidth and timeouts without faults. The plans of every system contain
// such a timing profile and print it field by field. The package converts it for
// net/simnet and disk/simdisk. It also has the syntax that all plans share: seeds, key=value pairs, and the
// lines around them.
//
// Not here: the keys of a plan, and the effect of faults.
package climate

import (
	"trial/clock"
	"trial/disk/simdisk"
	"trial/engine"
	"trial/net/simnet"
)

// Net is the timing profile of the links.
type Net struct {
	Latency, Jitter clock.Duration // each packet takes Latency plus a random time up to Jitter
	TailOneIn       int64          // one packet in this many takes up to Tail longer; 0 means none
	Tail            clock.Duration
	BytesPerMs      int64          // bandwidth of a link
	TCPTimeout      clock.Duration // after this time without progress a connection ends
}

// Disk is the timing profile of the disks.
type Disk struct {
	Latency, Jitter clock.Duration
	Sync            clock.Duration // a sync takes one to two times this long
	BytesPerMs      int64
}

// Fields returns the fields of n in the order in which plans print them.
func (n *Net) Fields() []Field {
	return []Field{
		{Name: "latency", Value: &n.Latency, below: int64(maxWait)},
		{Name: "jitter", Value: &n.Jitter, below: int64(maxRandom)},
		{Name: "tail.one.in", Value: &n.TailOneIn, below: maxNumber},
		{Name: "tail", Value: &n.Tail, below: int64(maxRandom)},
		{Name: "bytes.per.ms", Value: &n.BytesPerMs, least: 1, below: maxNumber},
		{Name: "tcp.timeout", Value: &n.TCPTimeout, least: 1, below: int64(maxWait)},
	}
}

// Fields returns the fields of d in the order in which plans print them.
func (d *Disk) Fields() []Field {
	return []Field{
		{Name: "latency", Value: &d.Latency, below: int64(maxWait)},
		{Name: "jitter", Value: &d.Jitter, below: int64(maxRandom)},
		{Name: "sync", Value: &d.Sync, below: int64(maxRandom)},
		{Name: "bytes.per.ms", Value: &d.BytesPerMs, least: 1, below: maxNumber},
	}
}

func us(s *engine.Stream, lo, hi int64) clock.Duration {
	return clock.Duration(s.Between(lo, hi)) * clock.Microsecond
}

// DrawNet chooses a random profile, from the links of a data center to a slow, uneven
// wide area network.
func DrawNet(s *engine.Stream) Net {
	return Net{
		Latency: us(s, 50, 2000), Jitter: us(s, 0, 3000), BytesPerMs: s.Between(10_000, 1_000_000),
		TailOneIn: s.N(3) * s.Between(100, 2000), Tail: us(s, 5_000, 200_000), TCPTimeout: clock.Ms(s.Between(4_000, 30_000)),
	}
}

// DrawDisk chooses a random profile, from a fast SSD to a disk with slow syncs.
func DrawDisk(s *engine.Stream) Disk {
	return Disk{Latency: us(s, 5, 100), Jitter: us(s, 0, 300), Sync: us(s, 200, 20_000), BytesPerMs: s.Between(50_000, 2_000_000)}
}

// Links converts the profile for simulated links.
func (n *Net) Links() simnet.Climate {
	c := simnet.Climate{Base: n.Latency, Jitter: n.Jitter, BytesPerSec: n.BytesPerMs * 1000}
	if n.TailOneIn > 0 {
		c.Rare, c.Slow = max(1, 10_000/n.TailOneIn), n.Tail
	}
	return c
}

// UsualTCPTimeout is the TCP timeout of a run that doesn't choose one. It is longer than Kafka's default timeouts.
func UsualTCPTimeout() clock.Duration { return simnet.DefaultLimits().UserTimeout }

// Limits returns the limits of simulated connections.
func (n *Net) Limits() simnet.Limits {
	l := simnet.DefaultLimits()
	l.UserTimeout = n.TCPTimeout
	return l
}

// Costs converts the profile for simulated disks.
func (d *Disk) Costs() simdisk.Climate {
	perKiB := clock.Duration(int64(clock.Millisecond) * 1024 / d.BytesPerMs)
	cost := simdisk.Cost{Base: d.Latency, PerKiB: perKiB, Jitter: d.Jitter}
	sync := simdisk.Cost{Base: d.Sync, PerKiB: perKiB, Jitter: d.Sync}
	return simdisk.Climate{Write: cost, Read: cost, Sync: sync, Name: cost}
}
