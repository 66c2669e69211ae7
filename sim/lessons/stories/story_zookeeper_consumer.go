package stories

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"trial/clock"
	"trial/sim/cluster/run"
	"trial/sim/cluster/world"
)

const oldGroup = "/consumers/billing"

var oldConsumer = Story{
	Name:         "zookeeper-consumer",
	Title:        "An old consumer keeps its group in ZooKeeper",
	Question:     "The Scala consumer of old releases has no group coordinator. Where are its members and offsets, and what happens when one crashes?",
	Engine:       "kafka:1.1.1",
	znodes:       oldGroup,
	oldConsumers: []scalaConsumer{{name: "c1", from: 5 * second, until: 23 * second}, {name: "c2", from: 12 * second}},
	length:       39,
	script: `
brokers 2
node n1 roles=broker
node n2 roles=controller
topic orders partitions=2 replicas=1
# 5s n1 is a broker, and n2 runs ZooKeeper. c1 starts: kafka.tools.ConsoleConsumer --zookeeper, in the group billing. It commits every 5 s. A producer follows after 2 s.
do 7s producer shop topic=orders rate=4 records=100 keys=anna,ben,eva,mia,tom
# 12s c2 starts in the same group.
# 23s c1 crashes. Its session times out after 6 s.
`,
	answer: func(r *Run, a *Answer) {
		owners := func(p phase) string { // an owner is GROUP_CONSUMER-THREAD
			return p.tree.below(oldGroup + "/owners/orders").cell(func(n world.ZNode) string { return strings.TrimSuffix(strings.TrimPrefix(n.Data, "billing_"), "-0") })
		}
		a.row("before", oldGroup+"/ids", "owners/orders/*", "offsets/orders/*")
		for _, p := range r.phases[1:] {
			a.row(p.when(), p.tree.below(oldGroup+"/ids").names(), owners(p), p.tree.below(oldGroup+"/offsets/orders").cell(func(n world.ZNode) string { return n.Data }))
		}
		both, end := r.before(2), r.end()
		member := func(p phase, name string) bool { return p.tree.at(oldGroup+"/ids/billing_"+name).Session != 0 }
		a.claim(member(both, "c1") && member(both, "c2") && owners(both) == "c1 c2",
			"Each member has an ephemeral entry in ids. The members divide the partitions themselves, and claim them in owners.", "")
		tookOver := member(both, "c1") && !member(end, "c1") && owners(end) == "c2 c2"
		a.claim(tookOver, "The entries of c1 ended with its session, and c2 took over its partition.", "")
		committed := 0
		for _, n := range end.tree.below(oldGroup + "/offsets/orders") {
			if offset, err := strconv.Atoi(n.Data); err == nil && n.Session == 0 {
				committed += offset
			}
		}
		a.claim(committed > 0 && end.partitions("__consumer_offsets") == nil,
			fmt.Sprintf("The offsets are lasting entries, and add up to %d. The broker has no topic __consumer_offsets.", committed), "")
		printed := r.printed
		different := len(slices.Compact(slices.Sorted(slices.Values(printed))))
		counts := fmt.Sprintf("The consumers printed %d of %s, and %d of them again.", different, count(len(r.sent("shop")), "record"), len(printed)-different)
		a.claim(tookOver && len(printed) > different, "c2 continued at the last commit of c1. "+counts, counts)
	},
}

// scalaConsumer is a process of the old consumer, on the machine of n1.
type scalaConsumer struct {
	name        string
	from, until clock.Instant // until is 0 if it does not crash
}

// schedule makes the consumer run on a stage. It prints a checksum for each record.
func (c scalaConsumer) schedule(r *Run, stage *run.Stage) {
	args := strings.Fields("kafka.tools.ConsoleConsumer --zookeeper n2:2181 --topic orders --group billing --formatter kafka.tools.ChecksumMessageFormatter")
	for _, config := range []string{"consumer.id=" + c.name, "auto.commit.interval.ms=5000", "zookeeper.session.timeout.ms=6000", "fetch.wait.max.ms=500"} {
		args = append(args, "--consumer-property", config)
	}
	stage.At(c.from, func() {
		kill := run.ToolsOf(stage).StartTool(1, args, func(line string) {
			if sum, ok := strings.CutPrefix(line, "checksum:"); ok && stage.Now() <= clock.Instant(r.Plan.For) {
				r.printed = append(r.printed, sum)
			}
		}, func(cause string) { r.Answer.surprise(c.name + " ended by itself: " + cause) })
		if c.until > 0 {
			stage.At(c.until, kill)
		}
	})
}
