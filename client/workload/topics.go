package workload

import "slices"

// Topic is a topic that the clients of a run use.
type Topic struct {
	Name       string
	Partitions int
}

// The clients use the topics of Run.Topics, as it was when they started. If it is nil, they use the
// topics TopicName(0), TopicName(1), ... of their Config, which all have the same number of
// partitions.

func (p *program) numTopics() int {
	if p.topicList != nil {
		return len(p.topicList)
	}
	return p.common.Topics
}

func (p *program) topicName(i int) string {
	if p.topicList != nil {
		return p.topicList[i].Name
	}
	return TopicName(i)
}

func (p *program) partitionsOf(i int) int {
	if p.topicList != nil {
		return p.topicList[i].Partitions
	}
	return p.common.Partitions
}

// indexTopics computes where each topic starts among all partitions. Clients need that for every record.
func (p *program) indexTopics() {
	p.starts, p.startOf = make([]int, p.numTopics()+1), map[string]int{}
	for t := range p.numTopics() {
		p.startOf[p.topicName(t)] = p.starts[t]
		p.starts[t+1] = p.starts[t] + p.partitionsOf(t)
	}
}

// numParts returns the number of partitions of all topics.
func (p *program) numParts() int { return p.starts[len(p.starts)-1] }

// part returns partition i of all partitions, ordered by topic.
func (p *program) part(i int) (topic int, partition int32) {
	next, _ := slices.BinarySearch(p.starts, i+1)
	return next - 1, int32(i - p.starts[next-1])
}

// index is the inverse of part. It returns 0 for a partition that is not part of the run.
func (p *program) index(topic string, partition int32) int {
	if start, ok := p.startOf[topic]; ok {
		return start + int(partition)
	}
	return 0
}

// topics returns the names of the topics.
func (p *program) topics() []string {
	names := make([]string, p.numTopics())
	for i := range names {
		names[i] = p.topicName(i)
	}
	return names
}
