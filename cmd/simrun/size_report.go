package main

import (
	"fmt"
	"strings"
	"time"

	"trial/clock"
	"trial/cmd/simrun/sizing"
	"trial/internal/cli"
	"trial/internal/text/amount"
)

func (s *sizeCommand) print(out *cli.Screen, z *sizing.Size, sim *sizing.Simulated) {
	headline := sizeHeadline(z, sim)
	if z.Load.Costs.Bound {
		headline += " The processor time is only an upper bound, because the benchmark has no CPU times."
	}
	out.Say(0, headline+"\n")
	table := [][]string{
		{"partitions", group(int64(z.Partitions)), whyPartitions(z)},
		{"brokers", group(int64(z.Brokers)), limitedBy(z)},
		{"disks", group(int64(z.Disks * z.Brokers)), fmt.Sprintf("%d in each broker; a replica grows to %s", z.Disks, amount.Format(z.ReplicaBytes(), "B"))},
		{"controllers", group(sizing.Controllers), "further machines, in addition to the brokers"},
	}
	if z.Consumers > 0 {
		table = append(table, []string{"consumers", group(int64(z.Consumers)), fmt.Sprintf("in each group, at %s each; they keep up with the peak, and with 1.5 times the average after an outage", bothRates(&z.Load, z.Load.Consumer))})
	}
	out.Table(table)
	if z.Load.Replicas > 1 {
		out.Say(0, "\nThe busiest broker and its busiest disk, with another broker down:")
	} else {
		out.Say(0, "\nThe busiest broker and its busiest disk:")
	}
	table = [][]string{{"resource", "used", "of", "share", "limit"}}
	for i := range z.Needs {
		n := &z.Needs[i]
		table = append(table, []string{n.Name, amount.Format(n.Used, n.Unit), amount.Format(n.Of, n.Unit), fmt.Sprintf("%.0f %%", 100*n.Share()), fmt.Sprintf("%.0f %%", 100*n.Most)})
	}
	out.Table(table)
	out.Say(0, "\n"+assumptionsText("Assumptions, and [what depends on them]:", sizeAssumptions(z, sim), out.Width))
	printFailure(out, z, sim)
	s.printMoved(out, z)
}

// sizeHeadline returns the answer in a sentence or two.
func sizeHeadline(z *sizing.Size, sim *sizing.Simulated) string {
	l := &z.Load
	cluster := fmt.Sprintf("%s with %s each and a topic with %s", times(z.Brokers, "broker"), times(z.Disks, "disk"), times(z.Partitions, "partition"))
	load := bothRates(l, l.Write)
	if l.Peak > l.Write {
		load += " with peaks of " + bothRates(l, l.Peak)
	}
	switch {
	case sim != nil && !sim.Holds():
		return fmt.Sprintf("%s were too slow for %s in the simulation. %s", cluster, load, sim.Problem)
	case l.Replicas == 1:
		return fmt.Sprintf("%s carry %s, but only while all brokers run: each partition has one replica.", cluster, load)
	}
	return fmt.Sprintf("%s carry %s, even with one broker down.", cluster, load)
}

// bothRates writes a rate in bytes and in records.
func bothRates(l *sizing.Load, rate float64) string {
	return fmt.Sprintf("%s (%s)", amount.Format(rate, "B/s"), amount.Format(rate/l.Record, "records/s"))
}

func whyPartitions(z *sizing.Size) string {
	need := "the clients need only 1"
	switch {
	case z.ForProducers > max(1, z.ForConsumers):
		need = fmt.Sprintf("the producers need %s", group(int64(z.ForProducers)))
	case z.ForConsumers > 1:
		need = fmt.Sprintf("the consumers of a group need %s", group(int64(z.ForConsumers)))
	}
	if z.Crowded {
		return "enough to spread the load evenly over disks and brokers; " + need
	}
	return "a multiple of the broker count; " + need
}

func limitedBy(z *sizing.Size) string {
	if z.Limit == sizing.LimitReplicas {
		return "the minimum for this replication factor"
	}
	return "limited by " + z.Limit
}

// printMoved says how many keys get another partition if the topic gets more partitions.
func (s *sizeCommand) printMoved(out *cli.Screen, z *sizing.Size) {
	from, to := z.Partitions, z.Partitions+1
	if s.now > 0 {
		from, to = s.now, s.now+1
	}
	if z.Partitions > from {
		to = z.Partitions
	}
	text := fmt.Sprintf("from %d to %d, %.0f %% of the keys move", from, to, 100*sizing.Moved(from, to))
	if to != 2*from {
		text += fmt.Sprintf("; from %d to %d, %.0f %%", from, 2*from, 100*sizing.Moved(from, 2*from))
	}
	out.Say(0, "\nAdding partitions later moves keys to other partitions, which breaks per-key ordering: "+text+". Start with enough.")
}

// printFailure says what the failure of a broker costs.
func printFailure(out *cli.Screen, z *sizing.Size, sim *sizing.Simulated) {
	out.Say(0, "\nWhen a broker fails:")
	led := fmt.Sprintf("%d of %s", z.Partitions/z.Brokers, times(z.Partitions, "partition"))
	if z.Load.Replicas == 1 {
		out.Say(2, "- Its partitions, "+led+", are offline until it returns. If its disks are lost, so are their records. --replicas 3 prevents both.")
	} else if least, most, err := z.Failover(); err == nil {
		out.Say(2, fmt.Sprintf("- %s have no leader for %.0f to %.0f seconds (broker.session.timeout.ms=9000, Kafka's default). Their producers and consumers wait.",
			led, float64(least)/float64(clock.Second), float64(most)/float64(clock.Second)))
		bytes, seconds := z.Refill()
		out.Say(2, fmt.Sprintf("- If its disks are lost, too, a new broker copies up to %s. That takes at least %s.", amount.Format(bytes, "B"), amount.Span(seconds)))
	}
	if sim == nil {
		return
	}
	if changes := z.Changes(&sim.Model); len(changes) > 0 {
		out.Say(0, "\nIn the simulation, with "+strings.Join(changes, "; ")+":")
	} else {
		out.Say(0, "\nIn the simulation, at full size:")
	}
	if !sim.Holds() {
		out.Say(2, "- "+sim.Problem)
		return
	}
	out.Say(2, fmt.Sprintf("- With all brokers, 99 %% of the records were acknowledged within %v.", ms(sim.Calm)))
	if sim.Offline > 0 {
		out.Say(2, fmt.Sprintf("- After the failure of a broker, %d of %s stayed offline.", sim.Offline, times(sim.Model.Partitions, "partition")))
		return
	}
	out.Say(2, fmt.Sprintf("- After the failure of a broker, all partitions had a leader within %v. When the producers had caught up, 99 %% of the records were acknowledged within %v.", ms(sim.Failover), ms(sim.Failed)))
	if sim.Model.Groups > 0 {
		out.Say(2, fmt.Sprintf("- The consumers were up to %v behind, and %v at the end.", ms(sim.Lag), ms(sim.LagAtEnd)))
	}
}

func ms(d clock.Duration) time.Duration { return time.Duration(d.Ms()) * time.Millisecond }
