package sizing

import (
	"fmt"

	"trial/internal/text/amount"
	"trial/sim/report"
)

// Defaults of Kafka that large records and slow consumers exceed.
const (
	maxRequestSize     = 1 << 20
	maxPollRecords     = 500
	maxPollIntervalSec = 300
)

// Assumptions returns what the answer for a load takes for granted. They affect "partitions", "brokers", "disks",
// "consumers", "controllers", "processor" and "failure", which is what the failure of a broker costs.
func (l *Load) Assumptions() []report.Assumption {
	var list []report.Assumption
	add := func(id, text string, affects ...string) {
		list = append(list, report.Assumption{ID: id, Text: text, Affects: affects})
	}
	r := &l.Retention
	add("even-load", "The cluster has one topic. Its records are spread evenly over the partitions: no key is hot.")
	if l.Peak > l.Write {
		add("peak", fmt.Sprintf("A peak lasts %s (--peak-for), and is part of the average.", amount.Span(l.PeakFor)), "disks")
	} else {
		add("peak", "The load is constant. --peak gives the rate of the busiest time.")
	}
	add("segments", fmt.Sprintf("Records are kept for %s, without compaction or tiered storage. Kafka deletes only whole segments, up to %s late. "+
		"So each replica has room for one more segment (segment.bytes=%.0f, segment.ms=%.0f).", amount.Span(r.Ms/1000), amount.Span(r.DelayMs/1000), r.SegmentBytes, r.SegmentMs), "disks", "brokers")
	add("log-directories", "Each disk is a log directory of its own, without RAID.", "disks")
	add("page-cache", "Consumers read from the leaders, and only records that are still in memory.", "disks", "brokers")
	add("processor", l.Costs.origin()+fmt.Sprintf(", and are scaled by the bytes that a broker receives and sends. "+
		"An average batch has %s (--batch). batch.size is only its upper limit: with keys and many partitions, batches are much smaller and cost more.", amount.Format(l.Batch, "B")), "processor", "brokers")
	add("replicas-per-broker", fmt.Sprintf("A broker has up to %d replicas.", maxReplicas), "brokers")
	add("controllers", fmt.Sprintf("%d controllers run on machines of their own. Their size is not computed.", Controllers), "controllers", "failure")
	add("failure", fmt.Sprintf("One broker fails at a time, not a zone. Producers use acks=all, and the topic has min.insync.replicas=%d.", minISR(l.Replicas)), "brokers", "failure")
	if l.Record > maxRequestSize {
		add("large-records", fmt.Sprintf("max.request.size of the producers and max.message.bytes of the topic are above %s. Kafka's defaults reject such records.", amount.Format(l.Record, "B")))
	}
	if each := l.Record / l.Consumer; l.Groups > 0 && each*maxPollRecords > maxPollIntervalSec {
		add("slow-consumers", fmt.Sprintf("The consumers have a lower max.poll.records or a higher max.poll.interval.ms than Kafka's defaults. "+
			"A poll of %d records takes them %s, and the group removes a consumer after %s.", maxPollRecords, amount.Span(each*maxPollRecords), amount.Span(maxPollIntervalSec)), "consumers")
	}
	return list
}

// SimulationAssumption returns what a simulation takes for granted in addition.
func SimulationAssumption() report.Assumption {
	return report.Assumption{ID: "simulation", Affects: []string{"simulation"}, Text: "The machines are in one data centre. Each connection gets a whole link, " +
		"each replica all disks of its broker, and processor time is free. So the table of resources is computed, not simulated."}
}

// minISR returns the highest min.insync.replicas with which one broker may be down.
func minISR(replicas int) int { return max(1, replicas-1) }
