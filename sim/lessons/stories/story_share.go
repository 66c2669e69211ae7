package stories

import (
	"fmt"

	"trial/internal/data/xslices"
)

var shareConsumers = Story{
	Name:     "share-consumers",
	Title:    "Five share consumers on four partitions",
	Question: "A topic has four partitions, and gets more records than four consumers can process. Does a fifth one help in a consumer group? And in a share group?",
	Lesson:   "In a share group several consumers read one partition, and each record is locked for one of them. All five work, but records lose their order.",
	Settings: []string{"time=50ms", "max.poll.records=500", "share.acquire.mode=batch_optimized"},
	Hints:    []string{"Add a sixth consumer to each group.", "Pause s1. When do the others get its records?"},
	length:   45,
	script: `
set share.coordinator.state.topic.num.partitions=3
topic orders partitions=4 replicas=3 min.insync.replicas=2
do 1s config group shipping share.auto.offset.reset=earliest
# 2s c1 to c5 start in the consumer group billing, and s1 to s5 in the share group shipping. Each needs {s1 time 0ms s} for a record.
do 2s consumer c1 group.id=billing topics=orders auto.offset.reset=earliest time=100ms max.poll.records=5
do 2s consumer c2 group.id=billing topics=orders auto.offset.reset=earliest time=100ms max.poll.records=5
do 2s consumer c3 group.id=billing topics=orders auto.offset.reset=earliest time=100ms max.poll.records=5
do 2s consumer c4 group.id=billing topics=orders auto.offset.reset=earliest time=100ms max.poll.records=5
do 2s consumer c5 group.id=billing topics=orders auto.offset.reset=earliest time=100ms max.poll.records=5
do 2s share-consumer s1 group.id=shipping topics=orders time=100ms max.poll.records=5 share.acquire.mode=record_limit
do 2s share-consumer s2 group.id=shipping topics=orders time=100ms max.poll.records=5 share.acquire.mode=record_limit
do 2s share-consumer s3 group.id=shipping topics=orders time=100ms max.poll.records=5 share.acquire.mode=record_limit
do 2s share-consumer s4 group.id=shipping topics=orders time=100ms max.poll.records=5 share.acquire.mode=record_limit
do 2s share-consumer s5 group.id=shipping topics=orders time=100ms max.poll.records=5 share.acquire.mode=record_limit
# 15s shop sends {shop rate} records a second.
do 15s producer shop topic=orders rate=46 keys=anna,ben,eva,mia records=1380
`,
	answer: func(r *Run, a *Answer) {
		a.row("consumer", "group", "partitions", "processed")
		end := r.end()
		for _, m := range end.members {
			a.row(m.name, m.group, m.partitions(), len(m.worked))
		}
		busy := func(consumer string) int {
			return xslices.Count(end.group(consumer), func(m member) bool { return len(m.worked) > 0 })
		}
		owned, shared := r.deliveries("c1"), r.deliveries("s1")
		a.claim(busy("c1") == 4 && end.shared("orders", "c1", "c2", "c3", "c4", "c5"),
			"In billing a partition has one consumer, so the fifth one is idle.", "In billing, "+count(busy("c1"), "consumer")+" processed records.")
		a.claim(busy("s1") == 5 && shared.more == 0,
			"In shipping several consumers read one partition, and its leader locks each record for one of them. All five worked, and no record was processed twice.",
			"In shipping, "+count(busy("s1"), "consumer")+" processed records. "+shared.String())
		waiting := fmt.Sprintf("At the end %s waiting in billing, and %d in shipping.", were(owned.never, "record"), shared.never)
		a.claim(owned.never > 0, waiting, fmt.Sprintf("At the end billing had processed %d of %s, and shipping %d.", owned.once+owned.more, count(owned.sent, "record"), shared.once+shared.more))
		a.claim(r.inOrder("c1") && r.overtaken("s1") > 0,
			"The price is the order. billing processed the records of each key in order. In shipping "+were(r.overtaken("s1"), "record")+" finished after a later one with the same key.",
			fmt.Sprintf("Records that were finished after a later one with the same key: %d in shipping.", r.overtaken("s1")))
	},
}

// overtaken returns how many records a share group has finished after a later record with the same key.
func (r *Run) overtaken(consumer string) (n int) {
	latest := map[string]int64{}
	for _, x := range r.worked(consumer) {
		key := fmt.Sprint(x.Partition, " ", x.Key)
		if x.Offset < latest[key] {
			n++
		}
		latest[key] = max(latest[key], x.Offset)
	}
	return n
}
