package stories

import (
	"fmt"
	"slices"
	"strings"
)

var sessionExpiry = Story{
	Name:     "zookeeper-session",
	Title:    "A broker's session expires",
	Question: "A broker stands still, as in a long garbage collection. How does a cluster with ZooKeeper notice, and who moves its partitions?",
	Settings: []string{"zookeeper.session.timeout.ms=6000"},
	Engine:   "kafka:3.9.0",
	expects:  []string{"NOT_ENOUGH_REPLICAS", "NOT_ENOUGH_REPLICAS_AFTER_APPEND"},
	znodes:   "/brokers/ids",
	length:   42,
	script: `
brokers 4
node n1 roles=broker
node n2 roles=broker
node n3 roles=broker
node n4 roles=controller
set broker.session.timeout.ms=18000
topic orders partitions=3 replicas=3 min.insync.replicas=2
# 5s The brokers n1 to n3 have sessions with ZooKeeper on n4, with a timeout of {brokers broker.session.timeout.ms 0 s}. A producer sends with acks={shop acks all}.
do 5s producer shop topic=orders rate=3 records=100 keys=anna,ben,eva,mia,tom
# 9s n2 stands still.
do 9s pause n2
# 32s n2 continues.
do 32s resume n2
`,
	answer: func(r *Run, a *Answer) {
		a.row("before", "/brokers/ids", "controller", "leaders of orders", "ISRs with n2")
		for _, p := range r.phases[1:] {
			a.row(p.when(), p.tree.below("/brokers/ids").names(), p.controller, strings.Join(p.leaders("orders"), " "), p.inSync("orders", "n2"))
		}
		first, paused, end := r.before(1), r.before(2), r.end()
		session := func(p phase) uint64 { return p.tree.at("/brokers/ids/2").Session }
		expired := session(first) != 0 && len(paused.tree) > 0 && session(paused) == 0
		a.claim(expired, "/brokers/ids/2 is ephemeral: it belongs to the session of n2. Without heartbeats the session expired, and ZooKeeper removed the entry.",
			when(session(paused) != 0, "n2 still had its session at the end of the pause."))
		after, moved := r.electedAfter(1)
		a.claim(expired && moved && !slices.Contains(paused.leaders("orders"), "n2"),
			when(first.controller == "n2", "n2 was also the controller, so another broker took that role first. ")+
				fmt.Sprintf("The controller, %s, chose another leader for the partition of n2, %s after the pause began. The timeout counts from the last heartbeat.", paused.controller, seconds(after)),
			when(moved, "A leader changed "+seconds(after)+" after the pause began.")+when(!moved, "No leader changed."))
		a.claim(expired && session(end) != 0 && end.inSync("orders", "n2") == len(end.partitions("orders")),
			"n2 registered again with a new session, and returned to all ISRs"+when(!slices.Contains(end.leaders("orders"), "n2"), " as a follower")+".", "")
		a.claim(len(r.lost("shop")) == 0, were(r.acked("shop"), "record")+" acknowledged, and none of them was lost.", r.lossOf("shop"))
	},
}
