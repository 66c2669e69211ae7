package ownengine

import (
	"trial/engine"
	"trial/sim/trialrun"
)

// Promises checks the facts of the servers. Rule KEPT: after any crash, a server has
// all values that it has confirmed.
type Promises struct {
	promised map[promise]trialrun.Fact
}

type promise struct {
	node engine.NodeID
	key  string
}

// OnFact compares a recovered value with the confirmed one.
func (j *Promises) OnFact(f trialrun.Fact, out *trialrun.Findings) {
	k, ok := f.Fact.(Kept)
	if !ok {
		return
	}
	if j.promised == nil {
		j.promised = map[promise]trialrun.Fact{}
	}
	p := promise{f.Node, k.Key}
	before, any := j.promised[p]
	if !any || before.Fact.(Kept).Tag.Less(k.Tag) {
		j.promised[p] = f
	}
	if any && k.Recovered {
		was := before.Fact.(Kept).Tag
		out.Hold("KEPT", !k.Tag.Less(was), "%s promised at %v to keep version %d of %s, and has recovered version %d",
			trialrun.Name(f.Node), before.At, was.Number, k.Key, k.Tag.Number)
	}
}

// OnFault does nothing: no fault may violate this rule.
func (j *Promises) OnFault(trialrun.FaultEvent, *trialrun.Findings) {}

// End does nothing: all checks are in OnFact.
func (j *Promises) End(trialrun.End, *trialrun.Findings) {}
