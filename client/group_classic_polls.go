package client

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
)

// Java's classic consumer reads its connections only in the application's calls, and in a heartbeat thread that stands still
// from a JoinGroup request until its response. So a rebalance of a busy application spans several polls, which return the
// records of the partitions that a cooperative member keeps (AbstractCoordinator.joinGroupIfNeeded, HeartbeatThread).

// classic returns the state of the classic protocol, or nil.
func (m *Member) classic() *classicMember {
	c, _ := m.protocol.(*classicMember)
	return c
}

// Rebalancing reports whether a classic member has sent a JoinGroup request, and has not read its assignment yet. Java's
// consumer refuses commits then (ConsumerCoordinator.sendOffsetCommitRequest). Commit sends them, as other clients do.
func (m *Member) Rebalancing() bool { return m.classic() != nil && m.classic().rebalancing }

// Joining reports whether a classic member has yet to read the response to its JoinGroup request.
func (m *Member) Joining() bool { return m.classic() != nil && m.classic().phase == joining }

// Positioning reports whether a classic member is reading the committed offsets of new partitions. Java's poll waits for them.
func (m *Member) Positioning() bool {
	return m.classic() != nil && m.k.poll.lazy() && (m.classic().phase == fetchingOffsets || m.positioning)
}

// Cooperative reports whether a classic member keeps its partitions when it rejoins.
func (m *Member) Cooperative() bool { return m.classic() != nil && m.cfg.Assignor == CooperativeSticky }

// BeforeJoin sets a function that a classic member calls before it rejoins with its partitions. The join waits for the
// commits that the function begins (ConsumerCoordinator.onJoinPrepare).
func (m *Member) BeforeJoin(f func()) { m.beforeJoin = f }

// ReadResponses handles a response that has waited for a poll. In Java, every call that uses the network does so.
func (m *Member) ReadResponses() {
	if c := m.classic(); c != nil && c.unread != nil && m.leaving == nil && !m.ended {
		handle := c.unread
		c.unread = nil
		handle()
	}
}

// whenRead returns the handler of a JoinGroup or SyncGroup response, which keeps one that arrives between polls.
func (m *classicMember) whenRead(handle func(*Reply)) func(*Reply) {
	sent := m.h.Now()
	return func(r *Reply) {
		if !m.betweenPolls {
			handle(r)
			return
		}
		kept := Reply{Err: r.Err, Sent: r.Sent}
		if r.Err == nil { // the response refers to the connection's buffer
			kept.Resp = kmsg.ResponseForKey(r.Resp.Key())
			kept.Resp.SetVersion(r.Resp.GetVersion())
			kept.Err = kept.Resp.ReadFrom(r.Resp.AppendTo(nil))
		}
		m.unread, m.readAt = func() { handle(&kept) }, clock.Never
		if m.phase == syncing { // the heartbeat thread wakes every retry.backoff.ms
			period := max(m.k.cfg.RetryBackoff, clock.Millisecond)
			m.readAt = m.h.Now().Add(period - m.h.Now().Sub(sent)%period)
			m.soon()
		}
	}
}
