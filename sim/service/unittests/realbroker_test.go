package unittests_test

import (
	"testing"

	"trial/sim/simtest/realbroker"
)

// Package realbroker loads its engines with enginefile, which this binary links anyway.
func TestAnUnknownNameOfAnEngineIsAnError(t *testing.T) {
	if e, err := realbroker.Engine("no-such-engine").Load(); err == nil {
		t.Errorf("it has loaded %v", e)
	}
}
