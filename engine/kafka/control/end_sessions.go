package control

// EndSilentSessions fences the brokers that have sent no heartbeat to this controller, without
// waiting for the end of their sessions. It returns false if this node is not the active controller.
func (n *Node) EndSilentSessions() bool {
	c := n.c
	if !c.active {
		return false
	}
	for _, b := range c.workingImage.Brokers() {
		if s := c.sess.of(b.ID); s != nil && !b.Fenced && s.metadataOffset < 0 {
			s.lastContact = noContact
		}
	}
	c.fenceStaleBrokers(len(c.workingImage.Brokers()))
	return true
}
