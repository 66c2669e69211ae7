// Package security shows with a fresh seed that real brokers refuse each attempt with a flaw in its credential, certificate,
// permission or handshake. SIM_RUNS sets the number of attempts, and SIM_SEED the seed.
package security

import (
	"testing"

	"trial/sim/testkit/sweep"
	"trial/tests/internal/detect"
	"trial/tests/internal/secure"
)

func TestManyWrongAttemptsFail(t *testing.T) {
	detect.Resume(t)
	secure.WrongAttempts(t, detect.FreshSeed(t), sweep.Runs(t, 10_000))
}
