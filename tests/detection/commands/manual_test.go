// Package commands shows that the commands of simrun find planted bugs, and pass correct services and brokers: on described
// engines, on killed processes, in many surroundings of a trial, and as the manual quotes it.
package commands

import (
	"testing"

	"trial/tests/internal/reader"
	"trial/tests/internal/suite"
)

func TestDocumentedCommandsPrintTheQuotedOutput(t *testing.T) {
	t.Parallel() // it does not resume, because a stored result would not notice a change of the manual
	reader.RunCommands(t, reader.Detection, suite.Build(t, "cmd/simrun", "mutants"))
}
