package quorum

import "trial/engine/kafka/view"

// Owed lists the work of a member of the quorum.
func (m *Member) Owed(o *view.Owed) {
	if !m.running {
		return
	}
	m.log.Owed(o)
	epoch := int64(m.epoch)
	o.If(m.appending != 0 || m.syncing || m.log.Synced() < m.log.End(), "make the metadata log durable", m.log.Synced())
	o.If(m.hw < m.log.End(), "commit the metadata log", m.hw)
	o.If(m.store.writing || m.store.saved != m.store.durable || len(m.durable)+len(m.pendingVotes)+len(m.store.waitingForApplied) > 0, "store the quorum state", epoch)
	o.If(m.following.download != nil, "fetch a metadata snapshot", epoch)
	o.If(m.role == Leader && !m.isVoter(), "resign as a leader that is no voter", epoch)
	o.If(m.role == Leader && m.leading.voterRequest != nil, "complete a change of the voters", m.leading.lastVotersOffset)
	if len(m.snaps) > 1 && m.cfg.RetentionMs >= 0 {
		s := m.snaps[0]
		o.Add(view.Work{What: "delete an old metadata snapshot", Step: s.End, WaitMs: view.ExpiresIn(m.h.WallMs()-s.LogMs, m.cfg.RetentionMs, cleanInterval.Ms())})
	}
}
