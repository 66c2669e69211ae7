package simtest

import (
	"errors"

	"trial/sim/report"
	"trial/sim/service/goprogram"
	"trial/sim/service/promise"
	"trial/sim/simtest/internal/testrun"
)

// Only a run shows which Go packages the function gives to Program. Its process then names the package, and ends. The process of the
// test builds it, and starts that run again.

// askForBuild names the package if an error of Program says that it is not built.
func (c *live) askForBuild(err error) {
	if e, ok := errors.AsType[*goprogram.NotBuiltError](err); ok {
		c.note(testrun.Note{Kind: testrun.NoteBuild, Build: &e.Request})
	}
}

// codeOf returns the lines of a report about the code of the Go packages, which may correct the cause of a failure.
// The caller owns the simulation.
func (c *Cluster) codeOf(f *promise.Failure) (l report.Lines) {
	_, crashes := c.exits()
	for _, s := range c.hosted() {
		if p, ok := s.(goprogram.Holder); ok {
			l = append(l, goprogram.Explain(p, f, c.saw, crashes)...)
		}
	}
	return l
}
