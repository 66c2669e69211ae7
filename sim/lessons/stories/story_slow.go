package stories

var slowHandler = Story{
	Name:     "slow-handler",
	Title:    "A handler takes too long",
	Question: "A consumer needs a second for each record, and a poll returns up to 500 of them. Why does it process the same records again and again?",
	Lesson:   "A consumer that does not call poll within max.poll.interval.ms leaves its group. Its commit fails, and the work begins again.",
	Settings: []string{"max.poll.records=10", "max.poll.interval.ms=300000"},
	Hints:    []string{"Make the handler quicker: set c1 time=100ms."},
	expects:  []string{pollTimeouts},
	length:   100,
	script: `
topic orders partitions=1 replicas=3 min.insync.replicas=2
# 1s shop sends {shop records} records.
do 1s producer shop topic=orders rate=30 records=60
# 5s c1 starts with max.poll.interval.ms={c1 max.poll.interval.ms} and max.poll.records={c1 max.poll.records 500}.
do 5s consumer c1 group.id=billing topics=orders auto.offset.reset=earliest time=1s max.poll.interval.ms=30000
`,
	answer: func(r *Run, a *Answer) {
		d, worked, committed := r.deliveries("c1"), len(r.worked("c1")), r.committed("c1")
		a.row("records", "processed", "different ones", "committed offset")
		a.row(d.sent, worked, d.once+d.more, committed)
		if !r.end().member("c1").pollTimedOut {
			a.claim(d.more == 0, "c1 called poll in time, and processed no record twice. It has processed "+count(d.once, "record")+" so far.", d.String())
			return
		}
		a.claim(d.more > 0, "A consumer must call poll within max.poll.interval.ms. c1 was still processing "+count(r.firstRepeat("c1"), "record")+", so it left the group, and could not commit its offsets. Then it joined again and started with the same records.",
			"c1 did not call poll within max.poll.interval.ms, and left the group. "+d.String())
		a.claim(true, "Get fewer records at a time (max.poll.records), allow more time, or make the handler quicker.", "")
	},
}

// firstRepeat returns how many records a consumer had processed since a record when it processed that record again. It is
// 0 if no record was processed twice.
func (r *Run) firstRepeat(consumer string) int {
	at := map[string]int{}
	for i, x := range r.worked(consumer) {
		if first, again := at[string(x.Value)]; again {
			return i - first
		}
		at[string(x.Value)] = i
	}
	return 0
}
