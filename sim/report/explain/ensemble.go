package explain

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"trial/checks"
	"trial/engine/kafka/view"
	"trial/internal/text/phrase"
	"trial/sim/report/recording"
)

// ensembleStory tells the faults and the leaders of a run of ZooKeeper alone, up to its first violation.
func ensembleStory(r *recording.Recording) Story {
	s := Story{Tone: Kept, Offset: -1, Headline: fmt.Sprintf("ZooKeeper's guarantees were kept: %s, %s.",
		phrase.Count(r.Result.Faults, "fault"), phrase.Count(r.Result.Acked, "acknowledged write"))}
	for _, f := range r.Faults {
		if f.Skipped == "" && !f.Ended {
			s.Steps = append(s.Steps, Step{At: f.At, Text: fmt.Sprintf("A fault began: %v.", f.Fault)})
		}
	}
	for f, role := range r.Facts.All[view.QuorumRole]() {
		node := r.Name(role.Leader)
		s.Steps = append(s.Steps, Step{At: f.At, Node: node, Text: fmt.Sprintf("%s was elected, and proposed epoch %d.", node, role.Epoch)})
	}
	slices.SortStableFunc(s.Steps, func(a, b Step) int { return cmp.Compare(a.At, b.At) })
	if len(r.Result.Violations) > 0 {
		v := r.Result.Violations[0]
		s.Tone, s.Rule, s.Name, s.Promise = Broken, v.Rule, ruleInfo(v.Rule).Name, Promise(v.Rule)
		s.Headline, s.Did = v.Reason+".", v.Reason+"."
		if len(v.Events) > 0 {
			s.Did += " The last operations were: " + strings.Join(v.Events[max(0, len(v.Events)-3):], "; ") + "."
		}
		s.Steps = slices.DeleteFunc(s.Steps, func(x Step) bool { return x.At > v.At })
		s.Steps = append(s.Steps, Step{At: v.At, Node: r.Name(v.Node), Text: s.Did, Wrong: true})
	}
	s.Steps = s.Steps[max(0, len(s.Steps)-mostSteps):]
	return s
}

// guarantor returns the system that promises what a rule checks.
func guarantor(rule string) string {
	return chosen(ruleInfo(rule).Area == checks.AreaZooKeeper, "ZooKeeper", "Kafka")
}
