package view

// CoordinatorLog: a coordinator has used its partition of an internal topic. It decides by a batch from this moment
// on, which is before the batch is Appended.
type CoordinatorLog struct {
	TP
	LeaderEpoch int32
	Step        CoordinatorStep
	Data        Raw // complete batches, valid only while the fact is emitted
}

// CoordinatorStep is what a coordinator does with its log.
type CoordinatorStep string

// The steps. Only a read and a write have batches.
const (
	CoordinatorBegins  CoordinatorStep = "begins"
	CoordinatorReads   CoordinatorStep = "reads"
	CoordinatorLoaded  CoordinatorStep = "loaded"
	CoordinatorWrites  CoordinatorStep = "writes"
	CoordinatorRefused CoordinatorStep = "refused" // the log has not taken a write
	CoordinatorEnds    CoordinatorStep = "ends"
)

// FactName implements engine.Fact.
func (CoordinatorLog) FactName() string { return "coordinator-log" }
