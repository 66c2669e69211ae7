package clientscripts

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"trial/client"
	"trial/sim/cluster/run"
	"trial/sim/simtest"
)

// Config is the cluster of the scripts.
var Config = simtest.Config{Topics: topics, Seeds: 1, Idle: true}

// checkerBytes is what a simulated producer adds to each record in simtest.Run. Values are shorter by as much, so that
// the records have the sizes of Java's.
const checkerBytes = 32

// Play plays a script on the simulated clients, and returns its results.
func (s Script) Play(t *testing.T) (results []string) {
	simtest.Run(t, Config, func(c *simtest.Cluster) {
		steps := c.Effects("steps")
		var own []string
		c.Service("app", 1, func(p *simtest.Process) error {
			player := player{c: c, p: p, protocol: s.Protocol}
			report := func(result string) {
				if len(own) < len(s.Calls) {
					own = append(own, result)
					steps.Add(strconv.Itoa(len(own)))
				}
			}
			defer report("woken")
			for _, text := range s.Calls {
				step, began := parseCall(text), c.Now()
				report(player.play(step))
				player.took = c.Now() - began
				if slices.Contains(testVerbs, step.verb) {
					p.Sleep(testStep)
				}
			}
			return nil
		})
		seen := s.follow(c, steps, checkerBytes)
		results = merge(own, seen)
	})
	return results
}

// player is the counterpart of tests/platforms/kafka/gotests/testdata/ScriptPlayer.java.
type player struct {
	c        *simtest.Cluster
	p        *simtest.Process
	protocol client.Protocol
	took     time.Duration // the step before

	in       *simtest.GroupConsumer
	first    int64    // offset of the first record of the latest poll with records
	assigned int      // partitions that OnAssigned has got
	events   []string // calls of the rebalance listener

	plain *simtest.Producer
	txns  *simtest.TransactionalProducer
	sent  []*simtest.Sent
}

func (s *player) play(step call) string {
	switch step.verb {
	case "sleep":
		s.p.Sleep(step.seconds())
	case "took":
		return s.took.Round(time.Second / 10).String()

	case "consumer":
		s.in = s.p.GroupConsumer("g", "orders", consumerOptions(s.protocol, step), s.listen)
	case "poll":
		n := s.poll(step.seconds())
		return resultOf(s.in.Err(), n)
	case "polls", "count":
		return s.pollFor(step)
	case "poll-on":
		n := 0
		for n == 0 {
			s.p.Sleep(time.Second)
			n = s.poll(time.Second)
		}
		return resultOf(s.in.Err(), n)
	case "first":
		return fmt.Sprint(s.first)
	case "owned":
		return fmt.Sprint(len(s.in.Assignment()), s.assigned)
	case "has":
		return strconv.Itoa(len(s.in.Assignment()))
	case "events":
		events := s.events
		s.events = nil
		return list(events)
	case "seek":
		return resultOf(s.in.SeekToCommitted().Err(), "ok")
	case "commit":
		return resultOf(s.in.Commit().Err(), "ok")
	case "close":
		s.in.Close()

	case "producer":
		s.plain, s.txns = s.p.Producer(producerOptions(step)), nil
		s.p.Sleep(time.Second)
	case "txn-producer":
		s.txns = s.p.TransactionalProducer("t", producerOptions(step))
		s.p.Sleep(5 * time.Second) // Java waits in initTransactions
	case "send":
		s.send(step)
	case "await":
		s.c.AwaitWithin(time.Hour, simtest.That("all results", func() bool {
			return !slices.ContainsFunc(s.sent, func(r *simtest.Sent) bool { return !r.Done() })
		}))
		return s.outcomes()
	case "sent":
		return s.outcomes()
	case "partitions":
		var partitions []int
		for _, r := range s.sent {
			partitions = append(partitions, r.Partition())
		}
		if step.text == "distinct" {
			slices.Sort(partitions)
			return strconv.Itoa(len(slices.Compact(partitions)))
		}
		return runs(partitions)
	case "begin":
		s.txns.Begin()
	case "send-offsets":
		return resultOf(s.txns.SendOffsets(s.in).Err(), "ok")
	case "commit-txn":
		return commitResult(s.txns.Commit())
	case "abort-txn":
		if !s.txns.Abort().OK() {
			return "failed"
		}
	case "close-producer":
		if s.txns != nil {
			s.txns.Close()
		} else {
			s.plain.Close()
		}

	default:
		if !slices.Contains(testVerbs, step.verb) && step.verb != "stop-soon" {
			s.c.Fatalf("unknown step %s", step.verb)
		}
	}
	return "ok"
}

