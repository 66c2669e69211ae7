package service

import (
	"cmp"

	"trial/clock"
	"trial/faults"
)

// Timeouts are those of a service's Kafka clients, in milliseconds. One that does not apply is 0.
type Timeouts struct {
	SessionMs     int64 `json:"sessionMs,omitempty"`
	PollMs        int64 `json:"pollMs,omitempty"` // max.poll.interval.ms, which the protocol calls the rebalance timeout
	TransactionMs int64 `json:"transactionMs,omitempty"`
	DeliveryMs    int64 `json:"deliveryMs,omitempty"` // see DeliveryTimeout
}

// deliveryTimeouts says for how long the producers of a library retry by default. The key is its name in ApiVersions.
var deliveryTimeouts = map[string]clock.Duration{
	javaLibrary: 120 * clock.Second, // delivery.timeout.ms
	"sarama":    125 * clock.Second, // four attempts, each with a network timeout of 30 s
}

// DeliveryTimeout guesses a timeout that is not on the wire, as the least duration of a long fault. Libraries that the table lacks
// get librdkafka's message.timeout.ms.
func DeliveryTimeout(library string) clock.Duration {
	return cmp.Or(deliveryTimeouts[library], 300*clock.Second)
}

const (
	// defaultSession is that of Kafka's brokers, which decide it in the newer protocols.
	defaultSession = 45 * clock.Second
	// expiryCheck is the time between two searches of a broker for transactions that have timed out.
	expiryCheck = 10 * clock.Second
	// idleConnection is connections.max.idle.ms of brokers.
	idleConnection = 10 * clock.Minute
	// longestTimeout limits the timeouts that situations outlast.
	longestTimeout = 15 * clock.Minute
)

// beyond returns the duration of a fault that outlasts a timeout.
func beyond(timeout clock.Duration) clock.Duration {
	return min(timeout, longestTimeout) + 8*clock.Second
}

func (t Timeouts) beyondSession() clock.Duration {
	return beyond(cmp.Or(clock.Ms(t.SessionMs), defaultSession))
}

// BeyondSession returns the duration of a pause after which the group has removed the member.
func BeyondSession(t Timeouts) clock.Duration { return t.beyondSession() }

// beyondRetries outlasts the poll interval, and the retries of most code that gives up at some time.
func (t Timeouts) beyondRetries() clock.Duration {
	return beyond(max(clock.Ms(t.PollMs), 2*clock.Minute))
}

// javaLibrary is the name that the clients of Apache Kafka tell the brokers.
const javaLibrary = "apache-kafka-java"

// Patience is the longest time for which a fault waits until a service gives up its work.
const Patience = 30 * clock.Minute

func untilGivenUp(machine string) faults.RequestFault {
	return faults.RequestFault{When: faults.After, Kind: faults.GaveUp, Of: machine, Within: Patience}
}
