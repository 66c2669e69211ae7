package trialrun

import (
	"trial/clock"
	"trial/internal/data/xslices"
)

// HuntOptions are the options of a seed search.
type HuntOptions struct {
	// Options are fixed parts of every plan.
	Options
	// All continues after the first failure, to the last seed.
	All bool
	// VerifyOneIn runs every n-th seed twice to detect nondeterminism, always including the first. 0 means 64, and 1
	// means every seed.
	VerifyOneIn int
	// Each, if not nil, is called after every run.
	Each func(r *Result)
}

// Hunted is the result of a seed search.
type Hunted struct {
	Seeds       int
	Failed      []Result
	Events      uint64
	Virtual     clock.Duration
	Faults      int
	Evaluations []Evaluation // over all runs
}

// Hunt runs the plans of consecutive seeds until one fails.
func (s *System) Hunt(first uint64, seeds int, o HuntOptions) (Hunted, error) {
	var h Hunted
	oneIn := o.VerifyOneIn
	if oneIn <= 0 {
		oneIn = 64
	}
	for i := range seeds {
		p, err := s.Draw(first+uint64(i), o.Options)
		if err != nil {
			return h, err
		}
		execute := s.Run
		if i%oneIn == 0 {
			execute = s.Verify
		}
		r := execute(p, RunOptions{})
		h.add(&r)
		if o.Each != nil {
			o.Each(&r)
		}
		if r.Failed() && !o.All {
			break
		}
	}
	return h, nil
}

func (h *Hunted) add(r *Result) {
	h.Seeds++
	h.Events += r.Events
	h.Virtual += r.Virtual
	h.Faults += r.Faults
	if r.Failed() {
		h.Failed = append(h.Failed, *r)
	}
	for _, e := range r.Evaluations {
		sum := xslices.FindOrAdd(&h.Evaluations, Evaluation{Rule: e.Rule}, func(x *Evaluation) bool { return x.Rule == e.Rule })
		sum.Evaluated += e.Evaluated
		sum.Failed += e.Failed
	}
}
