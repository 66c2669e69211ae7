package state

import (
	"encoding/base64"
	"strconv"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/internal/kafka/wire"
)

// Key identifies a share partition: a partition as one share group sees it.
type Key struct {
	Group     string
	Topic     [16]byte
	Partition int32
}

// String returns the key as FindCoordinator has it. Its hash selects the coordinator.
func (k Key) String() string {
	return k.Group + ":" + base64.RawURLEncoding.EncodeToString(k.Topic[:]) + ":" + strconv.Itoa(int(k.Partition))
}

// ParseKey reads "group:topicId:partition". The group may contain colons.
func ParseKey(s string) (k Key, ok bool) {
	words := strings.Split(s, ":")
	n := len(words)
	if n < 3 {
		return k, false
	}
	group := strings.Join(words[:n-2], ":")
	id, idErr := base64.RawURLEncoding.DecodeString(strings.TrimSuffix(words[n-2], "=="))
	partition, err := strconv.ParseInt(words[n-1], 10, 32)
	if err != nil || idErr != nil || len(id) != len(k.Topic) || strings.TrimSpace(group) == "" {
		return k, false
	}
	return Key{group, [16]byte(id), int32(partition)}, true
}

// Unset is the start offset, and the number of complete deliveries, before a leader has written them.
const Unset = -1

// State is the state of a share partition, or a change of it.
type State struct {
	StateEpoch, LeaderEpoch int32
	// StartOffset is the offset below which all records are final.
	StartOffset int64
	// DeliveryComplete counts the final records from StartOffset on (KIP-1226).
	DeliveryComplete int32
	Batches          []Batch
}

// keepProgress takes the start offset and the count of other, if they are further. Writes may overtake
// each other.
func (s *State) keepProgress(other *State) {
	if other.StartOffset > s.StartOffset || other.StartOffset == s.StartOffset && other.DeliveryComplete > s.DeliveryComplete {
		s.StartOffset, s.DeliveryComplete = other.StartOffset, other.DeliveryComplete
	}
}

// Op is one partition of a request to the share coordinator. The fields that its API lacks are 0.
type Op struct {
	API kmsg.Key
	Key Key
	State
}

// Result is one partition of a response.
type Result struct {
	Code    int16
	Message string
	State
}

// Failed returns the result for an error code, with Kafka's message.
func Failed(code int16) Result { return Result{Code: code, Message: wire.ErrorText(code)} }

// NullableMessage returns the message as responses have it.
func (r *Result) NullableMessage() *string {
	if r.Message == "" {
		return nil
	}
	return kmsg.StringPtr(r.Message)
}
