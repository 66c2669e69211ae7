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
	"trial/internal/data/xslices"
	"trial/sim/cluster/scripted"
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

	in       consumer
	member   *simtest.GroupConsumer // in, unless that has no group
	alone    *simtest.StandaloneConsumer
	first    simtest.Record // of the latest poll with records
	assigned int            // partitions that OnAssigned has got
	events   []string       // calls of the rebalance listener

	plain *simtest.Producer
	txns  *simtest.TransactionalProducer
	sent  []*simtest.Sent
}

// consumer has the calls of both kinds of consumers.
type consumer interface {
	Poll(time.Duration) []simtest.Record
	Err() error
	Close()
	AssignedPartitions() []simtest.TopicPartition
	Seek(simtest.TopicPartition, int64) error
	SeekToBeginning(...simtest.TopicPartition) error
	SeekToEnd(...simtest.TopicPartition) error
	Position(simtest.TopicPartition) (int64, error)
	BeginningOffsets(...simtest.TopicPartition) (map[simtest.TopicPartition]int64, error)
	EndOffsets(...simtest.TopicPartition) (map[simtest.TopicPartition]int64, error)
	Pause(...simtest.TopicPartition) error
	Resume(...simtest.TopicPartition) error
	Paused() []simtest.TopicPartition
}

func (s *player) play(step call) string {
	switch step.verb {
	case "sleep":
		s.p.Sleep(step.seconds())
	case "took":
		return s.took.Round(time.Second / 10).String()

	case "consumer":
		s.member = s.p.GroupConsumer("g", "orders", consumerOptions(s.protocol, step), s.listener(step.setting("on-assigned", "")))
		s.in = s.member
	case "standalone":
		s.alone = s.p.Consumer(consumerOptions(s.protocol, step))
		s.in = s.alone
		s.alone.Assign(step.partition())
	case "assign":
		s.alone.Assign(step.partition())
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
		return fmt.Sprint(s.first.Offset)
	case "headers":
		return list(xslices.Map(s.first.Headers(), func(h simtest.RecordHeader) string { return h.Key + ":" + h.Value }))
	case "batches":
		return s.batches(step)
	case "owned":
		return fmt.Sprint(len(s.in.AssignedPartitions()), s.assigned)
	case "has":
		return strconv.Itoa(len(s.in.AssignedPartitions()))
	case "events":
		events := s.events
		s.events = nil
		return list(events)
	case "seek":
		return resultOf(s.member.SeekToCommitted().Err(), "ok")
	case "seek-to":
		return resultOf(s.in.Seek(step.partition(), int64(step.number(0, 0))), "ok")
	case "seek-to-beginning":
		return resultOf(s.in.SeekToBeginning(), "ok")
	case "seek-to-end":
		return resultOf(s.in.SeekToEnd(), "ok")
	case "position":
		offset, err := s.in.Position(step.partition())
		return resultOf(err, offset)
	case "beginning-offset":
		offsets, err := s.in.BeginningOffsets(step.partition())
		return resultOf(err, offsets[step.partition()])
	case "end-offset":
		offsets, err := s.in.EndOffsets(step.partition())
		return resultOf(err, offsets[step.partition()])
	case "pause":
		return resultOf(s.in.Pause(s.partitions(step)...), "ok")
	case "resume":
		return resultOf(s.in.Resume(s.partitions(step)...), "ok")
	case "paused":
		return strconv.Itoa(len(s.in.Paused()))
	case "commit":
		return resultOf(s.member.Commit().Err(), "ok")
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
	case "flush":
		if s.txns != nil {
			s.txns.Flush()
		} else {
			s.plain.Flush()
		}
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
		return resultOf(s.txns.SendOffsets(s.member).Err(), "ok")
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

// listener returns the option for a rebalance listener, which notes its calls that have partitions. It takes the step
// onAssigned, if any, with commas for spaces.
func (s *player) listener(onAssigned string) func(*simtest.GroupConfig) {
	note := func(what string, parts []client.TopicPartition) {
		if len(parts) > 0 {
			s.events = append(s.events, fmt.Sprint(what, len(parts)))
		}
	}
	return func(cfg *simtest.GroupConfig) {
		cfg.OnAssigned = func(parts []client.TopicPartition) {
			s.assigned += len(parts)
			if note("assigned", parts); onAssigned != "" && len(parts) > 0 {
				s.events = append(s.events, s.play(parseCall(strings.ReplaceAll(onAssigned, ",", " "))))
			}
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
}

func (s *player) poll(timeout time.Duration) int {
	records := s.in.Poll(timeout)
	if len(records) > 0 {
		s.first = records[0]
	}
	return len(records)
}

// batches polls, works and commits several times, and returns the size of each poll with the result of its commit.
func (s *player) batches(step call) string {
	var results []string
	for range step.number(1, 1) {
		size := s.play(parseCall("poll 10"))
		s.p.Sleep(step.seconds())
		results = append(results, size+"/"+s.play(parseCall("commit")))
		s.p.Sleep(time.Second)
	}
	return runs(results)
}

// partitions returns the partition of a step, or with "all" the assigned ones.
func (s *player) partitions(step call) []simtest.TopicPartition {
	if step.text == "all" {
		return s.in.AssignedPartitions()
	}
	return []simtest.TopicPartition{step.partition()}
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
		r := simtest.ProducerRecord{
			Topic: step.setting("topic", "out"), Key: strings.ReplaceAll(step.setting("key", ""), "N", strconv.Itoa(n)), Value: value(n, step.number(1, 100)-checkerBytes),
		}
		if step.setting("partition", "") != "" {
			r.Partition = new(int(step.partition().Partition))
		}
		for name := range strings.FieldsFuncSeq(step.setting("headers", ""), func(c rune) bool { return c == ',' }) {
			r.Headers = append(r.Headers, simtest.RecordHeader{Key: name, Value: strconv.Itoa(n)})
		}
		if s.txns != nil {
			s.sent = append(s.sent, s.txns.SendRecord(r))
		} else {
			s.sent = append(s.sent, s.plain.SendRecord(r))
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
	{"INVALID_PRODUCER_EPOCH", []error{kerr.InvalidProducerEpoch}},
	{"KafkaException", []error{kerr.CorruptMessage, client.ErrMustAbort}},
	{"CommitFailedException", []error{scripted.ErrNotInGroup, kerr.UnknownMemberID, kerr.IllegalGeneration, kerr.StaleMemberEpoch}},
	{"IllegalStateException", []error{client.ErrNotAssigned}},
	{"IllegalArgumentException", []error{scripted.ErrNegativeOffset}},
	{"OffsetOutOfRangeException", []error{kerr.OffsetOutOfRange}},
	{"NoOffsetForPartitionException", []error{client.ErrNoOffset}},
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
	if errors.Is(err, client.ErrAborted) { // by the application, or else it has the name of its cause
		return "ABORTED"
	}
	return err.Error()
}
