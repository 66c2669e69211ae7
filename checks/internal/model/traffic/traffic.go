// Package traffic has the inputs of the reference models: requests with their responses, and the logs of coordinators.
//
// # Invariants
//
//   - a request is shown before its node handles it, and a response when it leaves the node
//   - a request may never get a response
//   - a coordinator is known only by the batches that it has read and written
//
// Not here: the pairing of frames (checks/responses), any rule.
package traffic

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
)

// Exchange is a request, and later its response. It is valid only during a call.
type Exchange struct {
	ID           uint64 // unique in a run
	Node         int32
	Arrived, Now clock.Instant
	Request      kmsg.Request
	Response     kmsg.Response
	// Forced reports whether an error may come from a fault, and not from a decision of the node.
	Forced func(code int16) bool
}

// Observer follows the requests of clients and nodes. OnRequest is not called for Produce, Fetch and ListOffsets.
type Observer interface {
	// Reads reports whether the observer needs the requests of an API.
	Reads(kmsg.Key) bool
	OnRequest(*Exchange)
	OnResponse(*Exchange)
}

// Brokers shows the metadata that the nodes of Trial's own engine have applied.
type Brokers interface {
	// Topic returns zeros if the node lacks the topic.
	Topic(node int32, name string) (id [16]byte, partitions int32)
	// GroupTimeouts returns consumer.session.timeout.ms of a group, and group.initial.rebalance.delay.ms.
	GroupTimeouts(node int32, group string) (session, initialDelay clock.Duration)
	// MigrationPolicy returns group.consumer.migration.policy in lower case, or "" for the default.
	MigrationPolicy(node int32) string
}

// Text returns a nullable string; "" for null.
func Text(s *string) string {
	if s == nil {
		return ""
	}
	return *s
}
