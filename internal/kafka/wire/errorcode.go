package wire

import (
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// fencedSince has the first version of each API that has the error PRODUCER_FENCED (KIP-588).
var fencedSince = map[kmsg.Key]int16{kmsg.InitProducerID: 4, kmsg.AddPartitionsToTxn: 2, kmsg.AddOffsetsToTxn: 2, kmsg.EndTxn: 2}

// CodeFor returns the code that Kafka sends for an error in a version of an API.
func CodeFor(key kmsg.Key, version, code int16) int16 {
	if code == kerr.ProducerFenced.Code && version < fencedSince[key] {
		return kerr.InvalidProducerEpoch.Code
	}
	if code == kerr.CoordinatorLoadInProgress.Code && key == kmsg.TxnOffsetCommit && version < 2 { // older clients fail on it
		return kerr.CoordinatorNotAvailable.Code
	}
	return code
}
