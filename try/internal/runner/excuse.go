package runner

import (
	"fmt"

	"trial/sim/service"
)

// excuse makes a run of a search advisory if a known problem explains its failure. Given faults, random rounds without situations, and
// a family that the user has named still fail.
func (t *trial) excuse(o outcome) outcome {
	if o.Failure == nil || o.Failure.Known == nil || o.Rounds == 0 || o.warnsOnly() || o.attempt.required || len(t.spec.Situations) == 0 {
		return o
	}
	round := o.Schedule[o.Rounds-1]
	x := service.Situation{Family: service.Sequences, Name: fmt.Sprint("random rounds up to ", round), Round: round}
	if o.Situation != nil {
		x = *o.Situation
	}
	x.Advisory = true
	if !t.spec.Situations.Requires(x) {
		o.excused, o.Situation, o.attempt.situation, o.attempt.purpose = true, &x, &x, advising
	}
	return o
}
