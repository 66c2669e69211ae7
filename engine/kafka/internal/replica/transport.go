package replica

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
)

// Transport sends requests to the one leader that a Fetcher follows. Each done
// is called exactly once, in a later event. A request fails when the connection
// ends, or after replica.socket.timeout.ms.
type Transport interface {
	// Fetch sends req. After done the fetcher may use req again. The records of
	// the response may be in a buffer that is valid until release is called.
	// release is never nil on success.
	Fetch(req *kmsg.FetchRequest, done func(resp *kmsg.FetchResponse, release func(), err error))
	// ListOffsets queries the log start or the log end of the leader.
	ListOffsets(req *kmsg.ListOffsetsRequest, done func(resp *kmsg.ListOffsetsResponse, err error))
}

// FetcherConfig holds the broker configs of replica fetchers.
type FetcherConfig struct {
	MaxWaitMs         int32          // replica.fetch.wait.max.ms
	MinBytes          int32          // replica.fetch.min.bytes
	MaxBytes          int32          // replica.fetch.response.max.bytes
	PartitionMaxBytes int32          // replica.fetch.max.bytes
	Backoff           clock.Duration // replica.fetch.backoff.ms
	FirstBackoff      clock.Duration // if set, the backoffs of a partition double from this one to Backoff
}

// DefaultFetcherConfig returns Kafka's defaults.
func DefaultFetcherConfig() FetcherConfig {
	return FetcherConfig{
		MaxWaitMs: 500, MinBytes: 1, MaxBytes: 10 << 20, PartitionMaxBytes: 1 << 20,
		Backoff: 1000 * clock.Millisecond,
	}
}
