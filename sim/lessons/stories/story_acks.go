package stories

import (
	"fmt"
	"slices"
	"strings"

	"trial/internal/data/xslices"
	"trial/sim/cluster/scripted"
)

var acks = Story{
	Name:     "acks",
	Title:    "acks=0, 1 and all when the leader fails",
	Question: "The leader of a partition loses power. Which records are lost with acks=0, with acks=1 and with acks=all?",
	Lesson:   "With acks=0 the producer never learns that records are lost. With acks=1 the leader acknowledges records that no other replica has yet. With acks=all they are safe before the acknowledgement.",
	Settings: []string{"acks=1", "acks=all"},
	Hints:    []string{"Kill the new leader, too.", "Start a producer with acks=1, and cut its leader off from the other brokers."},
	length:   30,
	script: `
topic events partitions=1 replicas=3 min.insync.replicas=2
# 3s Three producers send {clicks rate} records a second each: clicks with acks={clicks acks}, logs with acks={logs acks}, and orders with acks={orders acks}.
do 3s producer clicks topic=events rate=100 records=300 acks=0
do 3s producer logs topic=events rate=100 records=300 acks=1
do 3s producer orders topic=events rate=100 records=300 acks=all
# 4.7s The network between the brokers gets slow.[behind: The followers fall behind.]
do 4.7s hold replication-answer from leader of events-0 for 1s
# 5s The leader loses power.[elected: After {brokers broker.session.timeout.ms 9000 s} without heartbeats the controller elects another one.]
do 5s power leader of events-0
# 22s The old leader starts again[elected:, as a follower].[usual: A consumer reads what is left.]
do 22s heal
do 22s consumer reader group.id=readers topics=events auto.offset.reset=earliest
`,
	answer: func(r *Run, a *Answer) {
		a.row("producer", "acks", "sent", "acknowledged", "lost")
		with := map[string][]string{}
		for _, name := range []string{"clicks", "logs", "orders"} {
			acks, acked := r.acks(name), "-"
			if acks != "0" {
				acked = fmt.Sprint(r.acked(name))
			}
			with[acks] = append(with[acks], name)
			a.row(name, acks, len(r.sent(name)), acked, len(r.lost(name)))
		}
		elections := r.elections()
		elected := len(elections) > 0 && elections[0].At < r.before(3).at
		a.show("elected", elected)
		a.show("behind", slices.ContainsFunc(r.sent(), func(s *scripted.Sent) bool {
			return r.sentAt(s) > r.before(1).at && r.sentAt(s) < r.before(2).at
		}))
		for _, acks := range []string{"0", "1", "all"} {
			var lost []*scripted.Sent
			var counts []string
			for _, name := range with[acks] {
				lost, counts = append(lost, r.lost(name)...), append(counts, r.lossOf(name))
			}
			sent, observed := r.sent(with[acks]...), "acks="+acks+": "+strings.Join(counts, " ")
			switch {
			case len(counts) == 0:
			case acks == "0":
				a.claim(len(lost) > 0, "acks=0: the producer waits for no response. It lost "+count(len(lost), "record")+" and got no error.", observed)
			case acks == "1":
				a.claim(len(lost) > 0 && elected && !slices.ContainsFunc(lost, func(s *scripted.Sent) bool { return s.Offset < elections[0].Start }),
					"acks=1: the leader acknowledges a record before the other replicas have it. "+count(len(lost), "acknowledged record")+" existed only there. The next leader does not have them, so they are lost.", observed)
			default:
				again := elected && slices.ContainsFunc(sent, func(s *scripted.Sent) bool { return s.Attempts > 1 && s.At > elections[0].At })
				a.claim(len(lost) == 0 && xslices.Count(sent, (*scripted.Sent).OK) == len(sent),
					"acks=all: a record is acknowledged when all in-sync replicas have it."+when(again, " The producer sent the other ones again, to the new leader.")+" Nothing was lost.", observed)
			}
		}
	},
}
