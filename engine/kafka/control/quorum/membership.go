package quorum

import (
	"slices"

	"trial/engine"
	"trial/engine/kafka/internal/peer"
	"trial/internal/kafka/record"
)

// voters are the current voters.
func (m *Member) voters() voterSet {
	if n := len(m.history.sets); n > 0 {
		return m.history.sets[n-1].value
	}
	return m.staticVoters
}

// level is the finalized level of kraft.version: 0 if the voters are in
// controller.quorum.voters, 1 if they are in the log.
func (m *Member) level() int16 {
	if n := len(m.history.levels); n > 0 {
		return m.history.levels[n-1].value
	}
	return 0
}

// Voters are the ids of the current voters.
func (m *Member) Voters() []int32 { return m.voters().ids() }

// Level is the finalized level of kraft.version.
func (m *Member) Level() int16 { return m.level() }

// IsVoter reports whether this replica is a voter.
func (m *Member) IsVoter() bool { return m.isVoter() }

func (m *Member) isVoter() bool { return m.voters().has(m.me.ReplicaKey) }

// canBecomeCandidate reports whether this node may become a candidate. A voter may. So may a
// node that its log has removed from the voters, while that change may be uncommitted. The other
// voters may then need its vote for a majority, and it cannot vote for them, because its log is
// longer (Ongaro, Raft, 4.2.2). Kafka's node does not become a candidate in this case, and the
// quorum may be stuck.
func (m *Member) canBecomeCandidate() bool {
	sets := m.history.sets
	for i := len(sets) - 1; i >= 0; i-- {
		if sets[i].value.has(m.me.ReplicaKey) {
			return true
		}
		if sets[i].at < m.hw {
			return false
		}
	}
	return m.staticVoters.has(m.me.ReplicaKey)
}

// mustFindLeader reports whether a node without a leader asks other nodes for the leader. With
// static voters a voter need not do so: the leader sends it BeginQuorumEpoch. A voter
// that has lost committed records must ask: they may have removed it from the voters, and it sends
// no pre-votes, whose responses would name the leader.
func (m *Member) mustFindLeader() bool {
	return m.level() > 0 || !m.isVoter() || m.lacksCommittedRecords()
}

// applyControlRecords processes the control records in batches that were appended to the log.
func (m *Member) applyControlRecords(batches []byte) {
	heard := false
	eachControlRecord(batches, func(at int64, w controlRecord) {
		m.history.add(at, w)
		heard = true
	})
	if heard {
		m.onVotersChanged()
	}
}

// onVotersChanged updates the state of this member after the voters or kraft.version have changed.
func (m *Member) onVotersChanged() {
	m.h.Logf(engine.Info, "metadata quorum: the voters are %v, kraft.version is %d", m.voters(), m.level())
	m.store.rewrite()
	switch {
	case m.role == Leader:
		m.updateReplicaStates()
	case m.role == Follower:
		m.armVoterUpdate()
	case m.role == Unattached && m.canBecomeCandidate() && !m.timer.Armed():
		m.armElection()
	}
}

// addrOf is the address of a node's controller listener; empty if it is unknown. An address in
// controller.quorum.voters has priority over the one in the log, so that an administrator can
// serve a copy of the data elsewhere. (Kafka uses the one in the log.)
func (m *Member) addrOf(id int32) string {
	known := ""
	for _, v := range m.cfg.Voters {
		if v.ID == id {
			known = v.Addr
		}
	}
	if v := m.voters().find(id); v != nil && (known == "" || m.cfg.dynamic()) {
		return v.addr()
	}
	return known
}

// LeaderAddr is the address of the leader's controller listener; empty if there is no known
// leader.
func (m *Member) LeaderAddr() string {
	switch m.Leader() {
	case -1:
		return ""
	case m.cfg.NodeID:
		return m.cfg.Addr
	}
	return m.leaderAddr
}

// otherAddrs are the addresses at which this node can ask for the leader: those in the
// configuration and those of the voters.
func (m *Member) otherAddrs() (addrs []string) {
	add := func(addr string) {
		if addr != m.cfg.Addr && addr != "" && !slices.Contains(addrs, addr) {
			addrs = append(addrs, addr)
		}
	}
	for _, v := range m.cfg.Voters {
		add(v.Addr)
	}
	for _, addr := range m.cfg.BootstrapServers {
		add(addr)
	}
	for _, v := range m.voters() {
		add(m.addrOf(v.ID))
	}
	return addrs
}

// connTo returns the connection to an address, and creates it if necessary.
func (m *Member) connTo(addr string) *peer.Conn {
	for _, c := range m.conns {
		if c.Addr() == addr {
			return c
		}
	}
	m.conns = append(m.conns, peer.New(m.h, addr, "raft-client"))
	return m.conns[len(m.conns)-1]
}

// format writes the first snapshot of an empty directory if the voters are to be in the log.
// The snapshot has no metadata records, only the voters (Formatter.writeDynamicQuorumSnapshot).
func (m *Member) format(done func(err error)) {
	if !m.cfg.dynamic() || len(m.cfg.Voters) == 0 || m.stateFound || len(m.snaps) > 0 || m.log.Next() > 0 {
		done(nil)
		return
	}
	m.history.add(atFormat, controlRecord{level: ownLevels.Max})
	m.history.add(atFormat, controlRecord{set: m.cfg.configured()})
	m.CreateSnapshot(SnapshotID{}, 0, func(f *SnapshotFile, err error) {
		if err != nil {
			done(err)
			return
		}
		var w record.Builder
		w.Reset(nil)
		w.SetBase(0, 0)
		m.Head(&w, 0, 0)
		next := int64(w.Count())
		w.Reset(w.Batch())
		w.SetBase(next, 0)
		m.Foot(&w)
		w.Batch()
		f.Append(w.Bytes(), func(err error) {
			if err != nil {
				done(err)
				return
			}
			f.Freeze(done)
		})
	})
}

// loadHistory replaces the voter history by the control records of a snapshot. If there is no such
// snapshot, the log contains the whole history.
func (m *Member) loadHistory(id SnapshotID, done func(err error)) {
	m.history = voterHistory{}
	s, there := m.findSnapshot(id)
	if !there {
		done(nil)
		return
	}
	m.readSnapshot(id, 0, int(min(s.Bytes, headBytes)), func(data []byte, err error) {
		if err == nil {
			eachControlRecord(data, func(_ int64, w controlRecord) { m.history.add(id.End-1, w) })
		}
		done(err)
	})
}

// headBytes is larger than the first batch of any snapshot. That batch names the voters.
const headBytes = 64 << 10

// readHistory reads the control records in the log after the snapshot.
func (m *Member) readHistory(done func(err error)) {
	var at []int64
	for _, b := range m.log.Batches() {
		if b.Control && b.Base >= m.hw {
			at = append(at, b.Base)
		}
	}
	var next func()
	next = func() {
		if len(at) == 0 {
			done(nil)
			return
		}
		s, err := m.log.Locate(at[0], 1, m.log.End(), true)
		if err != nil {
			done(err)
			return
		}
		at = at[1:]
		data := make([]byte, s.Len)
		m.log.ReadChecked(s, data, func(n int, err error) {
			if err != nil {
				done(err)
				return
			}
			eachControlRecord(data[:n], m.history.add)
			next()
		})
	}
	next()
}
