package main

import (
	"slices"

	"trial/internal/data/xslices"
	"trial/sim/cluster/scenario"
	"trial/sim/report"
)

// deliveryAssumptions returns what the counts of some cases take for granted. They affect the promises of the cases.
func deliveryAssumptions(cases ...scenario.DeliveryCase) []report.Assumption {
	list := []report.Assumption{
		{ID: "brokers", Text: "Brokers fail one at a time. The topics have three replicas and min.insync.replicas=2, and producers use acks=all. " +
			"So Kafka itself loses no acknowledged record; simrun matrix shows when it does."},
		{ID: "counts", Text: "The counts are no rates of a real service. A run has 60 records a second for 30 s, and the fault every 6 to 10 s. " +
			"Each seed has other timeouts, mostly far shorter than Kafka's defaults, and its own group protocol, assignor, batches and eligible leader replicas. -o writes them."},
	}
	var promises []string
	for _, c := range cases {
		promises = xslices.AppendNew(promises, c.Promise)
	}
	for _, a := range []report.Assumption{
		{ID: "outputs", Affects: []string{"exactly-once"}, Text: "The outputs are records in Kafka, and their readers have isolation.level=read_committed. " +
			"An e-mail, a payment or a write to a database can still happen twice."},
		{ID: "auto-commit", Affects: []string{scenario.AutoCommit, scenario.AutoCommitAsync}, Text: "The consumers commit every 5 s, and have joined before the first record is sent. " +
			"So auto.offset.reset=latest skips no older records."},
		{ID: "shares", Affects: []string{scenario.ShareAtMostOnce, scenario.ShareAtLeastOnce}, Text: "The share group begins at the first record, and its members commit the acknowledgements of each poll. " +
			"Locks last 3 to 6 s instead of 30 s. A record whose five deliveries all fail counts as lost."},
		{ID: "late-acknowledgement", Affects: []string{scenario.ShareAtMostOnce}, Text: "A member processes a record when its acknowledgement has succeeded. In Kafka that also " +
			"happens after its lock has expired and another member has accepted the record. So a member that sleeps or is cut off can repeat a record."},
	} {
		if a.Affects = slices.DeleteFunc(a.Affects, func(p string) bool { return !slices.Contains(promises, p) }); len(a.Affects) > 0 {
			list = append(list, a)
		}
	}
	return list
}
