// Package languages runs the example in Rust, which has no package of Trial and starts the broker itself. Run it after a change
// of that example, or of the flags and the output of simrun serve.
package languages

import (
	"testing"

	"trial/tests/internal/simruntest"
)

func TestTheExampleInRustStartsAProcess(t *testing.T) {
	simruntest.RunExample(t, "rust", `[1-9]\d* passed`, "cargo test process")
}
