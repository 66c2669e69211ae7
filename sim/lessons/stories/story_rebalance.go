package stories

import (
	"fmt"

	"trial/clock"
)

var rebalance = Story{
	Name:     "rebalance",
	Title:    "A consumer joins, leaves and crashes",
	Question: "How long do records wait when a consumer joins a group, when one leaves, and when one crashes?",
	Lesson:   "A consumer that is closed leaves the group at once. A crashed one is removed after session.timeout.ms, and its uncommitted work is done again.",
	Settings: []string{"session.timeout.ms=10000", "auto.commit.interval.ms=1000"},
	Hints:    []string{"Kill a consumer, and start it again at once."},
	length:   80,
	script: `
topic orders partitions=4 replicas=3 min.insync.replicas=2
# 1s shop sends {shop rate} records a second. Two consumers start[usual: to read them].
do 1s producer shop topic=orders rate=10 keys=anna,ben,eva,mia records=700
do 1s consumer c1 group.id=billing topics=orders auto.offset.reset=earliest
do 1s consumer c2 group.id=billing topics=orders auto.offset.reset=earliest
# 10s A third consumer starts[usual:, and joins the group].
do 10s consumer c3 group.id=billing topics=orders auto.offset.reset=earliest
# 18s c2 is closed[left:, and leaves the group].
do 18s close c2
# 26s c1 is killed.
do 26s kill c1
`,
	answer: func(r *Run, a *Answer) {
		a.row("what happens", "before", "after", "longest wait")
		var waits [4]wait
		for i := 1; i < 4; i++ {
			before, after := r.before(i), r.before(i+1)
			waits[i] = r.longestWait("c1", before.at, after.at-second)
			a.row([]string{"", "c3 joins", "c2 is closed", "c1 crashes"}[i], before.owners(), after.owners(), waits[i])
		}
		heartbeat, interval := r.groupTime("c1", "heartbeat.interval.ms", "3000", "5000")
		session, timeout := r.groupTime("c1", "session.timeout.ms", "45000", "45000")
		sessionIs := fmt.Sprintf("%s (%s)", session, shortSpan(timeout))
		const slack = 3 * clock.Second // for the rebalance itself
		soon := func(w wait) bool { return !w.open && w.longest > 0 && w.longest <= 2*interval+slack }
		forSession := func(w wait) bool {
			return !w.open && w.longest > max(0, timeout-interval-slack) && w.longest <= timeout+2*interval+slack
		}
		_, left := r.removed("c2", "left")
		a.show("left", left)
		joined := r.before(2).shared("orders", "c1", "c2", "c3") && len(r.before(2).member("c3").owns) > 0 && soon(waits[1])
		change := map[bool]string{true: "the others must join again", false: "the coordinator moves partitions, and the others stay in the group"}[r.classic("c1")]
		observed := fmt.Sprintf("The longest wait was %v after c3 had started, and %v after c2 was closed.", waits[1], waits[2])
		a.claim(joined && (!left || r.before(3).shared("orders", "c1", "c3") && soon(waits[2])),
			fmt.Sprintf("When a consumer joins%s, %s. They see this in the response to their next heartbeat (%s, %s).", when(left, " or leaves"), change, heartbeat, shortSpan(interval)), observed)
		if r.setting("c2", "group.instance.id", "") != "" {
			a.claim(!left && waits[2].longest > max(0, timeout-interval-slack), "A static member (group.instance.id) does not leave the group when it is closed. Its partitions wait for its return, at least until "+sessionIs+" is over.", observed)
		}
		_, expired := r.removed("c1", "expired")
		a.claim(expired && forSession(waits[3]), "A crashed consumer does not leave the group. Its partitions wait until "+sessionIs+" is over.",
			fmt.Sprintf("After the crash of c1 the longest wait was %v. %s is %s.", waits[3], session, shortSpan(timeout)))
		d, auto := r.deliveries("c1"), r.setting("c1", "enable.auto.commit", "true") == "true"
		a.claim(d.more > 0 && d.more == r.repeatedFrom("c1"), were(d.more, "record")+" processed twice: c1 had processed them, but not committed its offsets yet"+
			when(auto, " (auto.commit.interval.ms, "+shortTime(r.setting("c1", "auto.commit.interval.ms", "5000"))+")")+".", d.String())
	},
}

// wait is the longest time that a record waited for a consumer.
type wait struct {
	longest clock.Duration // 0 if no record was sent
	open    bool           // the record still waited when the story ended
}

// String returns the time as in "1.5 s" or "over 54.0 s".
func (w wait) String() string {
	if w.longest == 0 {
		return "unknown (no records)"
	}
	return when(w.open, "over ") + seconds(w.longest)
}

// longestWait returns the longest time between the call of send and the first processing by the group of a consumer, of
// the records that were sent in a period.
func (r *Run) longestWait(consumer string, from, until clock.Instant) (w wait) {
	got := map[string]clock.Instant{}
	for _, x := range r.worked(consumer) {
		if _, again := got[string(x.Value)]; !again {
			got[string(x.Value)] = x.At
		}
	}
	for _, s := range r.sent() {
		at, known := got[string(s.Value)]
		if !known {
			at = r.end().at
		}
		if sent := r.sentAt(s); s.OK() && sent >= from && sent < until && at.Sub(sent) > w.longest {
			w = wait{at.Sub(sent), !known}
		}
	}
	return w
}
