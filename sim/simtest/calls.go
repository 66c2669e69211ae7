package simtest

import (
	"fmt"

	"trial/sim/internal/testrun"
)

// note adds an entry. It returns the number of faults that the function has injected so far.
func (c *Cluster) note(n testrun.Note) int {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.log.Apply(n)
	if c.sink != nil {
		c.sink(n)
	}
	return c.log.Script.Count
}

// call notes a call of the function or of a service, for the comparison of two runs.
func (c *Cluster) call(format string, args ...any) {
	c.checkGoroutine()
	c.note(testrun.Note{Kind: testrun.NoteCall, At: c.now(), Text: fmt.Sprintf(format, args...)})
}

// where returns the line of the test that has called this package.
func (c *Cluster) where() string { return c.test.Where() }
