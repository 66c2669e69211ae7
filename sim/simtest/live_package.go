package simtest

import (
	"context"
	"errors"
	"fmt"

	"trial/internal/service/goprogram"
	"trial/internal/service/promise"
)

// Only a run shows which Go packages the function gives to Program. Its process then names the package, and ends. The process of the
// test builds it, and starts that run again.

// askForBuild names the package if an error of Program says that it is not built.
func (c *Cluster) askForBuild(err error) {
	if e, ok := errors.AsType[*goprogram.NotBuiltError](err); ok {
		c.note(note{Kind: noteBuild, Build: &e.Request})
	}
}

// mostBuilds ends a test that names another package each time.
const mostBuilds = 30

// runBuilt is run, after the builds that the attempt needs.
func (p *processes) runBuilt(a attempt, o order) outcome {
	ctx := context.Background()
	if !p.deadline.IsZero() {
		limited, cancel := context.WithDeadline(ctx, p.deadline)
		defer cancel()
		ctx = limited
	}
	for range mostBuilds {
		o.Built = goprogram.Results()
		out := p.run(a, o)
		if out.script.unbuilt == nil {
			return out
		}
		built, err := out.script.unbuilt.Build(ctx)
		if err != nil {
			return outcome{fails: []failure{{timedOut, unknown, tooLong}}}
		} else if built.Error != "" {
			return outcome{fails: []failure{{noProcess, 0, built.Error}}}
		}
	}
	text := fmt.Sprintf("Program was given %d different Go packages or flags; give it the same ones in each run", mostBuilds)
	return outcome{fails: []failure{{noProcess, 0, text}}}
}

// codeOf returns the lines of a report about the code of the Go packages, which may correct the cause of a failure.
// The caller owns the simulation.
func (c *Cluster) codeOf(f *promise.Failure) (text string) {
	_, crashes := c.exits()
	for _, s := range c.hosted() {
		if p, ok := s.(goprogram.Holder); ok {
			text += goprogram.Explain(p, f, c.saw, crashes)
		}
	}
	return text
}
