package txn

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine"
)

// Settings are the configs of a coordinator. It reads them each time it needs them, because they can
// change at run time.
type Settings struct {
	MaxTimeoutMs int32          // transaction.max.timeout.ms
	ExpirationMs int64          // transactional.id.expiration.ms
	AbortEvery   clock.Duration // transaction.abort.timed.out.transaction.cleanup.interval.ms
	RemoveEvery  clock.Duration // transaction.remove.expired.transaction.cleanup.interval.ms
	// AwaitsLeaders: if a partition has no leader, its marker waits for the next leader
	// (trial.transaction.markers.awaited). Otherwise the marker is left out, as in Kafka.
	AwaitsLeaders bool
	// Repaired (trial.weaknesses.repaired): the coordinator acts only on committed records, and on all of them.
	Repaired bool
}

// Env contains the services of the broker for a coordinator. The first group is the same as in
// engine.Host.
type Env interface {
	Now() clock.Instant
	WallMs() int64
	SetTimer(t *engine.Timer, at clock.Instant)
	StopTimer(t *engine.Timer)
	Observed() bool
	Emit(f engine.Fact)
	Site(name string) *engine.Site
	Probe(name string)
	Logf(level engine.Level, format string, args ...any)

	Settings() Settings
	// TransactionVersion is the finalized level of the feature transaction.version.
	TransactionVersion() int16
	// TakeProducerID calls done with an unused producer id, perhaps before it returns.
	TakeProducerID(done func(id int64, code int16))
	// Leader returns the leader of a partition and its leader epoch in the metadata image. The
	// leader is -1 if there is none, or if it is not registered.
	Leader(topic string, partition int32) (broker, epoch int32, exists bool)
	// SendMarkers sends a request to a broker, which may be this one. It calls done exactly once,
	// perhaps before it returns. An error means that the request may not have arrived.
	SendMarkers(broker int32, req *kmsg.WriteTxnMarkersRequest, done func(*kmsg.WriteTxnMarkersResponse, error))
	// Misplaced reports whether a transactional id is in this partition only because the first release
	// placed it there. Kafka stores it in another partition.
	Misplaced(id string) bool
	// HandOver sends the state of such an id to the coordinator of the partition that Kafka expects
	// (Coordinator.Adopt). It calls done in a later event.
	HandOver(m Moved, done func(producerID int64, code int16))
}
