package load

import "trial/sim/linux/supervisor"

// Lack has the programs that the first execution of a command has not found.
type Lack struct {
	Programs []string
	// Fatal says that the command is no load without them. That is an error of the set-up, and says nothing about the services.
	Fatal  bool
	output []string
}

const (
	// futileAttempts is the number of errors about one program after which a script is taken for an endless loop.
	futileAttempts = 20
	quotedLines    = 3
)

// endFutile ends the first execution of a command if it only retries a missing program. Its timeout would take long.
func (t *Traffic) endFutile(c *commander) {
	if len(c.ended) > 0 || len(c.running) == 0 {
		return
	}
	if x := c.running[0]; len(x.lookups.Missing(futileAttempts)) > 0 && !x.hasDialled {
		t.endExecution(c, x, true, "cannot find a program")
	}
}

// lack judges an execution without faults that has ended. A script may look for a program that it can do without, and then
// meet a service that does not work. So a search alone counts only if the script has not dialled at all.
func (x *execution) lack() Lack {
	l := Lack{Programs: x.lookups.Missing(1), output: x.output}
	notFound := x.status.Code == supervisor.NotFound
	if len(l.Programs) == 0 && (notFound || !x.hasDialled) {
		l.Programs = x.lookups.Missing(0)
	}
	works := !x.tally.Failed && x.tally.Writes.Accepted+x.tally.Opaque > 0
	l.Fatal = notFound || len(l.Programs) > 0 && !works
	if !l.Fatal {
		l.output = nil
	}
	return l
}
