// Package view (internal) shows the events and the state of a broker to the checkers. An event
// that is reported to them is called a fact. Facts and states are plain structs.
//
// # Invariants
//
//   - values are copies: nothing here refers to memory of the engine
//   - a fact is emitted in the event in which it became true
//   - facts only describe: the computation of allowed losses must not use them
//
// Not here: behaviour of any kind.
package view

// TopicID is Kafka's 128-bit topic id.
type TopicID [16]byte

// TP identifies a topic partition for the checkers. They compare the id; the name is for
// people.
type TP struct {
	Topic     string
	ID        TopicID
	Partition int32
}

// PartitionFact is a fact about one partition. It embeds TP.
type PartitionFact interface{ About() TP }

// About implements PartitionFact.
func (tp TP) About() TP { return tp }

// Batch is one record batch in a log. CRC is the CRC-32C of the batch, which covers everything
// except the base offset and the partition leader epoch.
type Batch struct {
	Base, Last  int64
	LeaderEpoch int32
	CRC         uint32
	Control     bool
}

// EpochStart is one entry of a leader epoch cache.
type EpochStart struct {
	Epoch int32
	Start int64
}
