package process

// Halt says why a run cannot continue, so that its process must end.
type Halt struct {
	Kind  HaltKind
	Text  string
	Locks []string // of killed processes, for which goroutines wait
}

// HaltKind is the reason of a Halt.
type HaltKind uint8

// The reasons. Except for Waits, the process has printed the stacks of all goroutines.
const (
	Frozen       HaltKind = iota + 1 // virtual time does not advance
	InLibrdkafka                     // the same, because a client is written in C
	TooLong                          // real time has run out
	Waits                            // a function has not returned in virtual time
)

// OnHalt is set by a child process, which tells its parent. A crash leaves only the text of its panic.
var OnHalt = func(Halt) {}

// Panic ends the process.
func (h Halt) Panic() {
	OnHalt(h)
	panic("bubble: " + h.Text)
}

// PrintedStacks reports whether the output of the process ends with the stacks of all goroutines.
func (h Halt) PrintedStacks() bool { return h.Kind != 0 && h.Kind != Waits }
