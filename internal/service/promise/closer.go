package promise

import (
	"cmp"
	"slices"

	"trial/checks/history"
	"trial/internal/phrase"
	"trial/internal/xslices"
)

// A story first treats all that has a record's id as one thing. Stored baselines identify a failure by what that yields: its signs,
// service and code, and in old files its cause and step. But a service may requeue a record, or derive several outputs from it, and
// then only one of them is missing. So a second, closer story follows that one. Reports show the second, and baselines compare the first.

// focus narrows a story to the copy and the output that are missing. It is nil in the first story.
type focus struct {
	path   map[string]bool // the topics through which the record must pass; see follow
	marks  []string        // the words that tell the missing output from the record's other outputs
	beside map[string]bool // see isBeside
}

// closer returns the failure with the closer story of its lost record. blank is a story that has told nothing yet, and words are those of
// the missing output, if it is known.
func (s *recordStory) closer(f *Failure, blank recordStory, words []string) *Failure {
	b := *s.check
	if !b.missing() || f.WrongEvent().step == inLog {
		return f
	}
	marks := s.marks(words)
	if len(marks) == 0 && s.rereadAfterRemoval(s.trail.Record) == nil && !slices.ContainsFunc(s.copies(b.record, true), func(x Record) bool {
		return x.Topic != b.Output && x.sent.producer != b.record.Producer()
	}) {
		return f
	}
	blank.check, blank.effects, blank.focus = &b, s.effects, &focus{marks: marks}
	blank.told.Intro = s.told.Intro
	if b.lacksPart() {
		blank.partlyLost(b.record)
	} else {
		blank.lost(b.record)
	}
	blank.surroundings()
	return f.retell(blank.failure())
}

// retell copies another failure's displayed explanation, and keeps the fields that baselines compare.
func (f *Failure) retell(g *Failure) *Failure {
	f.firstStep = new(f.step())
	f.CodeIsAside = g.trail.Record.place() != f.trail.Record.place() || g.trail.Lost != f.trail.Lost
	f.isRefuted = g.Advice.Cause != f.Advice.Cause
	f.Record, f.Story, f.Loss, f.Code, f.Reason, f.Advice.Text = g.Record, g.Story, g.Loss, g.Code, g.Reason, g.Advice.Text
	f.work, f.group, f.owes, f.stalled, f.onlySend = g.work, g.group, g.owes, g.stalled, g.onlySend
	f.mayBlameCode, f.interruption = g.mayBlameCode, g.interruption
	if g.Service == f.Service {
		f.Replica = g.Replica
	}
	return f
}

// step returns where the first story has lost the record.
func (f *Failure) step() Step { return *cmp.Or(f.firstStep, new(f.WrongEvent().step)) }

// ProvenCause returns the cause that baselines compare, unless the closer story does not bear it out.
func (f *Failure) ProvenCause() Cause {
	if f.isRefuted {
		return ""
	}
	return f.Advice.Cause
}

// requeued follows a record that consumers wrote back to a topic that it had already passed, and returns its last copy.
func (s *recordStory) requeued(r Record, copies Records) Record {
	var chain Records
	for {
		got := s.deliveries(Records{r})
		next := xslices.Find(copies, func(x *Record) bool {
			return s.focus.path[x.Topic] && x.acked() && x.sent.at > r.sent.at && cause(got, Effect{At: x.sent.at, Machine: x.sent.producer}, nil) != nil
		})
		if next == nil {
			break
		}
		r, chain, s.records = *next, append(chain, *next), nil
	}
	if n := len(chain) - 1; n > 0 {
		s.tell(chain[0].sent.at, repeats(n, EvProduced), "it was requeued %s, until %s", phrase.Count(n, "more time"), When(chain[n-1].sent.at))
	}
	if len(chain) > 0 {
		s.sent(r)
		s.latest().Text += ", its last retry copy"
	}
	return r
}

// marks returns the words of a missing output that other outputs of the run have, but not all outputs of its record. A word that no
// output has, or a number, may have been generated in the run without faults.
func (s *recordStory) marks(words []string) []string {
	own := s.outputs(s.check.record.ID())
	return xslices.Filter(words, func(word string) bool {
		has := func(x Record) bool { return x.Topic == s.check.Output && slices.Contains(wordsOf(x), word) }
		return !isNumber.MatchString(word) && xslices.Count(own, has) < len(own) && slices.ContainsFunc(s.all, has)
	})
}

// isSibling reports whether an output is another one of its record than the missing one.
func (s *recordStory) isSibling(x Record) bool {
	return s.focus != nil && slices.ContainsFunc(s.focus.marks, func(word string) bool { return !slices.Contains(wordsOf(x), word) })
}

// siblings tells the last output of the record that is not the missing one.
func (s *recordStory) siblings(r Record, id string) {
	if s.focus == nil || r.sent == nil {
		return
	}
	others := xslices.Filter(s.all, func(x Record) bool {
		isOutput := x.Topic == s.check.Output
		return x.acked() && x.sent.at > r.sent.at && (isOutput && s.isSibling(x) || !isOutput && s.isBeside(x)) && HasID(id, x.Key, x.Value)
	})
	if len(others) > 0 {
		s.sent(others[len(others)-1])
		s.latest().Text += ", not the missing " + s.effectNoun()
	}
}

// isBeside reports whether a record in another topic than that of the effects does nothing towards the effect, as an audit record
// does. The first record that has its effect then has one there, too. Other topics may be for retries or dead letters.
func (s *recordStory) isBeside(x Record) bool {
	if s.focus == nil || s.focus.path[x.Topic] {
		return false
	}
	if s.focus.beside == nil {
		first, beside := firstEffects(s.effects), map[string]bool{}
		for _, r := range s.check.Records {
			if id, _ := foreignID(r, s.check.record); id != "" && (first[id].ID != "" || slices.ContainsFunc(s.outputs(id), Record.acked)) {
				for _, y := range s.all {
					beside[y.Topic] = beside[y.Topic] || y.Topic != r.Topic && HasID(id, y.Key, y.Value)
				}
				break
			}
		}
		s.focus.beside = beside
	}
	return s.focus.beside[x.Topic]
}

// isRequeued reports whether a consumer of the record r has sent x to the same topic.
func (s *recordStory) isRequeued(x, r Record) bool {
	return s.focus != nil && x.sent.at > r.sent.at && s.next(0, func(e *ClientEvent) bool {
		return e.Kind == history.Delivered && ServiceOf(e.Machine) == ServiceOf(x.sent.producer)
	}) != nil
}
