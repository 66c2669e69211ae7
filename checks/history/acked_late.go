package history

// AckedLate is a fact of a client: a broker has acknowledged a batch whose sends had already failed, because
// delivery.timeout.ms passed while the request was in flight.
type AckedLate struct {
	Topic     TopicID
	Partition int32
}

// FactName implements engine.Fact.
func (AckedLate) FactName() string { return "acked-late" }
