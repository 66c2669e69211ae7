package runner

import (
	"trial/sim/service"
	"trial/sim/service/known"
	"trial/try/internal/result"
)

// isShared reports whether enough runs have a shape to pay for its warm state.
func isShared(shape service.Round) bool {
	return len(shape) == 0 || shape.IsWide() || len(shape) == 1 && shape.StartsEmpty()
}

// referencesFor returns the runs without faults for a shape. A result may have partitions and offsets, so each shape has its own.
func (t *trial) referencesFor(shape service.Round) *result.References {
	if len(shape) == 0 {
		return &t.references
	}
	own, _ := t.shapedReferences.LoadOrStore(shape.String(), &result.References{})
	return own.(*result.References)
}

// reliesOnShape is how released baselines name the problem of blameShape.
const reliesOnShape = "it may rely on its numbers of partitions and replicas"

// blameShape handles a failure before the faults of a run with another shape. The services work with the usual one, so they may be
// written for it. The failure counts for the rounds, because its replay line needs their events.
func (o *outcome) blameShape() {
	if o.Failure == nil || o.Rounds > 0 || len(o.Schedule.Shape()) == 0 {
		return
	}
	o.Rounds = len(o.Schedule)
	for _, l := range o.Output {
		if p := known.InLog(l.Text); p != nil {
			o.Failure.ExplainBy(p)
			return
		}
	}
	o.Failure.ExplainBy(&known.Problem{ID: reliesOnShape, Name: "the service may depend on its partition or instance count",
		Evidence: "it fails before any fault with " + o.Schedule.Shape().String() + ". Trial does not vary the numbers that you set with --partitions, --replicas and kafka: {brokers: 3}"})
}
