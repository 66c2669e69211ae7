package coord

import "trial/engine/kafka/view"

// Owed lists the work of the shard and of its state machine.
func (s *Shard) Owed(o *view.Owed) {
	o.If(s.state != active, "load the coordinator", s.next)
	o.If(len(s.commitWaiters) > 0, "commit the records of the coordinator", s.part.HW())
	if m, ok := s.machine.(interface{ Owed(*view.Owed) }); ok && s.state == active {
		m.Owed(o)
	}
}

// Kept adds the state that the next coordinator must load from the log.
func (s *Shard) Kept(k *view.Kept) {
	if s.state != active {
		return
	}
	if m, ok := s.machine.(interface{ Kept() []string }); ok {
		k.Coordinator, k.Coordinates = m.Kept(), true
	}
	if m, ok := s.machine.(interface{ KeptGroups() []view.KeptGroup }); ok {
		k.Groups = m.KeptGroups()
	}
}
