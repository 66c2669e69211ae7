package matrix

import (
	"fmt"
	"slices"

	"trial/sim/cluster/plan"
	"trial/sim/report"
)

// Assumptions returns what the verdicts of some rows take for granted. They affect the keys of the columns.
func Assumptions(rows []Row, columns []Fault) []report.Assumption {
	var list []report.Assumption
	add := func(id, text string, affects func(Row, *Fault) bool) {
		a := report.Assumption{ID: id, Text: text}
		for i := range columns {
			if f := &columns[i]; slices.ContainsFunc(rows, func(r Row) bool { return affects(r, f) }) {
				a.Affects = append(a.Affects, f.Key)
			}
		}
		if len(a.Affects) == 0 {
			return
		}
		if len(a.Affects) == len(columns) {
			a.Affects = nil
		}
		list = append(list, a)
	}
	always := func(Row, *Fault) bool { return true }
	// Eligible leader replicas decide who leads after a replica has lost data.
	elections := func(version string) func(Row, *Fault) bool {
		return func(r Row, f *Fault) bool {
			return r.Get(elr) == version && r.Get(replicas) != "1" && (f.power || r.Get("storage") == plan.Ephemeral)
		}
	}
	if slices.ContainsFunc(rows, func(r Row) bool { return r.Get(elr) != rows[0].Get(elr) }) {
		add("elr", fmt.Sprintf("Eligible leader replicas (ELR) are on with %s=1, as in clusters that were created with Kafka 4.1 or later. Upgraded clusters have 0.", elr), always)
	} else {
		add("elr", fmt.Sprintf("Eligible leader replicas (ELR) are on, as in clusters that were created with Kafka 4.1 or later. Older and upgraded clusters lack them, "+
			"and lose records in more cases. kafka-features.sh describe shows what yours has; --set %s=0 simulates it.", elr), elections("1"))
		add("elr", fmt.Sprintf("Eligible leader replicas (ELR) are off (%s=0), as in clusters that were created before Kafka 4.1.", elr), elections("0"))
	}
	add("controllers", "Three controllers run on machines of their own, with persistent disks. So the failure of a broker never costs a controller.", always)
	add("topology", fmt.Sprintf("%d brokers run on %[1]d machines in one data centre, and behave as Apache Kafka 4.4. Configs that are not given have its defaults.", brokers), always)
	add("clients", "The clients are two producers, which retry for two minutes, and a consumer of one topic with three partitions. "+
		"No consumer group or transaction is tried; their internal topics have settings of their own.", always)
	add("unflushed", "A power failure may lose everything that was not flushed. Linux normally writes data to disk after 30 to 35 seconds, so a real node loses only newer records.",
		func(r Row, f *Fault) bool { return f.power && r.Get("log.flush.interval.messages") != "1" })
	add("disks", "Disks never fill or break, and keep what was flushed. A failed node returns within minutes.", always)
	add("grace", "A broker whose pod is deleted shuts down in order, within its grace period of 30 seconds.", func(_ Row, f *Fault) bool { return !f.power })
	return list
}

// Assumptions returns what the verdict of a cell takes for granted.
func (c *Cell) Assumptions() []report.Assumption {
	return onEngine(Assumptions([]Row{c.Row}, []Fault{*c.Fault}), c.Plan.Engine)
}
