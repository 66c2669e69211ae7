package world

import "time"

// Waiting is the policy by which a run waits for missing effects. The zero value outlasts all timeouts of the clients.
type Waiting struct {
	Haste Haste
	// Limit, if it is not 0, ends each wait for a service so long after its last progress.
	Limit time.Duration
}

// Haste says which waits end early. A run without haste must confirm a failure after such a wait.
type Haste int

// The degrees of haste.
const (
	NoHaste          Haste = iota
	HasteIfCommitted       // for the records that no group can read again
	HasteAlways
)

// Hasty reports whether all waits end early.
func (w Waiting) Hasty() bool { return w.Haste == HasteAlways }
