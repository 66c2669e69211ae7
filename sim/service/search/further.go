package search

import (
	"context"
	"fmt"
	"time"

	"trial/sim/service"
	"trial/sim/verdict"
)

// Tally counts the runs after the situations.
type Tally struct {
	Runs         int     `json:"runs"`
	Seconds      float64 `json:"seconds"`
	NewReactions int     `json:"newReactions"`
	// Triples are those of the values of dense rounds.
	Triples *service.Tuples `json:"triples,omitempty"`
}

// Hunt chooses the runs of a search that has no list, or has time left after it.
type Hunt struct {
	s      *Search
	corpus corpus
	chosen int
}

// Hunt reads the corpus. The search must have its Situations.
func (s *Search) Hunt() *Hunt {
	h := &Hunt{s: s, corpus: corpus{dir: s.Corpus}}
	s.Situations.Kept, s.Situations.OnNew = h.corpus.read(s.Executor.Parse), h.corpus.keep
	return h
}

// One run in historyEvery has several random rounds, because some mistakes need a history of faults.
const historyEvery = 25

// Next returns the next run.
func (h *Hunt) Next() Attempt {
	e := h.s.Situations
	if planned := h.s.plannedWindows(false); len(planned) > 0 {
		t := planned[0]
		a := t.attempt()
		t.next, t.tries = nil, t.tries+1
		return a
	}
	h.chosen++
	if h.chosen%historyEvery != 0 {
		x, ok := e.Next()
		if ok {
			return At(x, e.Seed, Judging)
		}
	}
	return Attempt{Seed: e.Seed, Schedule: e.Setting.History(e.Seed+uint64(h.chosen), min(h.s.History, service.ShortHistory)), Branch: true}
}

// Learn tells the search and the corpus about a run.
func (h *Hunt) Learn(o *Outcome) {
	if o.isForWindow() {
		h.s.noteKill(o)
		return
	}
	h.s.noteWindows(o)
	h.learn(o)
}

func (h *Hunt) learn(o *Outcome) {
	switch {
	case o.Situation == nil || o.Rounds == 0 || o.Excused:
	case o.Result == Fail:
		h.corpus.keepFailure(o.Key, o.Situation.Round)
	case o.Result == Pass:
		h.s.Situations.Passed(*o.Situation, o.Missed, o.Seen)
		if o.Unchecked != "" {
			h.s.Situations.Unchecked(*o.Situation, o.Unchecked)
		}
	}
}

// Notes says what the corpus lacks.
func (h *Hunt) Notes() []verdict.Note { return h.corpus.notes() }

// goOn searches until Plan.For has passed. The order of its runs depends only on the seed, the corpus and the number of jobs.
func (s *Search) goOn() {
	s.Further = &Tally{}
	s.Observer.Listed(nil, 0)
	h, begun, known := s.Hunt(), time.Now(), s.Situations.Map.Reactions()
	ctx, cancel := context.WithTimeout(s.ctx, s.For)
	defer cancel()
	for s.tryWindows(); ctx.Err() == nil && !s.HasEnded(); s.tryWindows() {
		s.Observer.Doing(fmt.Sprintf("searching for another %v", (s.For - time.Since(begun)).Round(time.Second)))
		attempts := make([]Attempt, 6*max(s.Jobs, 1))
		for i := range attempts {
			attempts[i] = h.Next()
		}
		s.each(ctx, s.withSpares(attempts), func(o *Outcome) { s.addFurther(h, o) })
	}
	s.Further.Seconds, s.Further.NewReactions = time.Since(begun).Round(time.Second).Seconds(), s.Situations.Map.Reactions()-known
	s.Further.Triples, s.Notes = s.Situations.Triples(), append(s.Notes, h.Notes()...)
	if s.ctx.Err() != nil && !s.isOutOfTime() {
		s.Notes = append(s.Notes, verdict.Notef("interrupted", "the search was interrupted before the time given with --for was up"))
	}
}

func (s *Search) addFurther(h *Hunt, o *Outcome) {
	if s.hasFailed() || o.Result == Interrupted && !o.Unconfirmed {
		return
	} else if o.Result == Interrupted { // Plan.For does not limit the confirmation of a failure
		o = s.Confirmed(s.ctx, o.Attempt)
		o.Unconfirmed = true
	}
	h.learn(o)
	s.Further.Runs++
	s.Rounds += len(o.Schedule)
	o.Minor = o.Result == Pass
	if o.Minor {
		s.report(o)
	} else {
		s.add(o)
	}
}
