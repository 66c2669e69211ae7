package service

import (
	"slices"
	"strings"

	"trial/faults"
)

// Version counts the releases of the search: 1 is 82ad257d and all before it, 2 is f086df7b, 3 is f4e5b492, 4 is 1a918d49,
// 5 is 526ce2985, and 6 is aac420a70. A baseline entry records it, because the entry cannot list the scenarios that a later version adds.
const Version = 7

// SessionsAwaited is the first version in which a gracefully stopped broker waits for its old session, as in Kafka.
const SessionsAwaited = 5

// PipelinesTraced is the first version whose entry for a loss in a pipeline names the service that the report blames.
const PipelinesTraced = 7

// addition says that a version added the scenarios with a name to a list, or changed their faults.
type addition struct {
	version int
	list    string // WholeList if they are new or have other faults
	name    string // without the service, and with the placeholders of a wording
}

// additions must be complete; TestEachScenarioKnowsItsVersion compares it with what the releases ran.
var additions = []addition{
	{2, WholeList, "each retriable error for {text}"},
	{2, WholeList, "single errors for its work and its restart"},
	{2, WholeList, "an error for list-offsets at its restart"},
	{2, WholeList, "retention overtakes it during downtime"},
	{2, WholeList, "{text} a batch of one record"},
	{2, WholeList, "similar topics are created before a restart"},
	{2, WholeList, "its pattern matches a new topic"},
	{2, WholeList, "its sends time out again and again"},
	{2, WholeList, inWindow},
	{2, WholeList, inLongWindow},

	{3, LikelyList, "each retriable error for offset-fetch at its restart"},
	{3, WholeList, "a kill before the commit of a backlog"},
	{3, WholeList, "a kill long after uncommitted work"},
	{3, WholeList, "a rebalance during a slow backlog"},
	{3, WholeList, "one retriable error for leave-group"},
	{3, WholeList, "it may not consume for some seconds"},

	{4, WholeList, "a kill before the commit of a backlog"},
	{4, WholeList, "a backlog after downtime"},
	{4, WholeList, "a replica is added"},
	{4, WholeList, "all brokers are away beyond the session"},
	{4, WholeList, "partitions return to their earlier owner"},
	{4, WholeList, "partitions return before their backlog has drained"},
	{4, WholeList, "{text}" + handoverSuffix},

	{5, WholeList, "a rolling restart of brokers"},
	{5, WholeList, "{text} before the first commit"},
	{5, WholeList, "transaction markers in its input"},
	{5, WholeList, "a kill during a slow restore of much state"},
	{5, WholeList, "a restore while {node} is away"},
	{5, WholeList, "its state cannot be fetched after a restart"},
	{5, WholeList, "{node} is isolated"},
	{5, WholeList, "{node} is isolated, but not from its watchers"},
	{5, WholeList, "{node} is isolated for minutes"},
	{5, WholeList, "each instance is isolated in turn"},

	{6, WholeList, "a burst"},
	{6, WholeList, "minutes of work after a restart"},
}

// Since returns the first version in which the selection ran a scenario as it does today. A scenario that is derived from another
// one is at least as new as that.
func (s Selection) Since(x Situation) int {
	list, since := s.listOf(x), 1
	// Version 2 added the wide cluster and the longer faults for slow services, lengthened the quick list, and put the scenarios
	// with a shape into the other families. It also decides the race of a program's threads after a pause differently.
	if len(x.Size) > 0 || x.paced || x.pauses() || list == QuickList && x.lateInQuick || x.hasShape() && s.onlyByFamily(x) {
		since = 2
	}
	if x.wasWide || x.lateShape && list == LikelyList {
		since = 3
	}
	if x.ofCluster {
		since = 4
	}
	name := strings.TrimPrefix(x.Name, x.Service+": ")
	parent, _, _ := strings.Cut(name, "; ")
	for _, a := range additions {
		_, isOwn := matchPattern(a.name, name)
		_, isParent := matchPattern(a.name, parent)
		if (isOwn || isParent) && (a.list == WholeList || a.list == list) {
			since = max(since, a.version)
		}
	}
	return since
}

func (s Situation) pauses() bool {
	return slices.ContainsFunc(s.Round, func(f faults.Fault) bool {
		return f.Action == faults.Pause && s.Service != "" && strings.HasPrefix(f.Left[0].Node, s.Service)
	})
}

// listOf returns the longest list through which the selection has a scenario.
func (s Selection) listOf(x Situation) string {
	switch {
	case slices.Contains(s, WholeList), s.namesFamilyOf(x), slices.Contains(s.Names(), x.Name):
	case slices.Contains(s, LikelyList):
		return LikelyList
	case slices.Contains(s, QuickList):
		return QuickList
	}
	return WholeList
}

func (s Selection) onlyByFamily(x Situation) bool {
	return slices.Contains(s, string(x.Family)) && !slices.Contains(s, WholeList) && !slices.Contains(s, string(Shapes))
}
