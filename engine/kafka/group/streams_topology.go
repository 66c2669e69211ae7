package group

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/engine/kafka/group/assign"
	"trial/internal/data/xslices"
	"trial/internal/kafka/javahash"
	"trial/internal/kafka/xkerr"
)

type (
	topology         = kmsg.StreamsGroupHeartbeatRequestTopology
	subtopology      = kmsg.StreamsGroupHeartbeatRequestTopologySubtopology
	copartitionGroup = kmsg.StreamsGroupHeartbeatRequestTopologySubtopologyCopartitionGroup
	status           = kmsg.StreamsGroupHeartbeatResponseStatus
)

// The codes of the conditions that a heartbeat reports (StreamsGroupHeartbeatResponse.Status).
const (
	staleTopology = iota
	missingSourceTopics
	incorrectlyPartitioned
	missingInternalTopics
	shutdownApplication
	assignmentDelayed
	missingClientTags
)

func newStatus(code int8, format string, args ...any) status {
	return status{StatusCode: code, StatusDetail: fmt.Sprintf(format, args...)}
}

func namesOf(topics []kmsg.TopicInfo) []string {
	return xslices.Map(topics, func(t kmsg.TopicInfo) string { return t.Topic })
}

// inputTopics are the topics that the tasks of a subtopology read.
func inputTopics(s *subtopology) []string {
	return slices.Concat(s.SourceTopics, namesOf(s.RepartitionSourceTopics))
}

// TopologyTopics returns all topics of a topology once, in the order of their first use. t may be nil.
func TopologyTopics(t *kmsg.StreamsGroupHeartbeatRequestTopology) (names []string) {
	if t == nil {
		return nil
	}
	seen := map[string]bool{}
	for _, s := range t.Subtopologies {
		for _, name := range slices.Concat(s.SourceTopics, s.RepartitionSinkTopics, namesOf(s.RepartitionSourceTopics), namesOf(s.StateChangelogTopics)) {
			if !seen[name] {
				names, seen[name] = append(names, name), true
			}
		}
	}
	return names
}

// layout is what follows from a topology and the topics that exist (ConfiguredTopology).
type layout struct {
	env           Env
	subtopologies []subtopology

	sizes    map[string]int32 // partitions that the internal topics must have
	numTasks map[string]int32 // by subtopology
	missing  []kmsg.TopicInfo // internal topics to create
	problem  *status          // why no task can be assigned now
	invalid  *requestError    // why the topology can never work
}

// newLayout derives the internal topics and the tasks (InternalTopicManager.configureTopics).
func newLayout(env Env, subtopologies []subtopology) *layout {
	l := &layout{env: env, subtopologies: subtopologies, sizes: map[string]int32{}, numTasks: map[string]int32{}}
	for _, step := range []func(){l.checkReferences, l.findSources, l.sizeRepartitionTopics, l.copartition, l.countTasks, l.findInternalTopics} {
		if step(); l.problem != nil || l.invalid != nil {
			break
		}
	}
	return l
}

// wait and reject keep the first reason.
func (l *layout) wait(code int8, format string, args ...any) {
	l.problem = cmp.Or(l.problem, new(newStatus(code, format, args...)))
}

func (l *layout) reject(format string, args ...any) {
	l.invalid = cmp.Or(l.invalid, newRequestError(xkerr.StreamsInvalidTopology, format, args...))
}

// size is the number of partitions that a topic has, or else that it will have.
func (l *layout) size(topic string) int32 {
	if t, ok := l.env.Topic(topic); ok {
		return t.Partitions
	}
	return l.sizes[topic]
}

