package stories

import (
	"cmp"
	"fmt"
	"slices"

	"trial/clock"
	"trial/engine/kafka/view"
	"trial/internal/data/xslices"
	"trial/sim/cluster/scripted"
)

var poison = Story{
	Name:     "poison-record",
	Title:    "A record that always fails",
	Question: "The consumers of a share group cannot process one record, however often they try. Does it block its partition, and where does it end?",
	Lesson:   "A share group delivers a released record again, up to share.delivery.count.limit. Then it archives the record and writes a dead letter. Other records pass it.",
	Settings: []string{"share.delivery.count.limit=2", "on.failure=reject", "errors.deadletterqueue.topic.name="},
	Hints:    []string{"Send another record with the value poison.", "Let s1 reject its records."},
	length:   30,
	script: `
set share.coordinator.state.topic.num.partitions=3
topic orders partitions=1 replicas=3 min.insync.replicas=2
topic dlq.orders partitions=1 replicas=3 min.insync.replicas=2 errors.deadletterqueue.group.enable=true
do 1s config group shipping share.auto.offset.reset=earliest errors.deadletterqueue.topic.name=dlq.orders errors.deadletterqueue.copy.record.enable=true
# 2s s1 and s2 start in the share group shipping. They need {s1 time 0ms s} for a record, and {s1 on.failure release} one that fails.
do 2s share-consumer s1 group.id=shipping topics=orders time=300ms max.poll.records=1 share.acquire.mode=record_limit fails=poison
do 2s share-consumer s2 group.id=shipping topics=orders time=300ms max.poll.records=1 share.acquire.mode=record_limit fails=poison
# 15s shop sends {shop rate} records a second.
do 15s producer shop topic=orders rate=3 records=30
# 18s shop sends a record with the value poison.
do 18s send shop orders key=anna value=poison
`,
	answer: func(r *Run, a *Answer) {
		tries, last := r.triesOf("poison")
		a.row("delivery", "at", "to", "result")
		for _, t := range tries {
			a.row(t.Deliveries, seconds(clock.Duration(t.At)), t.consumer, cmp.Or(t.result, "open"))
		}
		ended := last.State == view.ShareArchived || last.State == view.ShareArchiving
		observed := "The record was delivered " + count(len(tries), "time") + "."
		if last.Cause == view.ShareRejected {
			a.claim(ended, "A consumer rejected the record, so the leader archived it at once. That is right for an error that a retry cannot cure.", observed)
		} else {
			a.claim(ended && last.AtLimit && last.Cause == view.ShareReleased && len(tries) == int(last.Deliveries),
				"A released record is delivered again, without a pause. After "+count(len(tries), "attempt")+" (share.delivery.count.limit) the leader archived it.", observed)
		}
		d := r.deliveries("s1")
		a.claim(ended && d.once == d.sent-1 && d.once > 0, fmt.Sprintf("It did not block the partition: the %d other records were processed once.", d.once), d.String())
		if letters := int(r.endOffset("dlq.orders")); last.State == view.ShareArchived {
			a.claim(letters == 0, "The group has no dead-letter topic, so nothing shows that the record was not processed.", "")
		} else {
			a.claim(ended && letters == 1, "The leader wrote a dead letter to dlq.orders (errors.deadletterqueue.topic.name). Without this group config nothing shows that the record was not processed.",
				fmt.Sprintf("Dead letters in dlq.orders: %d.", letters))
		}
	},
}

// try is a delivery to a share consumer.
type try struct {
	scripted.ShareRecord
	consumer, result string
}

// triesOf returns the deliveries of the record with a value, and how the last one has ended.
func (r *Run) triesOf(value string) (tries []try, last view.ShareRecordsChanged) {
	for _, m := range r.end().members {
		for _, x := range m.received {
			if string(x.Value) == value {
				tries = append(tries, try{ShareRecord: x, consumer: m.name})
			}
		}
	}
	slices.SortStableFunc(tries, func(a, b try) int { return cmp.Compare(a.At, b.At) })
	for _, c := range r.facts.All(func(c view.ShareRecordsChanged) bool { return c.Cause != view.ShareFetched }) {
		if t := xslices.Find(tries, func(t *try) bool {
			return t.Partition == c.Partition.Partition && c.First <= t.Offset && t.Offset <= c.Last && t.Deliveries == c.Deliveries
		}); t != nil {
			t.result, last = string(c.Cause)+when(c.State == view.ShareArchived || c.State == view.ShareArchiving, " and archived"), c
		}
	}
	return tries, last
}

// endOffset returns the highest high watermark that a partition of a topic had during the story.
func (r *Run) endOffset(topic string) (end int64) {
	for _, moved := range r.facts.All(func(f view.HWMoved) bool { return f.Topic == topic }) {
		end = max(end, moved.To)
	}
	return end
}
