package plan

import (
	"fmt"
	"math"

	"trial/sim/climate"
)

// Start has the numbers with which a cluster starts, as if it had already run for long. A zero is Kafka's
// first number.
type Start struct {
	LeaderEpoch int32 // of all partitions, those of internal topics included
	Offset      int64 // of all topics of the plan, which are empty
	ProducerID  int64
	// ProducerEpoch is the epoch of the producers with a transactional id. After 32766 they get another
	// producer id.
	ProducerEpoch int32
	Generation    int32 // of the groups
}

func (s *Start) fields() []climate.Field {
	return []climate.Field{{Name: "leader.epoch", Value: &s.LeaderEpoch}, {Name: "offset", Value: &s.Offset}, {Name: "producer.id", Value: &s.ProducerID}, {Name: "producer.epoch", Value: &s.ProducerEpoch}, {Name: "generation", Value: &s.Generation}}
}

// room is how far a number can still grow during a run. Kafka does not handle an overflow of leader epochs
// and generations, and no cluster gets there.
const room = 100_000

// MinStartOffset is the lowest offset of a Start other than 0. No run writes as many records to a partition, so
// checkers can tell the offsets of existing partitions from those of new ones, which begin at 0.
const MinStartOffset = 1 << 30

// MaxStartOffset is the highest offset of a Start. Checkers take a higher one than 2^62 for corruption.
const MaxStartOffset = 1<<62 - 100*room

// MaxStart is the highest leader epoch and generation of a Start.
const MaxStart = math.MaxInt32 - room

func (s *Start) validate() error {
	switch {
	case s.LeaderEpoch < 0 || s.LeaderEpoch > MaxStart:
		return fmt.Errorf("start: leader.epoch=%d; 0 to %d are possible", s.LeaderEpoch, MaxStart)
	case s.Offset != 0 && (s.Offset < MinStartOffset || s.Offset > MaxStartOffset):
		return fmt.Errorf("start: offset=%d; 0 and %d to %d are possible", s.Offset, MinStartOffset, int64(MaxStartOffset))
	case s.ProducerID < 0 || s.ProducerID > math.MaxInt64-10_000*room: // brokers get blocks of 1000
		return fmt.Errorf("start: producer.id=%d; 0 to %d are possible", s.ProducerID, int64(math.MaxInt64-10_000*room))
	case s.ProducerEpoch < 0 || s.ProducerEpoch >= math.MaxInt16:
		return fmt.Errorf("start: producer.epoch=%d; 0 to %d are possible", s.ProducerEpoch, math.MaxInt16-1)
	case s.Generation < 0 || s.Generation > MaxStart:
		return fmt.Errorf("start: generation=%d; 0 to %d are possible", s.Generation, MaxStart)
	}
	return nil
}
