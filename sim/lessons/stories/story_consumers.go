package stories

import "fmt"

var consumers = Story{
	Name:     "consumers",
	Title:    "Four partitions, and one to five consumers",
	Question: "A topic has four partitions. Which consumer reads which partitions if a group has one, two, four and five consumers?",
	Lesson:   "A partition has exactly one consumer of a group. With more consumers than partitions, some are idle.",
	Settings: []string{"group.protocol=consumer", "partition.assignment.strategy=cooperative-sticky"},
	Hints:    []string{"Close c1. Which consumer takes over?", "Give the topic more partitions."},
	length:   44,
	script: `
topic orders partitions=4 replicas=3 min.insync.replicas=2
# 1s shop sends {shop rate} records a second. One consumer starts.
do 1s producer shop topic=orders rate=10 keys=anna,ben,eva,mia records=400
do 1s consumer c1 group.id=billing topics=orders auto.offset.reset=earliest
# 10s A second consumer starts[usual:, and joins the group].
do 10s consumer c2 group.id=billing topics=orders auto.offset.reset=earliest
# 18s A third and a fourth one start.
do 18s consumer c3 group.id=billing topics=orders auto.offset.reset=earliest
do 18s consumer c4 group.id=billing topics=orders auto.offset.reset=earliest
# 32s A fifth one starts.
do 32s consumer c5 group.id=billing topics=orders auto.offset.reset=earliest
`,
	answer: func(r *Run, a *Answer) {
		a.row("consumers", "c1", "c2", "c3", "c4", "c5")
		for i := 1; i <= 4; i++ {
			p := r.before(i)
			cells := []any{len(p.members), "", "", "", "", ""}
			for k := range p.members {
				cells[k+1] = p.members[k].partitions()
			}
			a.row(cells...)
		}
		var idle []string
		for _, m := range r.end().members {
			if len(m.owns) == 0 {
				idle = append(idle, m.name)
			}
		}
		a.claim(len(idle) == 1 && r.end().shared("orders", "c1", "c2", "c3", "c4", "c5"), "The table has the partitions of each consumer. A partition has exactly one consumer of a group, so "+list(idle)+" is idle.",
			"At the end "+count(len(idle), "consumer")+" had no partition.")
		d := r.deliveries("c1")
		a.claim(d.allOnce(), fmt.Sprintf("All %d records were processed once", d.sent)+when(r.revoked(r.end().member("c1").group, 0) > 0, ", although partitions moved")+".", d.String())
	},
}
