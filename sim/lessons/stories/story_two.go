package stories

import (
	"fmt"
	"strings"
)

var twoConsumers = Story{
	Name:     "two-consumers",
	Title:    "One producer with one consumer, and with two",
	Question: "A producer sends 30 records a second, and a consumer needs 50 ms for each. Does a second consumer help?",
	Lesson:   "Two consumers of a group share the partitions and their work. Each key still has one consumer, so its order is kept.",
	Settings: []string{"time=20ms", "max.poll.records=500"},
	Hints:    []string{"Add a third consumer. Does it help, too?"},
	length:   45,
	script: `
topic orders partitions=2 replicas=3 min.insync.replicas=2
# 1s shop sends {shop rate} records a second. c1 needs {c1 time 0ms s} for each.
do 1s producer shop topic=orders rate=30 keys=anna,ben,eva,mia
do 1s consumer c1 group.id=billing topics=orders auto.offset.reset=earliest time=50ms max.poll.records=20
# 20s A second consumer starts[usual:, and joins the group].
do 20s consumer c2 group.id=billing topics=orders auto.offset.reset=earliest time=50ms max.poll.records=20
`,
	answer: func(r *Run, a *Answer) {
		a.row("until", "c1 owns", "processed", "c2 owns", "processed", "waiting")
		for i := 1; i < 3; i++ {
			p := r.before(i)
			cells := []any{p.when()}
			for _, m := range p.members {
				cells = append(cells, strings.Join(m.owns, " "), len(m.worked))
			}
			for len(cells) < 5 {
				cells = append(cells, "")
			}
			a.row(append(cells, r.lag(p))...)
		}
		one, two := r.before(1), r.before(2)
		alone, both := r.lag(one), r.lag(two)
		shared := two.shared("orders", "c1", "c2") && len(two.member("c1").worked) > len(one.member("c1").worked) && len(two.member("c2").worked) > 0
		busy := one.member("c1").working > 0 && alone*10 > len(one.member("c1").worked)
		a.claim(shared && busy && both < alone, fmt.Sprintf("Alone, c1 fell behind by %d records. Two consumers share the partitions, and %d are left.", alone, both),
			fmt.Sprintf("%s waited with one consumer, and %d with two.", count(alone, "record"), both))
		ordered := r.inOrder("c1")
		a.claim(shared && ordered, "Each partition still has one consumer, so the records of a key are processed in their order. There is no order between two partitions.",
			when(!ordered, "The records of some key were not processed in their order."))
	},
}
