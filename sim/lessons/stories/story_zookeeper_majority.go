package stories

import (
	"fmt"
	"slices"
	"strings"
)

var noMajority = Story{
	Name:     "zookeeper-majority",
	Title:    "ZooKeeper loses its majority",
	Question: "Two of three ZooKeeper servers crash. What still works, and what happens if a broker crashes, too?",
	Settings: []string{"acks=1"},
	Engine:   "kafka:3.9.0",
	expects:  []string{"REQUEST_TIMED_OUT"},
	znodes:   "/brokers/ids",
	length:   56,
	script: `
brokers 5
node n1 roles=broker
node n2 roles=broker
node n3 roles=controller
node n4 roles=controller
node n5 roles=controller
set broker.session.timeout.ms=6000
set offsets.topic.num.partitions=1
set offsets.topic.replication.factor=2
topic orders partitions=2 replicas=2
# 5s n1 and n2 are brokers, and ZooKeeper runs on n3 to n5. Sessions time out after {brokers broker.session.timeout.ms 0 s}. A producer sends with acks={shop acks all}, and a consumer reads.
do 5s producer shop topic=orders rate=2 records=90 keys=anna,ben,eva,mia,tom
do 5s consumer billing group.id=billing topics=orders auto.offset.reset=earliest
# 12s n4 and n5 crash. A second later, a consumer of a new group starts.
do 12s kill n4, n5
do 13s consumer audit group.id=audit topics=orders auto.offset.reset=earliest
# 24s The broker n2 crashes.
do 24s kill n2
# 38s n4 starts again.
do 38s start n4
`,
	answer: func(r *Run, a *Answer) {
		a.row("time", "acknowledged", "read by billing", "then /brokers/ids on n3", "leaders")
		read := func(i int) int {
			return len(r.before(i+1).member("billing").worked) - len(r.before(i).member("billing").worked)
		}
		for i, p := range r.phases[1:] {
			ids := "no answer"
			if len(p.tree) > 0 {
				ids = p.tree.below("/brokers/ids").names()
			}
			a.row(r.before(i).when()+" to "+p.when(), r.ackedIn("shop", i), read(i), ids, strings.Join(p.leaders("orders"), " "))
		}
		alone, crashed := r.before(2), r.before(3)
		silent := len(r.before(1).tree) > 0 && len(alone.tree)+len(crashed.tree) == 0
		a.claim(silent, "n3 still ran, but without a majority it did not even answer reads.", "")
		a.claim(silent && r.ackedIn("shop", 1) > 0 && read(1) > 0,
			"Leaders need no ZooKeeper to serve clients: "+were(r.ackedIn("shop", 1), "record")+" acknowledged without it, before n2 crashed.", "")
		a.claim(silent && r.hasCommitted("audit", alone.at), "The new group got its partitions and committed offsets. Brokers keep groups in a topic, which existed already.", "")
		waited := crashed.at.Sub(alone.at)
		frozen := silent && waited > r.Plan.SessionTimeout() && slices.Contains(crashed.leaders("orders"), "n2") && crashed.inSync("orders", "n2") == len(crashed.partitions("orders"))
		a.claim(frozen, fmt.Sprintf("Leaders and ISRs are stored in ZooKeeper, so they could not change. %s after its crash, n2 was still a leader and in all ISRs.", shortSpan(waited))+
			when(r.acks("shop") == "all" && r.ackedIn("shop", 2) == 0, " acks=all waited for it, so n1 acknowledged nothing either."), "")
		after, moved := r.electedAfter(3)
		a.claim(frozen && moved && len(r.end().tree) > 0 && r.end().tree.at("/brokers/ids/2").Session == 0,
			"Two servers are a majority again. Only then did the session of n2 expire, and n1 took over "+seconds(after)+" after the start of n4.", "")
		a.claim(len(r.lost("shop")) == 0, "No acknowledged record was lost.", r.lossOf("shop"))
	},
}
