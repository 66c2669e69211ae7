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

// Topic treats the records in an output topic as side effects, reading them with isolation.level=read_committed. For
// each output record, id returns the id of the input record that caused it. This requires exactly one invoice per
// order:
//
//	c.Topic("invoices", simtest.Field("order")).Once(c.Acked("orders").By(simtest.Key))
//
// If the id is a JSON array, such as ["a","b"], the output counts for each element, unless an input record has that
// very id. The reader runs on the node reader-TOPIC, with dots in the topic name replaced by dashes.
func (c *Cluster) Topic(name string, id func(Record) string) *Effects {
	c.call("Topic %s", name)
	e := &Effects{c: c, name: name}
	e.topic = &topicEffects{name, id}
	e.read(name, id)
	c.mu.Lock()
	defer c.mu.Unlock()
	c.effects = append(c.effects, e)
	return e
}

// OrDeadLetter also counts the records in a dead-letter topic as effects, and returns e. Every record in that topic
// counts, whoever produced it, so it must not be the input topic. A dead letter that a broker wrote for a share group
// already identifies its source record, so id isn't called for it. Such a letter counts only if the record produced no
// other effect.
func (e *Effects) OrDeadLetter(topic string, id func(Record) string) *Effects {
	e.c.call("%s or dead letters in %s", e.name, topic)
	e.read(topic, id)
	return e
}

func (e *Effects) read(topic string, id func(Record) string) {
	c := e.c
	defer c.own()()
	r, err := promise.NewReader(c.stage, c.readerName(topic), func(r promise.Record) {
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

// readerName returns an unused name for the node of a consumer that reads a topic for a check.
func (c *Cluster) readerName(topic string) string {
	topic = strings.ReplaceAll(topic, ".", "-")
	name := "reader-" + topic
	for n := 2; c.stage.Up(name); n++ {
		name = fmt.Sprint("reader-", n, "-", topic)
	}
	return name
}

// Requests records the requests that the test sends to a service, so that checks can require an effect for each accepted one.
type Requests struct {
	c *Cluster

	mu       sync.Mutex
	accepted Records
}

// Requests returns a new, empty recorder for requests to a service.
func (c *LiveCluster) Requests() *Requests { return &Requests{c: c.Cluster} }

// Add records the status of a response that has just arrived. id is the key and the value of the request's record. All
// goroutines may call it. To check the order of requests, use Begin instead.
func (q *Requests) Add(id string, status int) {
	q.add(promise.Request{Key: id, Body: id, Sent: q.c.Now(), Status: status})
}

// Begin records that a request with a key is about to be sent. Call the returned function with the status of the
// response. If you retry the request, call Begin only before the first attempt. [Effects.InOrderByKey] then requires
// that it takes effect after all requests with that key that had succeeded before Begin. id is the value of its record.
func (q *Requests) Begin(key, id string) (answered func(status int)) {
	q.mu.Lock()
	defer q.mu.Unlock()
	order := promise.Ordering{OrderKey: key, Began: q.c.Now(), Earlier: len(q.accepted)}
	return func(status int) {
		q.add(promise.Request{Key: key, Body: id, Sent: order.Began, Status: status, Ordering: order})
	}
}

func (q *Requests) add(r promise.Request) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if r.Status/100 == 2 {
		r.Number, r.From, r.Answered = len(q.accepted), "the test", q.c.Now()
		q.accepted = append(q.accepted, Record(r.Record()))
	}
}

// Accepted returns the requests that got a 2xx status, as records. Check them with AtLeastOnce, because failed requests
// may have had an effect too.
func (q *Requests) Accepted() Records {
	q.mu.Lock()
	defer q.mu.Unlock()
	return slices.Clone(q.accepted)
}
