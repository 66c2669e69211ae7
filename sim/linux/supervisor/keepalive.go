//go:build linux && (amd64 || arm64)

package supervisor

import "golang.org/x/sys/unix"

// liveness has the timeouts of a TCP connection to another machine; see tcp(7). No packet is simulated for them: the socket
// asks the network what would become of one. That takes no system call, no virtual time and no random number.
type liveness struct {
	dialed    int64
	heard     int64 // when the other side has last sent anything
	probes    int   // of keepalive, since then
	keepalive timer

	written        int64 // the last write, or the first one that was lost
	lost           bool  // a write has had no acknowledgement
	retransmission timer
}

// retransmitAfter is the shortest timeout of a retransmission.
const retransmitAfter = 200 * milli

func (s *socket) arm(t *timer, at int64, fire func()) {
	t.fire = fire
	s.m.s.timers.set(t, at)
}

func (s *socket) stopTimers() {
	s.m.s.timers.stop(&s.keepalive)
	s.m.s.timers.stop(&s.retransmission)
}

// userTimeout returns TCP_USER_TIMEOUT, or 0.
func (s *socket) userTimeout() int64 {
	return int64(s.value(unix.SOL_TCP, unix.TCP_USER_TIMEOUT)) * milli
}

// dialTimeout returns the time after which connect gives up. The wait for an answer doubles after each SYN.
func (s *socket) dialTimeout() int64 {
	const mostDoublings, longestWait = 6, 120
	retries := s.value(unix.SOL_TCP, unix.TCP_SYNCNT)
	d := int64(2<<min(retries, mostDoublings)-1+longestWait*max(retries-mostDoublings, 0)) * second
	if limit := s.userTimeout(); limit > 0 {
		return min(d, limit)
	}
	return d
}

func (s *socket) limitDial() {
	s.arm(&s.retransmission, s.dialed+s.dialTimeout(), func() { s.abort(unix.ETIMEDOUT) })
}

// abort fails the connection on this side.
func (s *socket) abort(no unix.Errno) {
	s.conn.Close(true)
	s.conn, s.silent = nil, false
	s.Ended(no)
}

func (s *socket) established() {
	s.stopTimers()
	s.heard, s.probes, s.lost = s.m.s.now, 0, false
	s.keepAlive()
}

// prober returns nil unless the socket has a connection that a fault can reach.
func (s *socket) prober() Prober {
	p, _ := s.conn.(Prober)
	return when(s.state == connected && !s.deserted, p)
}

func (s *socket) seconds(option int) int64 { return int64(s.value(unix.SOL_TCP, option)) * second }

// keepAlive sets the timer for the first probe. It is also called when an option has changed.
func (s *socket) keepAlive() {
	if s.prober() == nil || !s.isOn(unix.SOL_SOCKET, unix.SO_KEEPALIVE) {
		s.m.s.timers.stop(&s.keepalive)
		return
	}
	s.arm(&s.keepalive, max(s.heard+s.seconds(unix.TCP_KEEPIDLE), s.m.s.now), s.probe)
}

// probe sends a probe of keepalive, or gives up after too many. As on Linux, there is none while written data waits for
// its acknowledgement: only TCP_USER_TIMEOUT limits that.
func (s *socket) probe() {
	now, limit := s.m.s.now, s.userTimeout()
	switch answer := s.prober().Probe(); {
	case now < s.heard+s.seconds(unix.TCP_KEEPIDLE):
		s.keepAlive()
	case answer.Silent && (s.lost || answer.InFlight):
		s.arm(&s.keepalive, now+s.seconds(unix.TCP_KEEPIDLE), s.probe)
	case limit > 0 && s.probes > 0 && now >= s.heard+limit, limit == 0 && s.probes >= s.value(unix.SOL_TCP, unix.TCP_KEEPCNT):
		s.abort(unix.ETIMEDOUT)
	case answer.Silent:
		s.probes++
		s.arm(&s.keepalive, now+s.seconds(unix.TCP_KEEPINTVL), s.probe)
	case answer.Reset:
		s.abort(unix.ECONNRESET)
	default:
		s.heard, s.probes = now, 0
		s.keepAlive()
	}
}

// wrote is called after the socket has given data to the network.
func (s *socket) wrote() {
	p := s.prober()
	if p == nil || s.lost || s.keepalive.place == 0 && s.userTimeout() == 0 {
		return
	}
	s.written, s.lost = s.m.s.now, p.Probe().Silent
	if !s.lost {
		s.heard, s.probes = s.written, 0 // by the acknowledgement
	}
	if s.retransmission.place == 0 && (s.lost || s.userTimeout() > 0) {
		s.awaitAcknowledgement()
	}
}

func (s *socket) awaitAcknowledgement() {
	at := s.m.s.now + retransmitAfter
	if limit := s.userTimeout(); limit > 0 && s.lost {
		at = min(at, max(s.written+limit, s.m.s.now))
	}
	s.arm(&s.retransmission, at, s.retransmit)
}

// retransmit checks whether the written data has had its acknowledgement, and gives up after TCP_USER_TIMEOUT.
func (s *socket) retransmit() {
	now, limit, answer := s.m.s.now, s.userTimeout(), s.prober().Probe()
	wasLost := s.lost
	s.lost = answer.Silent && (s.lost || answer.InFlight)
	switch {
	case s.lost && limit > 0 && now >= s.written+limit:
		s.abort(unix.ETIMEDOUT)
	case s.lost:
		s.awaitAcknowledgement()
	case answer.InFlight: // the link is slow, or the other side does not read
		s.written, s.heard, s.probes = now, now, 0
		s.awaitAcknowledgement()
	case wasLost:
		s.heard, s.probes = now, 0
	}
}
