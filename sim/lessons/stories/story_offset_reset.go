package stories

import (
	"fmt"
	"slices"

	"trial/sim/cluster/scripted"
)

var offsetReset = Story{
	Name:     "offset-reset",
	Title:    "Where a new group begins to read",
	Question: "Two new services read a topic that already has records. Do they get the old ones?",
	Lesson:   "A group without committed offsets begins where auto.offset.reset says. With the default, latest, it misses everything before that.",
	Settings: []string{"auto.offset.reset=earliest"},
	Hints:    []string{"Close a consumer, and start it again: it continues at its committed offset."},
	expects:  []string{skips},
	length:   22,
	script: `
topic orders partitions=1 replicas=3 min.insync.replicas=2
# 1s shop sends {shop records} records, {shop rate} a second.
do 1s producer shop topic=orders rate=10 records=150
# 8s audit starts with auto.offset.reset={audit auto.offset.reset}, and search with {search auto.offset.reset latest}.
do 8s consumer audit group.id=audit topics=orders auto.offset.reset=earliest
do 8s consumer search group.id=search topics=orders
`,
	answer: func(r *Run, a *Answer) {
		a.row("service", "auto.offset.reset", "records", "processed", "missed")
		committed := true
		for _, name := range []string{"audit", "search"} {
			d, reset := r.deliveries(name), r.setting(name, "auto.offset.reset", "latest")
			a.row(name, reset, d.sent, d.once+d.more, d.passed)
			committed = committed && r.hasCommitted(name, forever)
			if reset != "latest" {
				a.claim(d.sent > 0 && d.once+d.more == d.sent, name+" got all records, from the first one on.", name+": "+d.String())
				continue
			}
			missed := r.sent()[:d.passed] // it began after them
			joining := slices.ContainsFunc(missed, func(s *scripted.Sent) bool { return r.sentAt(s) > r.before(1).at })
			a.claim(d.passed > 0 && len(r.end().member(name).skipped) > 0,
				fmt.Sprintf("A group without committed offsets begins where auto.offset.reset says. %s missed %s%s.", name, count(d.passed, "record"), when(joining, ", also those that were sent while it joined")),
				name+": "+d.String())
		}
		a.claim(committed, "Now both groups have committed offsets. auto.offset.reset does not apply to their next start.", "")
	},
}
