package run

import (
	"trial/checks"
	"trial/clock"
)

// Jump advances the wall clocks of Trial's brokers and clients. The caller does the same for its guests.
func Jump(s *Stage, by clock.Duration) { s.run.Jump(by) }

// CheckExpiry lets the brokers delete now what has expired, as their periodic checks would have done during a jump.
func CheckExpiry(s *Stage) { s.run.CheckExpiry() }

// JumpsOf returns the jumps of a run so far.
func JumpsOf(s *Stage) checks.Jumps { return s.run.Jumps }
