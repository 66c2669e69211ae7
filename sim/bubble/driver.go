package bubble

import (
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"trial/checks/wiretap"
	"trial/clock"
	"trial/engine"
	"trial/sim/cluster/run"
	"trial/sim/internal/process"
	"trial/sim/linux"
)

// driver owns the world and keeps its time equal to the bubble's clock.
type driver struct {
	live      *run.Live
	box       *box
	nodes     []*node
	services  []*Service
	programs  []*Program
	world     *linux.World // runs the programs; nil without any
	tracer    *tracer
	start     time.Time
	limit     time.Duration
	every     bool // wake for every event of the world
	observe   Observer
	tap       *wiretap.Tap
	watch     *watchdog
	ended     chan struct{}
	onBroken  func(error) // called when the run has ended early
	onOverdue func(service, machine string) bool
	onEnd     func(machine string, called time.Duration)
	called    atomic.Int64 // see Cluster.LastCall

	news  []arrival // events for clients that are not delivered yet
	full  []*Conn   // connections whose send buffer is full
	dials int
	quit  bool

	idle     *idleWait
	standIns *standIns    // may be nil
	ahead    atomic.Int64 // the world is so many nanoseconds ahead of the bubble's clock

	skipped struct{ at, by time.Duration } // how far the world has run ahead since the bubble's clock stopped at this time

	entered atomic.Bool // a client's goroutine uses the world; see Cluster.Enter
	broken  error       // reason why the run has ended early

	stats Stats
}

// Stats are counters of the driver.
type Stats struct {
	Sleeps  int64 // times that the driver slept
	Waits   int64 // calls of synctest.Wait
	Arrived int64 // connection events (opened, frame, closed) that were delivered to clients
	Frames  int64 // frames that clients sent
	// Ahead is how far the world ran ahead of the clients' clocks, because goroutines that waited for a mutex
	// had stopped them.
	Ahead time.Duration
}

// warning says that the run differs from reality, or is empty.
func (s *Stats) warning() string {
	if s.Ahead < time.Second {
		return ""
	}
	return fmt.Sprintf("the clients' clocks stopped for %v, because goroutines waited for a mutex whose holder was waiting for a response; simrun test avoids this", s.Ahead.Round(time.Millisecond))
}

// arrival is an event for a client: of a connection, of a listener or of a service.
type arrival struct {
	c        *Conn
	open     bool
	frame    []byte
	lastRead bool // the peer writes no more
	end      bool
	err      error
	l        *listener // accepts c, or ends
	start    *incarnation
}

func (d *driver) now() clock.Instant { return clock.Instant(d.since()) }

// since returns the time of the world. It is the bubble's, unless goroutines that waited for a mutex have
// stopped the bubble's clock.
func (d *driver) since() time.Duration { return time.Since(d.start) + time.Duration(d.ahead.Load()) }

// loop is the main loop of the driver's goroutine.
func (d *driver) loop() {
	defer close(d.ended)
	process.Uninterrupted(true)
	timer := time.NewTimer(0)
	defer timer.Stop()
	for !d.quit {
		d.settle()
		if d.quit {
			break
		}
		d.heedLimit()
		if d.idle.stuck {
			d.skip()
			continue
		}
		d.stats.Sleeps++
		timer.Reset(d.quiet())
		d.idle.sleep(timer, d.box.bell)
	}
	d.idle.end()
	d.close()
}

// skip runs the world ahead of the bubble's clock, until the next event that can reach a client. A goroutine
// that holds a mutex may wait for it.
func (d *driver) skip() {
	if d.broken != nil { // nothing can reach a client any more
		d.idle.stuck = false
		return
	}
	if at := time.Since(d.start); at != d.skipped.at {
		d.skipped.at, d.skipped.by = at, 0
	}
	by := min(d.quiet(), d.nextDeadline())
	if d.skipped.by += by; d.skipped.by > longestSkip {
		d.watch.fail(process.Frozen, d.skipped.at, "goroutines wait for a mutex whose owner waits for a timer. This stops a synctest bubble of plain go test. Use simrun test")
	}
	d.ahead.Add(int64(by))
	d.stats.Ahead += by
	for _, n := range d.nodes {
		for _, c := range n.conns {
			if c.expire(d.since()) {
				d.idle.stuck = false
			}
		}
	}
}

// nextDeadline returns the time until the next deadline of a connection.
func (d *driver) nextDeadline() time.Duration {
	next := longestSkip
	for _, n := range d.nodes {
		for _, c := range n.conns {
			next = min(next, c.untilDeadline(d.since()))
		}
	}
	return max(1, next)
}

// longestSkip is longer than the timeouts of clients.
const longestSkip = 3 * time.Minute

// grace is the time that the test function has to return after the run has ended early.
const grace = 2 * time.Minute

