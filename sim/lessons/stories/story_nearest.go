package stories

import (
	"cmp"
	"slices"
)

var nearest = Story{
	Name:     "nearest-replica",
	Title:    "Reading from the nearest replica",
	Question: "The brokers are in three data centres, and traffic between them costs money. Can a consumer read from the replica next to it?",
	Lesson:   "With client.rack, broker.rack and replica.selector.class a consumer reads from the replica in its own data centre.",
	Settings: []string{"replica.selector.class=", "client.rack=rome"},
	Hints:    []string{"Kill the broker next to a consumer. Where does it read now?"},
	length:   12,
	script: `
node n1 rack=berlin
node n2 rack=paris
node n3 rack=rome
set replica.selector.class=org.apache.kafka.common.replica.RackAwareReplicaSelector
topic orders partitions=1 replicas=3 min.insync.replicas=2
# 1s shop sends {shop rate} records a second. client.rack is {c1 client.rack} for c1, {c2 client.rack} for c2, {c3 client.rack} for c3, and {c4 client.rack empty} for c4.
do 1s producer shop topic=orders rate=20
do 1s consumer c1 group.id=g1 topics=orders auto.offset.reset=earliest client.rack=berlin
do 1s consumer c2 group.id=g2 topics=orders auto.offset.reset=earliest client.rack=paris
do 1s consumer c3 group.id=g3 topics=orders auto.offset.reset=earliest client.rack=rome
do 1s consumer c4 group.id=g4 topics=orders auto.offset.reset=earliest
`,
	answer: func(r *Run, a *Answer) {
		leader, reads := "", r.readsFrom()
		for _, p := range r.end().partitions("orders") {
			leader = p.Leader
		}
		a.row("consumer", "client.rack", "reads from", "broker.rack", "replica")
		near, without, followers := true, false, 0
		for _, c := range []string{"c1", "c2", "c3", "c4"} {
			from, rack, role := cmp.Or(reads[c], "-"), r.setting(c, "client.rack", "-"), "-"
			if from == leader {
				role = "leader"
			} else if reads[c] != "" {
				role = "follower"
				followers++
			}
			at := r.rackOf(from)
			near, without = near && (at == rack || rack == "-" && from == leader), without || rack == "-"
			a.row(c, rack, from, at, role)
		}
		observed := count(followers, "consumer") + " read from a follower."
		if r.Plan.Setting("replica.selector.class") == "" {
			a.claim(followers == 0, "Without replica.selector.class all consumers read from the leader, whatever their client.rack is.", observed)
			return
		}
		a.claim(near && followers > 0, "A consumer with client.rack reads from the replica in the same rack, which can be a follower."+when(without, " Without client.rack it reads from the leader."), observed)
		a.claim(followers > 0, "The brokers decide that with replica.selector.class=...RackAwareReplicaSelector. By default all consumers read from the leader."+
			when(slices.Equal(r.leadersOf("shop"), []string{leader}), " Producers always write to the leader."), "")
	},
}
