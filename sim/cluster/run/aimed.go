package run

import "trial/sim/cluster/plan"

// WithAim calls run with a plan. If that passes in mode lossless, it calls run again with the power failure of Aim. It returns the
// last result, whose Plan repeats it. Its Margin has the fewest copies of both runs.
func WithAim(p plan.Plan, run func(plan.Plan) Result) Result {
	first := run(p)
	if p.Mode != plan.Lossless || first.Failed() {
		return first
	}
	aimed, ok := Aim(p, first.Margin)
	if !ok {
		return first
	}
	res := run(aimed)
	if res.Margin.Copies == 0 || first.Margin.Copies < res.Margin.Copies {
		res.Margin.Copies = first.Margin.Copies
	}
	return res
}

// Aimed is WithAim for runs without options.
func Aimed(p plan.Plan) Result {
	return WithAim(p, func(p plan.Plan) Result { return Run(p, RunOptions{}) })
}
