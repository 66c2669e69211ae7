package control

// EndOldSession ends the session of a broker unless it belongs to the current incarnation, so that
// this one can register at once. It reports whether there was such a session.
func (n *Node) EndOldSession(id int32, current [16]byte) bool {
	c := n.c
	if !c.active {
		return false
	}
	old := c.workingImage.Broker(id)
	if old == nil || old.Incarnation == current || !c.sess.valid(id, c.h.Now(), c.cfg.SessionTimeout) {
		return false
	}
	c.sess.of(id).lastContact = noContact
	c.fenceStaleBrokers(len(c.workingImage.Brokers()))
	return true
}
