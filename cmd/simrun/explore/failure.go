package explore

import (
	"trial/checks"
	"trial/internal/text/phrase"
	"trial/sim/cluster/run"
)

// FailureKind identifies failures with the same rule and situation: the rule that was violated first, and
// the words of its reason, without nodes, partitions, offsets and other values.
func FailureKind(r *run.Result) string {
	switch {
	case len(r.Violations) == 0:
		return r.First() + " " + phrase.WithoutValues(r.Note)
	case r.Described():
		return checks.RuleTitle(r.First()) + " (" + r.Violations[0].Kind() + ")"
	}
	return r.First() + " " + r.Violations[0].Wording()
}
