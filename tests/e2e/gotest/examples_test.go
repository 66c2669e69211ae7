package gotest

import (
	"testing"

	"trial/tests/internal/suite"
	"trial/tests/internal/usertest"
)

// A new dependency of simtest or of the host must also be in the go.mod of the examples.
func TestExampleServicesRequireWhatTheirTestsNeed(t *testing.T) {
	for _, name := range []string{"services", "ownengine", "raftkv"} {
		t.Run(name, func(t *testing.T) {
			usertest.Folder{Dir: suite.Path("examples", name)}.Passes(t, "go list -mod=readonly -deps -test -f '{{/* only errors */}}' ./...")
		})
	}
}
