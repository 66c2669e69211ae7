package stories

import (
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"

	"trial/sim/cluster/run"
)

var replicas = Story{
	Name:     "min-insync-replicas",
	Title:    "acks=all with a single replica left",
	Question: "Two of three brokers are stopped for maintenance, and then the disk of the last one breaks. Does acks=all protect the records?",
	Lesson:   "acks=all waits for the in-sync replicas, and that can be a single one. min.insync.replicas=2 asks for a second copy.",
	Settings: []string{"min.insync.replicas=1"},
	Hints:    []string{"Stop one broker only. Can both producers still write?"},
	expects:  []string{"NOT_ENOUGH_REPLICAS", "NOT_ENOUGH_REPLICAS_AFTER_APPEND"},
	length:   42,
	script: `
brokers 4
node n1 roles=broker
node n2 roles=broker
node n3 roles=broker
node n4 roles=controller
topic logs partitions=4 replicas=3 min.insync.replicas=1
topic orders partitions=4 replicas=3 min.insync.replicas=2
# 2s Two producers send with acks={logger acks all}. The topic logs has min.insync.replicas={logs min.insync.replicas}, and orders has {orders min.insync.replicas}.
do 2s producer logger topic=logs rate=20 records=600 keys=anna,ben,eva,mia
do 2s producer shop topic=orders rate=20 records=600 keys=anna,ben,eva,mia
# 5s n2 and n3 are stopped.[alone: n1 is the only in-sync replica.]
do 5s stop n2, n3
# 20s The disk of n1 breaks. n1 gets a new one after 2 s, and then n2 and n3 start again.
do 20s losedisk n1 for 2s
do 23s start n2, n3
do 33s consumer reader group.id=readers topics=logs,orders auto.offset.reset=earliest
`,
	answer: func(r *Run, a *Answer) {
		a.row("topic", "min.insync.replicas", "sent", "acknowledged", "lost")
		alone := true // before its disk broke
		for i, name := range []string{"logger", "shop"} {
			t := &r.Plan.Topics[i]
			partitions := r.before(2).partitions(t.Name)
			alone = alone && len(partitions) > 0 && !slices.ContainsFunc(partitions, func(p run.PartitionState) bool { return !slices.Equal(p.ISR, []string{"n1"}) })
			least, sent, lost := r.Plan.MinISR(t.Name), len(r.sent(name)), len(r.lost(name))
			a.row(t.Name, least, sent, r.acked(name), lost)
			rejected, observed := r.got(name, kerr.NotEnoughReplicas), t.Name+": "+r.lossOf(name)
			switch acks := r.acks(name); {
			case acks != "all":
				a.claim(alone && !rejected && lost > 0, t.Name+": with acks="+acks+" a broker accepts records whatever min.insync.replicas is. "+were(lost, "record")+" lost without an error.", observed)
			case least == 1:
				a.claim(alone && lost > 0, t.Name+": acks=all waits for the in-sync replicas, and n1 was the only one. "+were(lost, "acknowledged record")+" lost with its disk."+
					when(r.truncated(t.Name), " When n1 led the partitions again, the other replicas truncated their logs to match."), observed)
			default:
				a.claim(alone && rejected && lost == 0 && r.acked(name) == sent, fmt.Sprintf("%s: with a single in-sync replica the broker rejects records (NOT_ENOUGH_REPLICAS). The producer repeats them until %d replicas have them. Nothing was lost.",
					t.Name, min(least, int(t.Replicas))), observed)
			}
		}
		a.show("alone", alone)
	},
}
