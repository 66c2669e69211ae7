package search

// tryShortTimeouts repeats the run of an earlier failure that has passed, with service.ShortTCPTimeouts. That failure may need a
// connection that times out, and no file or replay line says which release has found it. add does not get a second pass.
func (s *Search) tryShortTimeouts(passed *Outcome, add func(*Outcome)) {
	if passed == nil || passed.Result != Pass || !passed.DependsOnTCP || s.HasEnded() {
		return
	}
	a := passed.with(Showing, passed.Schedule.WithShortTCPTimeouts())
	a.Branch, a.Required = passed.Branch, passed.Required
	ended := s.each(s.ctx, []Attempt{a}, func(o *Outcome) {
		if o.Result != Pass {
			add(o)
		}
	})
	s.interrupted = ended == 0
}
