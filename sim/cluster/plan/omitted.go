package plan

import (
	"slices"
	"strconv"

	"trial/clock"
	"trial/engine/kafka/control/configs"
	"trial/sim/climate"
)

// The broker configs for topics that are created without these numbers.
const (
	DefaultPartitions = "num.partitions"
	DefaultReplicas   = "default.replication.factor"
)

// TopicDefaults returns num.partitions and default.replication.factor if the plan sets them, and otherwise the
// caller's numbers. It lowers a value that the cluster can't provide, which SettingNotes reports.
func TopicDefaults(p *Plan, partitions, replicas int32) (int32, int32) {
	if n := configs.Whole(p.Setting(DefaultPartitions)); n > 0 {
		partitions = int32(min(n, maxPartitions))
	}
	if n := configs.Whole(p.Setting(DefaultReplicas)); n > 0 {
		replicas = int32(min(n, int64(len(p.Hosts()))))
	}
	return partitions, replicas
}

// omitted stands for a number that a topic line leaves out. As in a CreateTopics request, it means the brokers' default.
const omitted = -1

// beforeParsing returns the values that a written plan has unless its lines set others.
func beforeParsing() Plan {
	return Plan{
		Scenario: Mixed, Mode: Budget, For: DefaultFor, Brokers: DefaultBrokers,
		Net:  Net{BytesPerMs: 100_000, TCPTimeout: climate.UsualTCPTimeout()},
		Disk: Disk{BytesPerMs: 500_000},
	}
}

// fillTiming gives a plan without a net or disk line the delays of a local network and an SSD. A line that leaves a
// delay out means 0. keys are the first words of the plan's lines.
func (p *Plan) fillTiming(keys []string) {
	if !slices.Contains(keys, "net") {
		p.Net.Latency = clock.Millisecond
	}
	if !slices.Contains(keys, "disk") {
		p.Disk.Sync = 2 * clock.Millisecond
	}
}

// fillTopicDefaults completes the topics of a parsed plan. It needs all lines, because a set line may come last.
func (p *Plan) fillTopicDefaults() {
	if p.Brokers > MaxBrokers { // Validate reports it
		return
	}
	partitions, replicas := TopicDefaults(p, 1, 1)
	for i := range p.Topics {
		t := &p.Topics[i]
		if t.Partitions == omitted {
			t.Partitions = partitions
		}
		if t.Replicas == omitted {
			t.Replicas = replicas
		}
	}
	for i := range p.Actions {
		a := &p.Actions[i]
		fill := func(key string, n int32) {
			if a.Verb == "create" && n > 1 && a.Value(key, "") == "" {
				a.With = append(slices.Clip(a.With), Setting{key, strconv.Itoa(int(n))})
			}
		}
		fill("partitions", partitions)
		fill("replicas", replicas)
	}
}