// listen notes the calls of the rebalance listener that have partitions.
func (s *player) listen(cfg *simtest.GroupConfig) {
	note := func(what string, parts []client.TopicPartition) {
		if len(parts) > 0 {
			s.events = append(s.events, fmt.Sprint(what, len(parts)))
		}
	}
	cfg.OnAssigned = func(parts []client.TopicPartition) {
		s.assigned += len(parts)
		note("assigned", parts)
	}
	cfg.OnRevoked = func(parts []client.TopicPartition, then func()) {
		note("revoked", parts)
		then()
	}
	cfg.OnLost = func(parts []client.TopicPartition, then func()) {
		note("lost", parts)
		then()
	}
}

func (s *player) poll(timeout time.Duration) int {
	records := s.in.Poll(timeout)
	if len(records) > 0 {
		s.first = records[0].Offset
	}
	return len(records)
}

// pollFor polls for some time, and returns the sizes of the polls with records, or their sum.
func (s *player) pollFor(step call) string {
	var sizes []int
	sum := 0
	for end := s.c.Now() + step.seconds(); s.c.Now() < end; {
		n := s.poll(end - s.c.Now())
		if err := s.in.Err(); err != nil {
			return resultOf(err, nil)
		}
		if n > 0 {
			sizes, sum = append(sizes, n), sum+n
		}
	}
	if step.verb == "count" {
		return strconv.Itoa(sum)
	}
	return runs(sizes)
}

func (s *player) send(step call) {
	for range step.number(0, 1) {
		n := len(s.sent)
		key := strings.ReplaceAll(step.setting("key", ""), "N", strconv.Itoa(n))
		topic, text := step.setting("topic", "out"), value(n, step.number(1, 100)-checkerBytes)
		if s.txns != nil {
			s.sent = append(s.sent, s.txns.Send(topic, key, text))
		} else {
			s.sent = append(s.sent, s.plain.Send(topic, key, text))
		}
	}
}

// outcomes returns the results of all sends so far.
func (s *player) outcomes() string {
	s.p.Sleep(time.Millisecond) // a simulated Send reports even an immediate error in a later event
	var outcomes []string
	for _, r := range s.sent {
		if r.Done() {
			outcomes = append(outcomes, resultOf(r.Err(), "acked"))
		} else {
			outcomes = append(outcomes, "open")
		}
	}
	return runs(outcomes)
}

// commitResult is for the commit of a transaction, for which Java wraps most errors. A timeout stands out, because the
// application may repeat the call.
func commitResult(o *simtest.Operation) string {
	switch {
	case o.OK():
		return "ok"
	case errors.Is(o.Err(), kerr.RequestTimedOut) && !errors.Is(o.Err(), client.ErrMustAbort) && !errors.Is(o.Err(), client.ErrFenced):
		return kerr.RequestTimedOut.Message
	}
	return "failed"
}

// exceptions names the errors that have no Kafka error code, or another name in Java's player.
var exceptions = []struct {
	name string
	errs []error
}{
	{"KafkaException", []error{kerr.CorruptMessage, client.ErrMustAbort}},
	{"CommitFailedException", []error{run.ErrNotInGroup, kerr.UnknownMemberID, kerr.IllegalGeneration, kerr.StaleMemberEpoch}},
	{"NoOffsetForPartitionException", []error{client.ErrNoOffset}},
	{"ABORTED", []error{client.ErrAborted}},
	{"MESSAGE_TOO_LARGE", []error{client.ErrRecordTooLarge}},
	{"REQUEST_TIMED_OUT", []error{client.ErrDeliveryTimeout, client.ErrBufferFull, client.ErrUnknownTopic, client.ErrTimeout}},
}

// resultOf returns the name of an error, or else a value.
func resultOf(err error, value any) string {
	if err == nil {
		return fmt.Sprint(value)
	}
	for _, e := range exceptions {
		if slices.ContainsFunc(e.errs, func(known error) bool { return errors.Is(err, known) }) {
			return e.name
		}
	}
	if code, hasCode := errors.AsType[*kerr.Error](err); hasCode {
		return code.Message
	}
	return err.Error()
}
