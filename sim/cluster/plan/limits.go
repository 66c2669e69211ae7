package plan

import (
	"fmt"
	"slices"
	"strings"

	"trial/internal/file/textfile"
)

// MaxBytes is the largest size of the text of a plan.
const MaxBytes = 4 * textfile.MiB

// Limits that bound the memory of a run, and the time to check a plan.
const (
	maxLines    = 30_000
	maxTopics   = 10_000
	maxReplicas = 100_000 // of all partitions
)

// splitLines returns the lines of the text of a plan, if it is within the limits.
func splitLines(text string) ([]string, error) {
	if len(text) > MaxBytes {
		return nil, textfile.TooLarge("a plan", MaxBytes)
	}
	lines := strings.SplitN(textfile.Text(text), "\n", maxLines+2)
	if len(lines) > maxLines+1 {
		return nil, fmt.Errorf("it is too large: the limit for a plan is %d lines", maxLines)
	}
	return joined(lines), nil
}

// checkTotals checks the number of topics and replicas, with those of the internal topics.
func (p *Plan) checkTotals() error {
	if len(p.Topics) > maxTopics {
		return fmt.Errorf("%d topics; the limit is %d", len(p.Topics), maxTopics)
	}
	internal := p.InternalTopics()
	for _, t := range internal {
		if t.Partitions > maxPartitions {
			return fmt.Errorf("topic %s: its broker config asks for %d partitions; the limit is %d", t.Name, t.Partitions, maxPartitions)
		}
	}
	replicas := int64(0)
	for _, t := range slices.Concat(p.Topics, internal) {
		if t.Partitions > maxPartitions {
			return t.CheckPartitions()
		}
		replicas += int64(t.Partitions) * int64(min(t.Replicas, p.Brokers)) // validateTopics reports too many replicas
	}
	if replicas > maxReplicas {
		return fmt.Errorf("the topics have %d replicas of partitions; the limit is %d", replicas, maxReplicas)
	}
	return nil
}

// CheckPartitions returns an error if a topic has too few or too many partitions.
func (t *Topic) CheckPartitions() error {
	if 1 <= t.Partitions && t.Partitions <= maxPartitions {
		return nil
	}
	return fmt.Errorf("topic %s: partitions=%d; 1 to %d are possible", t.Name, t.Partitions, maxPartitions)
}