// heedLimit ends the process if the test function does not return in time. A bubble
// cannot stop goroutines that the test has started.
func (d *driver) heedLimit() {
	switch {
	case time.Since(d.start) <= d.limit:
	case d.broken != nil:
		process.Halt{Kind: process.Waits, Text: fmt.Sprintf("%v; and the test's function has not returned %v later: a client continues although Cluster.Context was canceled", d.broken, grace)}.Panic()
	default:
		haltWithLocks(process.Waits, fmt.Sprintf("the test's function has not returned after %v of virtual time: a client probably waits for an event that does not occur (Config.Limit raises the limit)", d.limit))
	}
}

// haltWithLocks ends the process, and names the locks of killed processes that goroutines wait for.
func haltWithLocks(kind process.HaltKind, text string) {
	locks := process.AwaitedLocks()
	if len(locks) > 0 {
		text += "; goroutines wait for locks of killed processes: " + strings.Join(locks, ", ")
	}
	process.Halt{Kind: kind, Text: text, Locks: locks}.Panic()
}

// quiet returns the time until the next event that can reach a client.
func (d *driver) quiet() time.Duration {
	if d.broken != nil {
		return time.Second
	}
	until := d.live.QuietUntil()
	if d.every {
		until = d.live.NextAt()
	}
	if d.world != nil {
		until = min(until, clock.Instant(max(d.world.Next(), d.since()+programStep)))
	}
	return max(1, time.Duration(until.Sub(d.now())))
}

// settle exchanges data with the clients until none is left at this instant.
func (d *driver) settle() {
	for {
		d.wait()
		d.advance()
		conns, calls := d.box.take()
		d.serve(conns)
		for _, k := range calls {
			d.standIns.recall() // a timer may have made their number wrong
			d.wait()            // while a call changes the world, no other goroutine runs
			d.waking()
			k.f()
			close(k.done)
		}
		if d.quit {
			return
		}
		d.advance()
		told := d.tell()
		if len(conns)+len(calls) == 0 && !told {
			return
		}
	}
}

// wait waits until every goroutine of the bubble is blocked.
func (d *driver) wait() {
	d.stats.Waits++
	d.idle.wait()
}

// waking must be called before the driver wakes a goroutine, which may then unlock a mutex.
func (d *driver) waking() {
	d.idle.stuck = false
	d.standIns.recall()
}

// advance advances the world to the current time of the bubble.
func (d *driver) advance() {
	if d.broken != nil {
		return
	}
	now := d.now()
	d.watch.at(d.since())
	var err error
	if d.world != nil {
		err = d.runPrograms(time.Duration(now))
	} else {
		err = d.live.Advance(now)
	}
	if err != nil {
		d.breakOff(err)
	}
	d.drained()
}

// serve executes the operations that clients requested, connection by connection:
// existing connections by number, then new ones by address.
func (d *driver) serve(conns []*Conn) {
	slices.SortStableFunc(conns, func(a, b *Conn) int {
		switch {
		case a.n != b.n:
			return a.n.index - b.n.index
		case a.num != b.num && a.num > 0 && b.num > 0:
			return a.num - b.num
		case a.num != b.num:
			return b.num - a.num // a connection without a number comes last
		case a.to != b.to && a.to < b.to:
			return -1
		case a.to != b.to:
			return 1
		}
		return a.order - b.order
	})
	for _, n := range d.nodes {
		var orders []order
		for _, c := range conns {
			switch {
			case c.n != n:
			case c.p != nil && c.p.cutOff.Load(): // it was killed at this instant, or continues without a network
				d.offline(c)
			default:
				orders = append(orders, d.take(c))
			}
		}
		if len(orders) == 0 {
			continue
		}
		d.beforeSending(orders)
		if d.broken != nil || !d.live.Call(n.index, func(engine.Host) { n.carry(orders) }) {
			for _, o := range orders {
				d.arrived(arrival{c: o.c, end: true, err: engine.ErrRefused})
			}
		}
	}
}

// offlineDial is how long a dial takes without a network. A client that tries again at once would otherwise stop
// virtual time.
const offlineDial = clock.Duration(10 * clock.Millisecond)

// offline ends a connection of a process that has no network any more.
func (d *driver) offline(c *Conn) {
	end := func() { d.arrived(arrival{c: c, end: true, err: errOffline}) }
	if d.broken != nil {
		end()
		return
	}
	d.live.At(d.now().Add(offlineDial), end)
}

