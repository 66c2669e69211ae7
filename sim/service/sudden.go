package service

import (
	"fmt"
	"slices"
	"strings"

	"trial/faults"
	"trial/internal/xslices"
)

// SuddenKill is a kill for which a run neither sends more load nor waits. Up to that kill, the run is the same as without it.
const SuddenKill faults.Action = "sudden-kill"

// IsSudden reports whether a fault is a SuddenKill.
func IsSudden(f faults.Fault) bool { return f.Action == SuddenKill }

// AsKill returns a SuddenKill as the cluster gets it, and other faults as they are.
func AsKill(f faults.Fault) faults.Fault {
	if IsSudden(f) {
		f.Action = faults.Kill
	}
	return f
}

func parseSudden(line string) (faults.Fault, error) {
	f, err := faults.ParseFault(strings.Replace(line, string(SuddenKill), string(faults.Kill), 1))
	f.Action = SuddenKill
	plain := faults.Fault{Action: SuddenKill, Left: f.Left, Request: f.Request, For: f.For}
	if err != nil || len(f.Left) != 1 || f.String() != plain.String() {
		return f, fmt.Errorf("fault %q: write it as in: 2s %s app-1 after commit for 1s", line, SuddenKill)
	}
	return f, nil
}

// Announced returns the faults of a round without its sudden kills.
func (r Round) Announced() Round {
	return xslices.Filter(r, func(f faults.Fault) bool { return !IsSudden(f) })
}

// Sudden returns the first sudden kill of a schedule, or nil.
func (s Schedule) Sudden() *faults.Fault {
	return xslices.Find(slices.Concat(s...), func(f *faults.Fault) bool { return IsSudden(*f) })
}

// Into returns the rounds up to that of a window, with its kill.
func (s Schedule) Into(w Window) Schedule {
	aimed := make(Schedule, w.Round)
	copy(aimed, s)
	aimed[w.Round-1] = append(slices.Clone(aimed[w.Round-1]), w.Kill)
	return aimed
}
