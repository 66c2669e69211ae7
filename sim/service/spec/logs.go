package spec

import (
	"cmp"
	"slices"
	"strconv"

	"trial/internal/data/xslices"
	"trial/sim/service"
)

// The description of a topic and of its load decides which shapes its log may have.

// CanAbort reports whether the topic of the load may have aborted records.
func (l *Load) CanAbort() bool { return l.Aborts && l.IsEndless() }

// CanExpire reports whether retention deletes the records of a load at some time.
func (s *Spec) CanExpire(l *Load) bool {
	return l.IsEndless() && slices.ContainsFunc(s.cluster.Topics, func(t service.Topic) bool { return t.Name == l.Topic && t.Expires })
}

// CanCompact reports whether compaction removes records of a load.
func (s *Spec) CanCompact(l *Load) bool {
	return l.RepeatsKeys() && slices.ContainsFunc(s.cluster.Topics, func(t service.Topic) bool { return t.Name == l.Topic && t.Compacted })
}

// TopicConfig returns a config that the description sets for a topic itself, or "".
func (s *Spec) TopicConfig(topic, key string) string {
	return cmp.Or(xslices.Find(s.Topics, func(t *Topic) bool { return t.Name == topic }), &Topic{}).Configs[key]
}

// largestRecord keeps the copies of a record within the memory of a run.
const largestRecord = 16 << 20

// SizeLimit returns max.message.bytes of a topic, up to largestRecord.
func (s *Spec) SizeLimit(topic string) int {
	n, _ := strconv.Atoi(cmp.Or(s.TopicConfig(topic, "max.message.bytes"), s.Configs["message.max.bytes"]))
	return min(cmp.Or(n, service.DefaultSizeLimit), largestRecord)
}