// checkReferences finds repeated ids, and positions outside of their lists. Kafka fails on them with an exception.
func (l *layout) checkReferences() {
	outside := func(positions []int16, n int) bool {
		return slices.ContainsFunc(positions, func(i int16) bool { return i < 0 || int(i) >= n })
	}
	for i, s := range l.subtopologies {
		if i > 0 && s.SubtopologyID == l.subtopologies[i-1].SubtopologyID || slices.ContainsFunc(s.CopartitionGroups, func(c copartitionGroup) bool {
			return outside(c.SourceTopics, len(s.SourceTopics)) || outside(c.RepartitionSourceTopics, len(s.RepartitionSourceTopics))
		}) {
			l.invalid = errorFor(kerr.UnknownServerError.Code)
		}
	}
}

func (l *layout) findSources() {
	var missing []string
	for _, s := range l.subtopologies {
		missing = append(missing, xslices.Filter(s.SourceTopics, func(name string) bool { return l.size(name) == 0 })...)
	}
	if len(missing) > 0 {
		l.wait(missingSourceTopics, "Source topics %s are missing.", someTopics(sortedSet(missing)))
	}
}

func someTopics(names []string) string {
	if len(names) > 3 {
		return fmt.Sprintf("%s and %d additional topics", someTopics(names[:3]), len(names)-3)
	}
	return strings.Join(names, ", ")
}

func (l *layout) repartitionTopics() (topics []kmsg.TopicInfo) {
	for _, s := range l.subtopologies {
		topics = append(topics, s.RepartitionSourceTopics...)
	}
	return topics
}

// sizeRepartitionTopics makes each one as large as the largest input of its writer, unless the application has fixed its
// size.
func (l *layout) sizeRepartitionTopics() {
	for _, t := range l.repartitionTopics() {
		l.sizes[t.Topic] = cmp.Or(t.NumPartitions, l.sizes[t.Topic])
	}
	for left := l.subtopologies; len(left) > 0; {
		before := len(left)
		if left = xslices.Filter(left, func(s subtopology) bool { return !l.sizeSinks(&s) }); len(left) == before {
			l.reject("Failed to compute number of partitions for all repartition topics. There may be loops in the topology that cannot be resolved.")
			return
		}
	}
	if slices.ContainsFunc(l.repartitionTopics(), func(t kmsg.TopicInfo) bool { return l.sizes[t.Topic] == 0 }) {
		l.reject("Failed to compute number of partitions for all repartition topics, because a repartition source topic is never used as a sink topic.")
	}
}

// sizeSinks reports whether all repartition topics that a subtopology writes have a size now.
func (l *layout) sizeSinks(s *subtopology) bool {
	largest := int32(0)
	for _, name := range s.SourceTopics {
		largest = max(largest, l.size(name))
	}
	for _, t := range s.RepartitionSourceTopics {
		largest = max(largest, l.sizes[t.Topic])
	}
	for _, name := range s.RepartitionSinkTopics {
		if l.sizes[name] = cmp.Or(l.sizes[name], largest); l.sizes[name] == 0 {
			return false
		}
	}
	return true
}

// copartition gives the topics of each join one size (CopartitionedTopicsEnforcer).
func (l *layout) copartition() {
	fixed := map[string]bool{} // has all repartition topics
	var allFixed []string
	for _, t := range l.repartitionTopics() {
		if fixed[t.Topic] = fixed[t.Topic] || t.NumPartitions != 0; fixed[t.Topic] {
			allFixed = append(allFixed, t.Topic)
		}
	}
	for _, s := range l.subtopologies {
		for _, c := range s.CopartitionGroups {
			names := xslices.Map(c.SourceTopics, func(i int16) string { return s.SourceTopics[i] })
			for _, i := range c.RepartitionSourceTopics {
				names = append(names, s.RepartitionSourceTopics[i].Topic)
			}
			if len(names) > 0 && l.problem == nil {
				l.align(sortedSet(names), fixed, allFixed)
			}
		}
	}
}

