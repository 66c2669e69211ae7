package stories

import "fmt"

var protocols = Story{
	Name:     "cooperative",
	Title:    "Eager and cooperative rebalances",
	Question: "A third consumer joins a group with six partitions. How many partitions must the other two give back?",
	Lesson:   "In an eager rebalance all consumers give back everything. Cooperative ones, and the protocol of KIP-848, move only what must move.",
	Settings: []string{"group.protocol=classic"},
	Hints:    []string{"Add a fourth consumer to each group."},
	length:   32,
	script: `
topic orders partitions=6 replicas=3 min.insync.replicas=2
do 1s producer shop topic=orders rate=5
# 1s Three groups with two consumers each: eager has partition.assignment.strategy={eager-1 partition.assignment.strategy range}, sticky has {sticky-1 partition.assignment.strategy}, and new has group.protocol={new-1 group.protocol}.
do 1s consumer eager-1 group.id=eager topics=orders auto.offset.reset=earliest
do 1s consumer eager-2 group.id=eager topics=orders auto.offset.reset=earliest
do 1s consumer sticky-1 group.id=sticky topics=orders auto.offset.reset=earliest partition.assignment.strategy=cooperative-sticky
do 1s consumer sticky-2 group.id=sticky topics=orders auto.offset.reset=earliest partition.assignment.strategy=cooperative-sticky
do 1s consumer new-1 group.id=new topics=orders auto.offset.reset=earliest group.protocol=consumer
do 1s consumer new-2 group.id=new topics=orders auto.offset.reset=earliest group.protocol=consumer
# 18s A third consumer starts for each group.
do 18s consumer eager-3 group.id=eager topics=orders auto.offset.reset=earliest
do 18s consumer sticky-3 group.id=sticky topics=orders auto.offset.reset=earliest partition.assignment.strategy=cooperative-sticky
do 18s consumer new-3 group.id=new topics=orders auto.offset.reset=earliest group.protocol=consumer
`,
	answer: func(r *Run, a *Answer) {
		a.row("group", "given back", "first consumer", "second", "third")
		back, settled := map[string]int{}, map[string]bool{}
		for _, name := range []string{"eager", "sticky", "new"} {
			back[name] = r.revoked(name, r.before(1).at)
			settled[name] = r.before(1).shared("orders", name+"-1", name+"-2") && r.end().shared("orders", name+"-1", name+"-2", name+"-3")
			cells := []any{name, back[name]}
			for _, m := range r.end().group(name + "-1") {
				cells = append(cells, m.partitions())
			}
			a.row(cells...)
		}
		onlyMoved := func(name string) bool {
			return settled[name] && back[name] > 0 && back[name] == len(r.end().member(name+"-3").owns)
		}
		a.claim(settled["eager"] && back["eager"] == 6, "In an eager rebalance all consumers give back all partitions. No consumer reads until the new assignment arrives.", "eager gave back "+count(back["eager"], "partition")+".")
		a.claim(onlyMoved("sticky") && onlyMoved("new") && r.classic("sticky-1") && !r.classic("new-1"), "With the cooperative assignor, and with the new protocol (KIP-848), they give back only the partitions that move, and keep reading the others.",
			fmt.Sprintf("sticky gave back %d, and new %d.", back["sticky"], back["new"]))
	},
}
