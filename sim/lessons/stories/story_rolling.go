package stories

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"

	"trial/clock"
	"trial/sim/report/recording"
)

var rolling = Story{
	Name:     "rolling-update",
	Title:    "A rolling update",
	Question: "All brokers are restarted, one after the other. What do producers and consumers notice?",
	Lesson:   "A broker that stops first hands its partitions over. Clients find the new leaders, and nothing is lost.",
	Settings: []string{"min.insync.replicas=3"},
	Hints:    []string{"Kill the brokers instead of stopping them."},
	length:   42,
	script: `
topic orders partitions=3 replicas=3 min.insync.replicas=2
# 1s shop sends {shop rate} records a second[usual:, and billing processes them].
do 1s producer shop topic=orders rate=20 keys=ben,cleo,eva records=700
do 1s consumer billing group.id=billing topics=orders auto.offset.reset=earliest
# 8s n1, n2 and n3 are stopped and started, one after the other. Each one is down for 2 s.
do 8s roll n1, n2, n3 for 2s
`,
	answer: func(r *Run, a *Answer) {
		slow := clock.Duration(0)
		for _, s := range r.acknowledged("shop") {
			slow = max(slow, s.At.Sub(r.sentAt(s)))
		}
		stops := slices.DeleteFunc(slices.Clone(r.Recording.Exits), func(e recording.Exit) bool { return e.At > r.end().at || int32(e.Node) > r.Plan.Brokers })
		if len(stops) < 3 {
			a.surprise("Only " + count(len(stops), "broker") + " had stopped when the story ended.")
		}
		d, acked, lost := r.deliveries("billing"), r.acked("shop"), len(r.lost("shop"))
		slowest := "-"
		if acked > 0 {
			slowest = seconds(slow)
		}
		a.row("records", "acknowledged", "lost", "processed twice", "slowest acknowledgement")
		a.row(d.sent, acked, lost, d.more, slowest)
		a.claim(acked == d.sent && lost == 0 && slow < 5*clock.Second, "Nothing was lost, and the slowest acknowledgement took "+slowest+".", r.lossOf("shop")+when(acked > 0, " The slowest acknowledgement took "+slowest+"."))
		// Without a handover, the controller elects a leader only after the session of the broker has expired.
		moves := r.elections()
		handedOver := len(moves) > 0 && len(stops) > 0 && moves[0].At < stops[0].At+second/4
		moved := "Partitions got a new leader " + count(len(moves), "time") + "."
		a.claim(handedOver, "A broker that stops first hands its partitions over to other replicas (controlled.shutdown.enable). "+moved+
			when(r.got("shop", kerr.NotLeaderForPartition), " Clients get NOT_LEADER_OR_FOLLOWER, ask for the new leader, and send again."), moved)
	},
}
