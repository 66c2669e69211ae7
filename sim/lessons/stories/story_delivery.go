package stories

import "trial/checks/history"

var delivery = Story{
	Name:     "delivery",
	Title:    "At most once, at least once, exactly once",
	Question: "Three services process the same orders, and each one crashes in the middle of its work. Which orders are missing, and which ones were processed twice?",
	Lesson:   "A service that commits before its work loses records in a crash. One that commits after it repeats some. A transaction for results and offsets avoids both.",
	Settings: []string{"max.poll.records=500"},
	Hints:    []string{"Kill a service once more."},
	length:   40,
	script: `
topic t partitions=1 replicas=3 min.insync.replicas=2
topic u partitions=1 replicas=3 min.insync.replicas=2
client exactly worker topics=2 input=1 output=1 promise=2 group=1 txn.id=1 group.session.ms=10000 max.poll=20
# 1s shop sends {shop records} orders.
do 1s producer shop topic=t rate=100 records=200
# 2s most {most commit after commits}. least {least commit after commits}. exactly writes results and offsets in one transaction.
do 2s consumer most group.id=most topics=t auto.offset.reset=earliest time=50ms max.poll.records=20 enable.auto.commit=false commit=before session.timeout.ms=10000
do 2s consumer least group.id=least topics=t auto.offset.reset=earliest time=50ms max.poll.records=20 enable.auto.commit=false commit=after session.timeout.ms=10000
# 6s All three are killed, and start again after 3 s. At 18 s the same happens again.
do 6s kill most, least, exactly for 3s
do 18s kill most, least, exactly for 3s
do 34s consumer reader group.id=reader topics=u auto.offset.reset=earliest isolation.level=read_committed
`,
	answer: func(r *Run, a *Answer) {
		a.row("service", "orders", "once", "never", "more than once")
		for _, name := range []string{"most", "least"} {
			d, commit := r.deliveries(name), r.setting(name, "commit", "after")
			a.row(name+map[string]string{"before": " (at most once)", "after": " (at least once)"}[commit], d.sent, d.once, d.never, d.more)
			if commit == "before" {
				a.claim(d.passed > 0 && d.more == 0, name+" continued after its committed offsets, and left out "+count(d.passed, "order")+" that it had not processed.", name+": "+d.String())
			} else {
				a.claim(d.more > 0 && d.passed == 0 && commit == "after", name+" started again at its committed offsets, and processed "+count(d.more, "order")+" more than once.", name+": "+d.String())
			}
		}
		exactly := r.results("reader")
		a.row("exactly (exactly once)", exactly.sent, exactly.once, exactly.never, exactly.more)
		a.claim(exactly.allOnce(), "exactly lost and repeated nothing (transactional.id, sendOffsetsToTransaction). This holds for results in Kafka, if their readers have isolation.level=read_committed. It does not hold for an e-mail or a payment.",
			"exactly, by the results that a reader with isolation.level="+r.setting("reader", "isolation.level", "")+" received: "+exactly.String())
	},
}

// results counts how many results of each record of the producers a consumer has read. A client of the plan wrote them.
func (r *Run) results(consumer string) (d deliveries) {
	times := map[history.RecordID]int{}
	for _, e := range r.history {
		if x := r.index.Record(e.Record); x != nil && e.Kind == history.Delivered && r.Recording.Name(e.Client) == consumer {
			times[x.From]++
		}
	}
	for _, s := range r.sent() {
		d.count(s, times[s.Record])
	}
	return d
}