// align gives some topics one size. The topics of the user decide. Without one, Kafka takes the fixed topics of the whole
// topology, or else the largest topic.
func (l *layout) align(names []string, fixed map[string]bool, allFixed []string) {
	deciding := xslices.Filter(names, func(name string) bool { _, internal := fixed[name]; return !internal })
	shown := deciding
	if len(deciding) == 0 {
		deciding, shown = allFixed, names
	}
	size := slices.Max(xslices.Map(names, l.size))
	if len(deciding) > 0 {
		size = l.size(deciding[0])
	}
	if slices.ContainsFunc(deciding, func(name string) bool { return l.size(name) != size }) {
		sizes := xslices.Map(shown, func(name string) string { return fmt.Sprintf("%s=%d", name, l.size(name)) })
		l.wait(incorrectlyPartitioned, "Following topics do not have the same number of partitions: [{%s}]", strings.Join(sizes, ", "))
	}
	for _, name := range names {
		switch isFixed, internal := fixed[name]; {
		case isFixed && l.size(name) != size:
			l.wait(incorrectlyPartitioned, "Number of partitions [%d] of repartition topic [%s] doesn't match number of partitions [%d] of the source topic.", l.size(name), name, size)
		case internal && !isFixed:
			l.sizes[name] = size
		}
	}
}

// countTasks gives a subtopology a task, and its changelogs a partition, for each partition of its largest input.
func (l *layout) countTasks() {
	for _, s := range l.subtopologies {
		inputs := inputTopics(&s)
		if len(inputs) == 0 {
			l.reject("No source topics found for subtopology %s", s.SubtopologyID)
			return
		}
		l.numTasks[s.SubtopologyID] = slices.Max(xslices.Map(inputs, l.size))
		for _, t := range s.StateChangelogTopics {
			l.sizes[t.Topic] = l.numTasks[s.SubtopologyID]
		}
	}
}

func (l *layout) findInternalTopics() {
	missing := javahash.NewMap[string, kmsg.TopicInfo](javahash.String)
	for _, s := range l.subtopologies {
		for _, want := range slices.Concat(s.RepartitionSourceTopics, s.StateChangelogTopics) {
			want.NumPartitions = l.sizes[want.Topic]
			if t, ok := l.env.Topic(want.Topic); !ok {
				missing.Put(want.Topic, want)
			} else if t.Partitions != want.NumPartitions {
				l.wait(incorrectlyPartitioned, "Existing topic %s has different number of partitions: expected %d, found %d", t.Name, want.NumPartitions, t.Partitions)
				return
			}
		}
	}
	if l.missing = xslices.Map(missing.Keys(), missing.Get); len(l.missing) > 0 {
		l.wait(missingInternalTopics, "Internal topics are missing: %s", someTopics(missing.Keys()))
	}
}

// tasks returns the tasks that can be assigned, and those of them that have state.
func (l *layout) tasks() (all, stateful []assign.Task) {
	if l.problem != nil {
		return nil, nil
	}
	for _, s := range l.subtopologies {
		for i := range l.numTasks[s.SubtopologyID] {
			t := assign.Task{Subtopology: s.SubtopologyID, Index: i}
			if all = append(all, t); len(s.StateChangelogTopics) > 0 {
				stateful = append(stateful, t)
			}
		}
	}
	return all, stateful
}

// validateTasks checks that the tasks which a member reports exist, if the tasks are known.
func (l *layout) validateTasks(reported []kmsg.TaskIDs) *requestError {
	if l.invalid != nil || l.problem != nil {
		return l.invalid
	}
	for _, ids := range reported {
		n, ok := l.numTasks[ids.SubtopologyID]
		if !ok {
			return newRequestError(kerr.InvalidRequest, "Subtopology %s does not exist in the topology.", ids.SubtopologyID)
		}
		for _, i := range ids.Partitions {
			if i < 0 || i >= n {
				return newRequestError(kerr.InvalidRequest, "Task %d for subtopology %s is invalid. Number of tasks for this subtopology: %d", i, ids.SubtopologyID, n)
			}
		}
	}
	return nil
}
