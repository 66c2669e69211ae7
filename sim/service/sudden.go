package service

import (
	"fmt"
	"slices"
	"strings"

	"trial/faults"
	"trial/internal/data/xslices"
)

// For a sudden fault, a run neither sends more load nor waits. Up to that fault, the run is the same as without it.
const (
	sudden     = "sudden-"
	SuddenKill = sudden + faults.Kill
	SuddenHold = sudden + faults.Hold
)

// IsSudden reports whether a fault is a sudden one.
func IsSudden(f faults.Fault) bool { return f.Action == SuddenKill || f.Action == SuddenHold }

// ForCluster returns a sudden fault as the cluster gets it, and other faults as they are.
func ForCluster(f faults.Fault) faults.Fault {
	f.Action = faults.Action(strings.TrimPrefix(string(f.Action), sudden))
	return f
}

func parseSudden(line string) (faults.Fault, error) {
	f, err := faults.ParseFault(strings.Replace(line, sudden, "", 1))
	f.Action = sudden + f.Action
	plain := faults.Fault{Action: f.Action, Class: f.Class, Left: f.Left, Request: f.Request, For: f.For, Until: f.Until}
	if err != nil || len(f.Left) != 1 || f.String() != plain.String() {
		return f, fmt.Errorf("fault %q: write it as in: 2s %s app-1 after commit for 1s, or: 2s %s produce from app-1 until after commit", line, SuddenKill, SuddenHold)
	}
	return f, nil
}

// Announced returns the faults of a round that are not sudden.
func (r Round) Announced() Round {
	return xslices.Filter(r, func(f faults.Fault) bool { return !IsSudden(f) })
}

// Sudden returns the first sudden kill of a schedule, or nil.
func (s Schedule) Sudden() *faults.Fault {
	return xslices.Find(slices.Concat(s...), func(f *faults.Fault) bool { return f.Action == SuddenKill })
}

// Into returns the rounds up to that of a window, with its kill.
func (s Schedule) Into(w Window) Schedule {
	aimed := make(Schedule, w.Round)
	copy(aimed, s)
	aimed[w.Round-1] = slices.Concat(aimed[w.Round-1], w.Hold, Round{w.Kill})
	return aimed
}
