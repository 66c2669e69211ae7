package view

import "trial/engine/kafka/weakness"

// Weakness: a broker or controller imitates one of Kafka's weaknesses, where trial.weaknesses.repaired would act otherwise. Fields
// that don't apply to its kind are zero.
type Weakness struct {
	Kind weakness.Kind
	TP
	LeaderEpoch int32
	Replica     int32 // the broker whose replica is affected

	// A transaction coordinator names a record in its partition of __transaction_state, and sets only Partition in TP.
	Offset     int64
	Txn        string
	ProducerID int64
}

func (Weakness) FactName() string { return "weakness" }
