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

// Kept describes the state that the next coordinator must load from the log.
func (s *Shard) Kept() (lines []string, loaded bool) {
	if m, ok := s.machine.(interface{ Kept() []string }); ok && s.state == active {
		return m.Kept(), true
	}
	return nil, false
}
