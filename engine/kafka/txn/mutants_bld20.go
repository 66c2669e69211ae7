package txn

import (
	"github.com/twmb/franz-go/pkg/kerr"

	"trial/internal/mutant"
)

// bugBLD20 is the mutant BLD-20 (KAFKA-9749): a marker that got KAFKA_STORAGE_ERROR is not sent again.
func (c *Coordinator) bugBLD20(code int16) bool {
	return c.bugReached(mutant.BLD20) && code == kerr.KafkaStorageError.Code && c.bug(mutant.BLD20)
}
