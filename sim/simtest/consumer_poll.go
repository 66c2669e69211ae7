package simtest

import (
	"cmp"
	"errors"
	"slices"
	"strings"
	"time"

	"trial/client"
	"trial/clock"
	"trial/sim/cluster/run"
	"trial/sim/cluster/scripted"
	"trial/sim/service/promise"
)

// consumer has the calls that a [GroupConsumer] and a [StandaloneConsumer] share.
type consumer struct {
	c *Cluster
	g *scripted.GroupConsumer

	pollErr   error // of the latest Poll
	closed    bool
	attended  bool // its service runs its rebalance callbacks in every wait, and not only in Poll
	listening bool // one of them is running
}

// Poll waits up to timeout for new records, and returns them. Outside a service, it requires [ManualPoll]. As in Kafka,
// a rebalance revokes partitions only during a poll, and a consumer that doesn't poll for max.poll.interval.ms leaves
// its group until the next poll. A service's consumer joins its group in its first Poll.
//
// The consumer fetches only during a poll, and not from a broker whose last response still has unread records. So a poll
// returns at most max.partition.fetch.bytes from each partition, and may have the records of only one broker. It
// returns early and without records after skipping transaction markers or aborted records.
//
// Where Java's poll would throw, Poll returns no records and Err returns the error. If a service keeps polling after a
// fatal error, it crashes with that error.
func (k *consumer) Poll(timeout time.Duration) []Record {
	c := k.c
	c.thread.atPoll()
	broken := k.fatalErr() != nil
	k.beginPoll(timeout)
	if c.noteStep(); c.thread != nil {
		c.thread.replica.trail.InPoll = true
	}
	end := c.Now() + timeout
	p := k.pollOnce(timeout, broken)
	for len(p.Records) == 0 && p.Err == nil && k.hasCallback() {
		if k.runCallbacks(); c.Now() > end && k.g.Protocol() == client.ConsumerProtocol {
			break // what has happened during a slow callback waits for the next poll (AsyncKafkaConsumer.poll)
		}
		c.thread.atPoll()
		p = k.pollOnce(end-c.Now(), broken)
	}
	if len(p.Records) == 0 {
		c.thread.atPoll()
	} else if t := c.thread; t != nil && c.attempt.RecordsSteps && k.g.Group() != "" {
		t.replica.service.polls = append(t.replica.service.polls, c.now())
	}
	if broken && k.fatalErr() != nil && c.thread != nil {
		c.thread.crash(k.fatalErr())
	}
	return k.polled(deliveredRecords(p.Records))
}

func (k *consumer) beginPoll(timeout time.Duration) {
	defer k.use("polls for %v", timeout)()
	switch {
	case k.listening:
		k.c.misuse("%s polls inside its own rebalance callback", k.g.Name())
	case k.g.Group() == "" && len(scripted.Assigned(k.g)) == 0:
		k.c.misuse("%s polls a consumer without partitions; call Assign first", k.g.Name())
	}
}

// use notes a call, which must not follow Close, and owns the simulation.
func (k *consumer) use(format string, args ...any) (leave func()) {
	if k.closed {
		k.c.misuse("%s %s after Close; start another consumer, or call Restart in place of Close", k.g.Name(), strings.Fields(format)[0])
	}
	leave = k.c.own()
	k.c.call("%s "+format, append([]any{k.g.Name()}, args...)...)
	return leave
}

// pollOnce polls until there are records, an error, or a rebalance callback to run.
func (k *consumer) pollOnce(timeout time.Duration, broken bool) *scripted.Polled {
	c := k.c
	p, limit := k.startPoll(timeout), c.cfg.Limit+max(timeout, 0)
	isOver := func() bool {
		defer c.own()()
		k.pollErr = p.Err
		return p.Done || broken && c.thread != nil && c.thread.stopping
	}
	var err error
	if t := c.thread; t != nil && slices.Contains(t.members, k) { // only an event of its own process ends the poll
		err = t.until("", limit, clock.Duration(limit), isOver)
	} else {
		err = c.until("", limit, isOver)
	}
	if _, late := errors.AsType[*run.LimitError](err); late {
		c.fatal(c.where(), "Poll of %s has not returned for %v of virtual time: its process is paused", k.g.Name(), limit)
	}
	c.judge(err)
	return p
}

func (k *consumer) startPoll(timeout time.Duration) *scripted.Polled {
	defer k.c.own()()
	p, err := k.g.Poll(clock.Duration(timeout))
	if err != nil {
		k.c.fatal(k.c.where(), "%s: %v (simtest.ManualPoll)", k.g.Name(), err)
	}
	return p
}

// polled notes that the application has got some records, so that a report can tell them from those that the client only fetched.
func (k *consumer) polled(records []Record) []Record {
	defer k.c.own()()
	for _, r := range records {
		k.c.saw.Polled(k.identity(), promise.Record(r), time.Duration(k.c.stage.Now()))
	}
	return records
}

// hasCallback reports whether the consumer's service has a rebalance callback to run.
func (k *consumer) hasCallback() bool { return scripted.HasCallback(k.g) && !k.listening }

func (k *consumer) runCallbacks() {
	k.listening = true
	defer func() { k.listening = false }()
	for scripted.HasCallback(k.g) {
		scripted.TakeCallback(k.g)()
	}
}

// Close ends the consumer. A member revokes its partitions and leaves the group, waiting at most 30 seconds. With
// auto-commit, it first commits every record that Poll returned, processed or not. A deferred Close corresponds to Java's
// try-with-resources.
func (k *consumer) Close() {
	if k.c.thread != nil {
		k.attended = true
	}
	k.c.closeClient(k.g.Name(), "consumer", k.g)
	if k.c.thread != nil && k.hasCallback() {
		k.runCallbacks()
	}
	defer k.c.own()()
	k.closed = true
}

// Err returns the fatal error that made the consumer leave its group, such as FENCED_INSTANCE_ID. If there is none, it
// returns the latest Poll's error, such as TOPIC_AUTHORIZATION_FAILED or CORRUPT_MESSAGE, after which the consumer can
// poll again. Otherwise it returns nil.
func (k *consumer) Err() error {
	defer k.c.own()()
	return cmp.Or(k.g.Err(), k.pollErr)
}

func (k *consumer) fatalErr() error {
	defer k.c.own()()
	return k.g.Err()
}
