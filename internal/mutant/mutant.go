// Package mutant says which mutants, or deliberately planted bugs, a binary has.
//
// Only the manual's example, REP-01, is in the engine's source, behind the build tag mutants.
//
// Not here: the other mutants, which are edits that the go command applies with -overlay (tools/mutants).
package mutant

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"trial/internal/text/spell"
)

// REP01 is the id of the manual's example.
const REP01 = "REP-01"

// The overlay sets these. Without it they are empty.
var (
	Overlay string // the value of -overlay
	ids     []string
)

// Each command has a line of its own, so that a screen doesn't break it.
const needsOverlay = `mutant %s is not in this binary. In a clone of Trial, run:
  go run -overlay "$(go run ./tools/mutants)" ./cmd/simrun ARGS
For a Go test, point a replace directive at the clone, and run:
  go test -overlay "$(go run -C CLONE ./tools/mutants)" ARGS`

// Check returns an error unless id is empty or this binary has that mutant. The error says how to build one that does.
func Check(id string) error {
	switch {
	case id == "", slices.Contains(ids, id), id == REP01 && Enabled:
		return nil
	case id == REP01:
		return errors.New("mutant REP-01: this binary contains no mutants; build it with: go build -tags mutants ./cmd/simrun")
	case Overlay == "":
		return fmt.Errorf(needsOverlay, id)
	}
	if best := spell.Closest(strings.ToUpper(id), ids, 3); best != "" {
		return fmt.Errorf("unknown mutant %q; did you mean %s?", id, best)
	}
	return fmt.Errorf("unknown mutant %q; known are %s", id, strings.Join(ids, ", "))
}
