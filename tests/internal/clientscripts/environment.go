package clientscripts

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"trial/sim/simtest"
)

// topics are those of the scripts. Java's player sends its results to the last one.
var topics = []simtest.Topic{
	{Name: "orders"}, {Name: "out"}, {Name: "wide", Partitions: 3}, {Name: "wide2", Partitions: 3}, {Name: "even", Partitions: 4}, {Name: "results"},
}

// testVerbs are the steps that the test takes, while the player sleeps for testStep.
var testVerbs = []string{"load", "load-txn", "fault", "peer", "peer-has", "peer-close", "log"}

const testStep = 2 * time.Second

// environment is what surrounds a player: the input, the faults, and another member of its group.
type environment struct {
	c       *simtest.Cluster
	script  Script
	extra   int // bytes that the simulated producers add to each record
	shop    *simtest.Producer
	txns    *simtest.TransactionalProducer
	peer    *simtest.GroupConsumer
	auditor *simtest.Consumer
}

// FollowProgram takes the test's steps for a player that is a program, and returns all results. The program prints
// "step N" after each step, and at its end sends its results to the topic "results", separated by semicolons.
func (s Script) FollowProgram(c *simtest.Cluster, app *simtest.Program) []string {
	seen := s.follow(c, app.Lines(`^step (.*)`), 0)
	reader := c.Consumer("reader", "results")
	c.Await(reader.Delivered(1))
	return merge(strings.Split(reader.Records()[0].Value, ";"), seen)
}

// follow takes the test's steps as the player reaches them, and returns their results by index.
func (s Script) follow(c *simtest.Cluster, steps *simtest.Effects, extra int) map[int]string {
	e := environment{c: c, script: s, extra: extra, shop: c.Producer("shop")}
	seen := map[int]string{}
	for i, step := range s.Calls {
		number := strconv.Itoa(i + 1)
		c.AwaitWithin(time.Hour, simtest.That("the end of step "+number+", "+step, func() bool { return steps.Count(number) > 0 }))
		if result := e.take(parseCall(step), number); result != "" {
			seen[i] = result
		}
	}
	return seen
}

func merge(results []string, seen map[int]string) []string {
	for i, result := range seen {
		results[i] = result
	}
	return results
}

// take takes a step if it is for the test. It returns "" unless the step observes something.
func (e *environment) take(step call, number string) string {
	switch step.verb {
	case "load":
		topic := step.setting("topic", "orders")
		for n := range step.number(0, 10) {
			e.shop.SendTo(topic, n%e.c.Partitions(topic), "", value(n, step.number(1, 100)-e.extra))
		}
	case "load-txn":
		e.loadTransaction(step)
	case "fault":
		e.c.Fault(step.text)
	case "stop-soon":
		e.c.RunFor(5 * time.Second)
		e.c.Fault("stop app-1 for 600s")
	case "peer":
		e.peer = e.c.GroupConsumer("peer-"+number, "g", "orders", consumerOptions(e.script.Protocol, step))
	case "peer-has":
		return strconv.Itoa(len(e.peer.Assignment()))
	case "peer-close":
		e.peer.Close()
	case "log":
		return e.readLog()
	}
	return ""
}

func (e *environment) loadTransaction(step call) {
	if e.txns == nil {
		e.txns = e.c.TransactionalProducer("bank", "bank")
	}
	e.txns.Begin()
	var last *simtest.Sent
	for n := range step.number(0, 10) {
		last = e.txns.Send("orders", "", value(n, step.number(1, 100)-e.extra))
	}
	e.c.Await(simtest.That("the transaction's records", last.Done))
	end := e.txns.Commit
	if step.setting("end", "commit") == "abort" {
		end = e.txns.Abort
	}
	e.c.Await(end().Settled())
}

// readLog returns the numbers of the records in the topic "out" as ranges, such as "0..4 7..7 5..6".
func (e *environment) readLog() string {
	if e.auditor == nil {
		e.auditor = e.c.Consumer("auditor", "out")
	}
	e.c.RunFor(time.Second)
	var numbers []int
	for _, r := range e.auditor.Records() {
		n, err := strconv.Atoi(strings.TrimRight(r.Value, "x"))
		e.c.Must(err)
		numbers = append(numbers, n)
	}
	var ranges []string
	for len(numbers) > 0 {
		n := 1
		for n < len(numbers) && numbers[n] == numbers[0]+n {
			n++
		}
		ranges, numbers = append(ranges, fmt.Sprint(numbers[0], "..", numbers[n-1])), numbers[n:]
	}
	return list(ranges)
}

// value returns a record's value, which begins with its number.
func value(n, size int) string {
	number := strconv.Itoa(n)
	return number + strings.Repeat("x", size-len(number))
}
