package stories

import (
	"fmt"
	"strings"
)

var paused = Story{
	Name:     "paused-consumer",
	Title:    "The heartbeats of a consumer stop",
	Question: "A consumer stands still for a minute, because its virtual machine is moved. What happens to its partition, and what does it do when it continues?",
	Lesson:   "After session.timeout.ms the group gives the partitions to other members. The paused consumer still finishes its old work, which is then done twice.",
	Settings: []string{"session.timeout.ms=90000"},
	Hints:    []string{"Pause a consumer for a few seconds only."},
	expects:  []string{"UNKNOWN_MEMBER_ID", "FENCED_MEMBER_EPOCH"},
	length:   85,
	script: `
topic orders partitions=2 replicas=3 min.insync.replicas=2
# 1s shop sends {shop rate} records a second. c1 and c2[split: have a partition each, and] need {c1 time 0ms s} for a record.
do 1s producer shop topic=orders rate=10 keys=anna,ben,eva,mia records=600
do 1s consumer c1 group.id=billing topics=orders auto.offset.reset=earliest time=150ms max.poll.records=20
do 1s consumer c2 group.id=billing topics=orders auto.offset.reset=earliest time=150ms max.poll.records=20
# 12s c1 stands still. It sends no heartbeats.
do 12s pause c1
# 72s c1 continues.
do 72s resume c1
`,
	answer: func(r *Run, a *Answer) {
		a.row("until", "partitions of c1", "of c2", "c1 processed", "c2 processed")
		for i := 1; i <= 3; i++ {
			p := r.before(i)
			c1, c2 := p.member("c1"), p.member("c2")
			a.row(p.when(), strings.Join(c1.owns, " "), strings.Join(c2.owns, " "), len(c1.worked), len(c2.worked))
		}
		pause, resume := r.before(1), r.before(2)
		split := pause.shared("orders", "c1", "c2") && len(pause.member("c1").owns) == 1
		a.show("split", split)
		session, timeout := r.groupTime("c1", "session.timeout.ms", "45000", "45000")
		observed := "When c1 continued, c2 had " + count(len(resume.member("c2").owns), "partition") + "."
		if at, expired := r.removed("c1", "expired"); expired && at < resume.at {
			a.claim(split && resume.shared("orders", "c2"), fmt.Sprintf("Without heartbeats the coordinator removes c1 after %s (%s). c2 gets its partition%s.", session, shortSpan(timeout),
				when(r.hasCommitted("c1", pause.at), " and starts at the committed offset")), observed)
		} else {
			a.claim(split && len(resume.member("c2").owns) == 1, fmt.Sprintf("%s (%s) is longer than the pause. So the coordinator kept c1 in the group, and its partition waited.", session, shortSpan(timeout)), observed)
		}
		d := r.deliveries("c1")
		a.claim(d.more > 0 && d.more == r.repeatedFrom("c1") && resume.shared("orders", "c2"), were(d.more, "record")+" processed twice: c1 had not committed them."+
			when(pause.member("c1").working > 0, " When it continued, it first finished the records that it had received before the pause."), d.String())
	},
}
