package linsearch

// Label identifies an operation in a history of sim/linear whose clients are programs instead of simulated nodes. The host that is
// passed with the operation implements it.
type Label interface {
	// OperationText describes the operation and its client.
	OperationText() string
}

// Conflict is the error for such a history if it is not linearizable.
type Conflict interface {
	error
	// Labels returns the operations that conflict, in the order of their returns, and how many earlier ones may be involved.
	Labels() (labels []Label, others int)
}
