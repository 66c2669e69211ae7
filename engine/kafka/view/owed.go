package view

// Work is something that a broker has begun or owes, and must end without a request of a client.
type Work struct {
	What      string // completes "the broker must": "delete expired segments"
	Partition string // such as t-0; empty for work of the whole node
	Of        string // a group, a transactional id or a file; may be empty
	Step      int64  // changes when the work makes progress
	WaitMs    int64  // how long configs may still delay the next step: a timeout, the interval of a check, a throttle
	Files     bool   // it includes the deletion or renaming of files that no log contains
	// Replicated means that it cannot end while a partition accepts no writes.
	Replicated bool
	// NeedsWholeLog means that it may never end if its partition has lost committed records.
	NeedsWholeLog bool
	// MarkerRejected means that the coordinator has given up the transaction, because a partition has a newer epoch.
	MarkerRejected bool
}

// Owed collects the work of a broker. Each component adds its own in a file owed.go. It derives the work from its state, and
// not with the code that does the work. It changes nothing.
type Owed struct {
	List []Work
	// Partition and Replicated are set in the work that is added next.
	Partition  string
	Replicated bool
}

// Add adds work.
func (o *Owed) Add(w Work) {
	w.Partition, w.Replicated = o.Partition, o.Replicated
	o.List = append(o.List, w)
}

// If adds work without a delay if it is owed.
func (o *Owed) If(owed bool, what string, step int64) {
	if owed {
		o.Add(Work{What: what, Step: step})
	}
}

// ExpiresIn returns Work.WaitMs for something of an age that a periodic check removes when it is older than limitMs.
func ExpiresIn(ageMs, limitMs, checkMs int64) int64 {
	const long = 1 << 60 // three of them do not overflow
	return max(min(limitMs, long)-max(ageMs, -long), 0) + min(checkMs, long)
}

// Kept is the state of a replica that a clean restart must keep.
type Kept struct {
	Partition      string
	Volume         int32 // -1 during a move
	Start, HW, End int64
	Clean          bool     // it was opened after a clean shutdown
	Producers      []string // a line for each producer
	Coordinates    bool
	Coordinator    []string // a line for each offset or transactional id, and each member that only records can change
	Groups         []KeptGroup
}

// KeptGroup is a classic group. Its log has only the result of a rebalance.
type KeptGroup struct {
	ID      string
	Members []string // a line for each; none unless the group is stable
}
