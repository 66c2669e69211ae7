package simtest

import (
	"fmt"
	"slices"
	"strings"
	"sync"

	"trial/sim/service/promise"
)

// topicEffects says which records are effects.
type topicEffects struct {
	name string
	id   func(Record) string
}

// Topic returns the records of a topic as effects, as a consumer with isolation.level=read_committed gets them. id says which
// record has caused one. This requires each order once among the invoices:
//
//	c.Topic("invoices", simtest.Field("order")).Once(c.Acked("orders").By(simtest.Key))
//
// An id that is a JSON array, such as ["a","b"], makes the record an effect of each element, unless a record has that id itself.
// The consumer runs on the node reader-TOPIC, with - in place of dots.
func (c *Cluster) Topic(name string, id func(Record) string) *Effects {
	c.script.call(c, "Topic %s", name)
	e := &Effects{c: c, name: name}
	e.topic = &topicEffects{name, id}
	e.read(name, id)
	c.mu.Lock()
	defer c.mu.Unlock()
	c.effects = append(c.effects, e)
	return e
}

// OrDeadLetter counts the records of a dead-letter topic as effects, too. It returns e. A letter that a broker has written for a
// share group names its record, so id is not called for it. It counts only if the record has no other effect.
// Each record in that topic counts, whoever has sent it, so it must not be the input.
func (e *Effects) OrDeadLetter(topic string, id func(Record) string) *Effects {
	e.c.script.call(e.c, "%s or dead letters in %s", e.name, topic)
	e.read(topic, id)
	return e
}

func (e *Effects) read(topic string, id func(Record) string) {
	c := e.c
	defer c.own()()
	name := "reader-" + strings.ReplaceAll(topic, ".", "-")
	for n := 2; c.stage.Up(name); n++ {
		name = fmt.Sprint("reader-", n, "-", strings.ReplaceAll(topic, ".", "-"))
	}
	r, err := promise.NewReader(c.stage, name, func(r promise.Record) {
		e.mu.Lock()
		defer e.mu.Unlock()
		if place := promise.LetterFor(r); place != "" {
			e.log.AddRecord(place, r)
			return
		}
		e.log.AddRecord(id(Record(r)), r)
	})
	c.must(err)
	r.Add(topic)
	e.readers = append(e.readers, r)
}

// Requests records the requests that the test sends to a service, so that checks can require an effect for each accepted one.
type Requests struct {
	c *Cluster

	mu       sync.Mutex
	accepted Records
}

// Requests returns an empty list of requests.
func (c *LiveCluster) Requests() *Requests { return &Requests{c: c.Cluster} }

// Add records the status of a response that has just arrived. id is the key and the value of the request's record. All
// goroutines may call it.
func (q *Requests) Add(id string, status int) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if now := q.c.Now(); status/100 == 2 {
		r := promise.Request{Number: len(q.accepted), From: "the test", Key: id, Body: id, Sent: now, Answered: now, Status: status}
		q.accepted = append(q.accepted, Record(r.Record()))
	}
}

// Accepted returns the requests that got a status of 2xx, as records. Use it with AtLeastOnce: other requests may have an
// effect, too.
func (q *Requests) Accepted() Records {
	q.mu.Lock()
	defer q.mu.Unlock()
	return slices.Clone(q.accepted)
}
