package host

import (
	"net"
	"runtime/debug"
	"time"

	"trial/clock"
	"trial/engine"
)

// roundEvents is the maximum number of events before timers are checked and output is flushed.
const roundEvents = 128

// main boots the program and runs the event loop.
func (m *engineHost) main() {
	m.run(func() {
		m.begin()
		m.program.Boot(m)
		m.flush()
		close(m.node.booted)
	})
}

// run calls first and runs the event loop, until the node ends or another goroutine has taken the loop over.
func (m *engineHost) run(first func()) {
	replaced := false
	defer func() { // also if a test ends the goroutine within an event
		if !replaced {
			m.shutdown()
		}
	}()
	defer func() {
		if r := recover(); r != nil {
			m.failed = &Crash{Reason: r, Stack: debug.Stack()}
		}
	}()
	first()
	replaced = m.loop()
}

func (m *engineHost) alive() bool { return !m.exited && m.failed == nil && !m.node.killed.Load() }

func (m *engineHost) loop() (replaced bool) {
	var batch, local []event
	defer func() { closeSockets(batch) }() // the node can end in the middle of a batch
	for m.alive() {
		batch = m.in.take(batch)
		m.counts.batches++
		for from := 0; from < len(batch) && m.alive(); from += roundEvents {
			if from > 0 {
				m.fire()
				m.flush()
			}
			m.round(batch[from:min(len(batch), from+roundEvents)])
		}
		m.fire()
		// Frames that waited for the request window are delivered before the flush, so they share its writes.
		for n := 0; n < roundEvents && len(m.local) > 0 && m.alive(); n += len(local) {
			local, m.local = m.local, local[:0]
			m.round(local)
		}
		m.publish()
		if !m.flushAndWrite() {
			return true
		}
		if m.alive() && len(m.local) == 0 {
			m.sleep()
		}
	}
	return false
}

// round delivers events and clears them.
func (m *engineHost) round(events []event) {
	for i := range events {
		if !m.alive() {
			return
		}
		m.begin()
		m.dispatch(&events[i])
		events[i] = event{}
	}
}

// begin starts an event. Now may change.
func (m *engineHost) begin() {
	m.fresh = false
	m.counts.events++
}

func (m *engineHost) dispatch(e *event) {
	switch e.kind {
	case evFrame:
		m.onFrame(e.conn, e.buf)
	case evReady:
		m.onReady(e.conn)
	case evDisk:
		m.onDisk(e.op)
	case evEnded:
		m.onEnded(e.conn, e.err)
	case evDialed:
		nc, _ := e.x.(net.Conn)
		m.onDialed(e.conn, nc, e.err)
	case evAccepted:
		m.onAccepted(e.x.(net.Conn), engine.ListenerID(e.n))
	case evJob:
		e.x.(*engine.Job).Done()
	case evStop:
		m.program.Stop()
	case evFunc:
		e.x.(func())()
	case evCrash:
		m.failed = e.err
	}
}

// fire delivers the timers that are due. A timer that is set again for the same time waits for the
// next round.
func (m *engineHost) fire() {
	if len(m.timers.heap) == 0 {
		return
	}
	now, limit := m.clock.Now(), m.timers.seq
	for m.alive() {
		t := m.timers.due(now, limit)
		if t == nil {
			return
		}
		m.begin()
		t.Fire()
	}
}

// flush starts the disk operations and sends the frames of the last events.
func (m *engineHost) flush() {
	if !m.node.killed.Load() && m.failed == nil {
		if first := m.first; first != nil {
			m.first, m.last = nil, nil
			m.disk.Submit(first)
		}
		for _, c := range m.dirty {
			c.dirty = false
			c.tcp.Flush()
		}
	}
	clear(m.dirty)
	m.dirty = m.dirty[:0]
}

// flushAndWrite is like flush, but it executes small appends itself, after it has sent the frames. It returns
// false if they took so long that another goroutine runs the event loop now. Then the caller must not use m.
func (m *engineHost) flushAndWrite() bool {
	first := m.first
	if first == nil || !m.alive() || !m.stall.allowsWrites(m.clock) {
		m.flush()
		return true
	}
	m.first, m.last = nil, nil
	kept := m.appends.Submit(first)
	m.flush()
	return !kept || m.stall.watch(m.clock, m.appends.Run)
}

// sleep waits for an event or the next timer.
func (m *engineHost) sleep() {
	at, timed := m.timers.next()
	var wait clock.Duration
	if timed {
		if wait = at.Sub(m.clock.Now()); wait <= 0 {
			return
		}
	}
	if !m.in.sleep() {
		return
	}
	m.counts.sleeps++
	if !timed {
		<-m.in.wake
		return
	}
	m.setAlarm(at, wait)
	select {
	case <-m.in.wake:
	case <-m.alarm.C:
		m.alarmAt = clock.Never
	}
}

// setAlarm sets the timer of the Go runtime. In most cases it already has the right time.
func (m *engineHost) setAlarm(at clock.Instant, wait clock.Duration) {
	switch {
	case m.alarm == nil:
		m.alarm = time.NewTimer(time.Duration(wait))
	case m.alarmAt != at:
		m.alarm.Reset(time.Duration(wait))
	}
	m.alarmAt = at
}

func (m *engineHost) publish() {
	c, p := &m.counts, &m.published
	p.events.Store(c.events)
	p.batches.Store(c.batches)
	p.sleeps.Store(c.sleeps)
	p.framesIn.Store(c.framesIn)
	p.framesOut.Store(c.framesOut)
}

// shutdown ends all goroutines of the node. After Host.Exit it first completes the output.
func (m *engineHost) shutdown() {
	n := m.node
	orderly := m.exited && m.failed == nil && !n.killed.Load()
	if m.alarm != nil {
		m.alarm.Stop()
	}
	m.stall.stop()
	m.closeListeners()
	if orderly {
		m.flush()
	}
	m.in.close()
	if orderly {
		m.edge.Shutdown(m.spec.Limits.ExitGrace)
		m.disk.Close()
	} else {
		m.edge.Kill()
		m.disk.Kill()
	}
	m.edgeTasks.Wait()
	m.jobs.end()
	m.publish()
	switch {
	case m.failed != nil:
		n.err = m.failed
		m.log.Error("node failed", "node", m.spec.ID, "error", m.failed)
	case m.exited:
		n.exited, n.err = true, m.exitErr
	default:
		n.err = ErrKilled
	}
	close(n.done)
}
