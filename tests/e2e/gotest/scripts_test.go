package gotest

import (
	"testing"

	"trial/tests/internal/clientscripts"
)

func TestSimulatedClientsFollowTheScripts(t *testing.T) {
	clientscripts.Each(t, func(t *testing.T, s clientscripts.Script) { s.Compare(t, s.Play(t), s.Trial) })
}
