// Package dotnet runs the example in .NET, which has no package of Trial and starts the broker itself. Run it after a change
// of that example, or of the flags and the output of simrun serve.
package dotnet

import (
	"testing"

	"trial/tests/internal/simruntest"
)

func TestTheExampleInDotNetStartsAProcess(t *testing.T) {
	simruntest.RunExample(t, "dotnet", "Passed: +[1-9]", "dotnet test --filter ProcessTest")
}