// take collects the requested operations of one connection.
func (d *driver) take(c *Conn) order {
	if c.num == 0 {
		d.dials++
		c.dialled(d.dials)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	o := order{c: c, dial: c.wantDial, frames: c.frames, end: c.wantEnd}
	if o.dial {
		c.n.conns = append(c.n.conns, c)
	}
	if c.stuck && len(c.in) <= receiveBuffer/2 {
		c.stuck = false
		c.setReading(true)
	}
	d.stats.Frames += int64(len(c.frames))
	c.unsent += c.pending
	c.frames, c.pending, c.wantDial, c.wantEnd = nil, 0, false, false
	return o
}

// arrived queues an event for a client. It is delivered when the world is not running.
func (d *driver) arrived(a arrival) { d.news = append(d.news, a) }

// tell delivers the queued events, one at a time.
func (d *driver) tell() bool {
	told := len(d.news) > 0
	for i := 0; i < len(d.news); i++ {
		a := d.news[i]
		d.news[i] = arrival{}
		d.stats.Arrived++
		d.deliver(a)
		if i+1 < len(d.news) {
			d.wait()
		}
	}
	d.news = d.news[:0]
	return told
}

// deliver passes one event to the goroutines of its client.
func (d *driver) deliver(a arrival) {
	d.waking()
	switch {
	case a.start != nil:
		if !a.start.cutOff.Load() {
			process.Start(a.start.id, a.start.main)
		}
	case a.l != nil:
		a.l.hear(a)
	default:
		if a.end {
			d.forget(a.c)
		}
		if !a.c.isDead() {
			d.sawArrival(a)
		}
		if a.c.isDead() || a.frame != nil && a.c.isCutOff() { // perhaps by a fault at this moment
			return
		}
		full := a.c.hear(a)
		if full {
			a.c.setReading(false)
		}
	}
}

func (c *Conn) setReading(on bool) {
	if !c.over {
		c.link.SetReading(on)
	}
}

// isDead reports whether the process of a connection was killed.
func (c *Conn) isDead() bool { return c.p != nil && c.p.dead }

// isCutOff reports whether the process of a connection has ended. With plain go test its goroutines may still read.
func (c *Conn) isCutOff() bool { return c.p != nil && c.p.cutOff.Load() }

// forget removes an ended connection from the lists.
func (d *driver) forget(c *Conn) {
	d.sawEnd(c)
	c.over = true
	c.n.conns = slices.DeleteFunc(c.n.conns, func(x *Conn) bool { return x == c })
	d.full = slices.DeleteFunc(d.full, func(x *Conn) bool { return x == c })
}

// measure updates the number of bytes that the broker has not read yet.
func (d *driver) measure(c *Conn) (n int) {
	n = c.link.Unsent()
	c.mu.Lock()
	if c.unsent >= sendBuffer && n < sendBuffer {
		d.waking()
		c.change.Broadcast()
	}
	c.unsent = n
	c.mu.Unlock()
	if n >= sendBuffer && !slices.Contains(d.full, c) {
		d.full = append(d.full, c)
	}
	return n
}

// drained checks the connections with a full send buffer again.
func (d *driver) drained() {
	for i := 0; i < len(d.full); {
		if d.measure(d.full[i]) < sendBuffer {
			d.full = slices.Delete(d.full, i, i+1)
		} else {
			i++
		}
	}
}

// breakOff ends every connection, because the run has ended early.
func (d *driver) breakOff(why error) {
	d.waking()
	d.broken = fmt.Errorf("the run has ended early: %w", why)
	d.limit = time.Since(d.start) + grace
	for _, n := range d.nodes {
		n.leave()
	}
	d.eachProcess(func(r *replica) { r.proc.cancel(d.broken) })
	d.onBroken(d.broken)
}

// close ends the remaining calls and connections when the driver ends.
func (d *driver) close() {
	d.waking()
	d.closePrograms()
	conns, calls := d.box.close()
	for _, k := range calls {
		close(k.done)
	}
	for _, n := range d.nodes {
		conns = append(conns, n.conns...)
		d.news = append(d.news, n.lost...)
	}
	for _, c := range conns {
		c.hear(arrival{c: c, end: true, err: engine.ErrReset})
	}
	for _, a := range d.news {
		d.deliver(a)
	}
}

// hear applies an event to the client's end of the connection. It returns true if the
// receive buffer has become full.
func (c *Conn) hear(a arrival) (full bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	dialling := false
	select {
	case <-c.opened:
	default:
		dialling = true
	}
	switch {
	case a.open && !dialling: // the run has ended in the meantime
	case a.open:
		close(c.opened)
	case a.end && dialling:
		c.dialErr = a.err
		c.breaks(errno(engine.ErrReset))
		close(c.opened)
	case a.end && errno(a.err) == nil:
		c.eof = true
		c.dropWritten()
	case a.end:
		c.breaks(errno(a.err))
	case a.lastRead:
		c.readEnded = true
	case !c.ended:
		c.in = append(c.in, a.frame...)
		full = !c.stuck && len(c.in) >= receiveBuffer
		c.stuck = c.stuck || full
	}
	c.change.Broadcast()
	return full
}
