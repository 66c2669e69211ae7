package stories

import "fmt"

var groups = Story{
	Name:     "groups",
	Title:    "Two groups that each receive everything",
	Question: "The services billing and stock both need all orders. Do they take records away from each other?",
	Lesson:   "Reading removes nothing. Each group has its own offsets, and receives every record.",
	Settings: []string{"group.id=all"},
	Hints:    []string{"Start a third group."},
	length:   25,
	script: `
topic orders partitions=4 replicas=3 min.insync.replicas=2
# 1s shop sends {shop records} records.
do 1s producer shop topic=orders rate=20 keys=anna,ben,eva,mia records=200
# 2s billing-1 and billing-2 start with group.id={billing-1 group.id}, and stock-1 with group.id={stock-1 group.id}.
do 2s consumer billing-1 group.id=billing topics=orders auto.offset.reset=earliest
do 2s consumer billing-2 group.id=billing topics=orders auto.offset.reset=earliest
do 2s consumer stock-1 group.id=stock topics=orders auto.offset.reset=earliest
`,
	answer: func(r *Run, a *Answer) {
		a.row("consumer", "group.id", "partitions", "processed")
		end := r.end()
		for _, m := range end.members {
			a.row(m.name, m.group, m.partitions(), len(m.worked))
		}
		billing, stock := r.deliveries("billing-1"), r.deliveries("stock-1")
		members := []string{"billing-1", "billing-2"}
		if end.member("billing-1").group == end.member("stock-1").group {
			members = append(members, "stock-1")
			a.claim(billing.allOnce(), "With one group.id the services share the "+count(billing.sent, "record")+": only one consumer gets each of them.", billing.String())
		} else {
			a.claim(billing.allOnce() && stock.allOnce(), fmt.Sprintf("Each group processed all %d records once. Reading removes nothing: a group only stores its own offsets.", billing.sent),
				"billing: "+billing.String()+" stock: "+stock.String())
		}
		a.claim(end.shared("orders", members...) && len(end.member("billing-1").owns) > 0 && len(end.member("billing-2").owns) > 0, "Within a group the consumers share the partitions.", "")
	},
}
