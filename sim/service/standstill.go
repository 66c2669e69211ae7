package service

import (
	"fmt"

	"trial/clock"
)

// Standstill is what a run has shown under tolerable faults.
type Standstill struct {
	// Longest is the longest time in which the oldest waiting record got neither its effect nor a commit.
	Longest clock.Duration
	// Warning tells of a standstill for which the run cannot blame a service, or is "". Subject tells such warnings apart.
	Warning, Subject string
}

// LongestStandstill is the longest one of several runs.
type LongestStandstill struct {
	Seconds   int64  `json:"seconds"`
	Situation string `json:"situation"` // its name, or else the faults of the run
}

// Add adds a run.
func (l *LongestStandstill) Add(situation string, s Standstill) {
	if seconds := int64(s.Longest / clock.Second); seconds > l.Seconds {
		*l = LongestStandstill{seconds, situation}
	}
}

// String returns a line of a pass, or "" if no record has waited for a second.
func (l LongestStandstill) String() string {
	if l.Seconds == 0 {
		return ""
	}
	return fmt.Sprintf("the longest consumer stall while one broker or instance was unavailable lasted %ds (%s)", l.Seconds, Title(l.Situation))
}
