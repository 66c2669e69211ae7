package run

import (
	"fmt"
	"slices"

	"trial/engine/kafka/control/image"
	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
)

// PartitionScan checks a condition on many partitions after every simulation step. It resumes at the partition that failed
// last, so a step costs one check while that partition still fails.
type PartitionScan struct{ topic, partition int }

// All reports whether holds is true for every partition of every topic. Both are given by their index.
func (s *PartitionScan) All(topics int, partitions func(topic int) int, holds func(topic int, partition int32) bool) bool {
	return xslices.AllFrom(&s.topic, topics, func(t int) bool {
		return xslices.AllFrom(&s.partition, partitions(t), func(p int) bool { return holds(t, int32(p)) })
	})
}

// AllLed returns a condition that holds while every partition of the plan's topics has a leader.
func AllLed(s *Stage) func() bool {
	var scan PartitionScan
	topics := s.run.Plan.Topics
	return func() bool {
		return scan.All(len(topics), func(t int) int { return int(max(topics[t].Partitions, 1)) }, func(t int, p int32) bool {
			leader, _ := s.run.Leader(topics[t].Name, p)
			return leader >= 0
		})
	}
}

// isrAnswers are the results of ShortISR for one image.
type isrAnswers struct {
	image *image.Image
	list  []isrAnswer
}

type isrAnswer struct {
	topics []string
	short  string
}

// ShortISR describes the first partition of the topics that has a replica out of sync, or the first missing topic. It
// returns "" if there is none. It searches again only after the metadata have changed.
func ShortISR(s *Stage, topics []string) string {
	known := &s.isrs
	if im := s.run.NewestImage(); im != known.image {
		*known = isrAnswers{image: im}
	}
	if a := xslices.Find(known.list, func(a *isrAnswer) bool { return slices.Equal(a.topics, topics) }); a != nil {
		return a.short
	}
	short := shortISR(known.image, topics)
	known.list = append(known.list, isrAnswer{slices.Clone(topics), short})
	return short
}

func shortISR(im *image.Image, topics []string) string {
	for _, name := range topics {
		t := im.Topic(name)
		if t == nil {
			return name + " is not there"
		}
		for i, p := range t.Partitions {
			if len(p.ISR) != len(p.Replicas) {
				return fmt.Sprintf("%s-%d has %v of %v", name, i, xslices.Map(p.ISR, plan.NodeName), xslices.Map(p.Replicas, plan.NodeName))
			}
		}
	}
	return ""
}
