package stories

import (
	"slices"
	"strconv"

	"trial/clock"
	"trial/sim/cluster/plan"
	"trial/sim/lessons/play"
)

// Menu returns what a session can show: a running cluster, and the stories.
func Menu() []play.Entry { return append([]play.Entry{play.Cluster(clusterSeed)}, entries()...) }

const clusterSeed = 0x2a

// entries returns the stories for the menu of a session that a person controls. The clusters have longer latencies, so
// that records can be seen on their way. Producers with few records a second do not stop, so that there is something to
// see after the answer.
func entries() []play.Entry {
	var list []play.Entry
	for _, s := range all {
		e := play.Entry{Story: play.Story{Name: s.Name, Title: s.Title, Question: s.Question, Hints: s.Hints}, Plan: s.Plan()}
		e.Plan.Net.Latency = max(e.Plan.Net.Latency, 15*clock.Millisecond)
		e.Plan.Set("group.initial.rebalance.delay.ms", "500") // or these latencies would delay the first read until after a story's faults
		for i := range e.Plan.Actions {
			keepSending(&e.Plan.Actions[i])
		}
		captions := append(s.Captions(), Caption{clock.Instant(s.length) * second, s.Lesson})
		for _, c := range captions {
			e.Captions = append(e.Captions, play.Caption{At: int64(c.At) / int64(clock.Microsecond), Text: c.Text})
		}
		list = append(list, e)
	}
	return list
}

// keepSending removes the number of records from an action that starts a slow producer.
func keepSending(a *plan.Action) {
	if rate, err := strconv.Atoi(a.Value("rate", "")); a.Verb == "producer" && err == nil && rate <= 20 {
		a.With = slices.DeleteFunc(slices.Clone(a.With), func(s plan.Setting) bool { return s.Key == "records" })
	}
}
