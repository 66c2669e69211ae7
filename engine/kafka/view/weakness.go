package view

import "trial/internal/weakness"

// Weakness: a broker or controller imitates one of Kafka's weaknesses, where trial.weaknesses.repaired would act otherwise. Fields
// that don't apply to its kind are zero.
type Weakness struct {
	Kind weakness.Kind
	// TP has no topic id if it is a coordinator's own partition.
	TP
	LeaderEpoch int32
	From, To    int64 // the offsets from From up to, but without, To
	Replica     int32 // the broker whose replica is affected
	Txn         string
	ProducerID  int64
}

func (Weakness) FactName() string { return "weakness" }
