// Package simrun tests the built command: the manual, the files and commands of releases, described engines, killed brokers,
// and that no time limit turns a failure into a pass.
package simrun

import (
	"testing"

	"trial/sim/testkit/trytest"
	"trial/tests/internal/reader"
	"trial/tests/internal/suite"
)

func TestDocumentedCommandsPrintTheQuotedOutput(t *testing.T) {
	t.Parallel()
	reader.RunCommands(t, reader.EndToEnd, suite.Simrun(t))
}

// tests/platforms/tutorial has all seeds, and the pages that continue in the module of the README.
func TestAReaderFollowsTheREADME(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	r := reader.New(t)
	r.Quick = true
	r.HasBuilt(t, suite.Simrun(t))
	r.Follow(t, suite.Path("README.md"))
}

func TestAReaderTestsTheirOwnSystem(t *testing.T) {
	t.Parallel()
	r := reader.New(t)
	r.Quick = true
	r.Follow(t, suite.Path("docs/guide/own-system.md"))
}
