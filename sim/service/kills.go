package service

import (
	"slices"

	"trial/faults"
	"trial/internal/data/xslices"
	"trial/sim/verdict"
)

// Kills says which services a search has tried to kill, and which of them a kill has met at a step. Only such a kill shows a commit
// that comes too early.
type Kills struct {
	Planned []string `json:"planned,omitempty"`
	Met     []string `json:"met,omitempty"`
}

// AnyService in Kills.Planned needs one kill, of whichever service.
const AnyService = "the services"

// Join adds the kills of another run or shard.
func (k *Kills) Join(other Kills) {
	k.Planned, k.Met = xslices.Union(k.Planned, other.Planned), xslices.Union(k.Met, other.Met)
}

// Shortfalls has one for each service that no kill has met.
func (k Kills) Shortfalls() (list []verdict.Shortfall) {
	for _, name := range k.Planned {
		if !slices.Contains(k.Met, name) && (name != AnyService || len(k.Met) == 0) {
			list = append(list, verdict.Shortfall{Code: "no-kill", Subject: "kills of " + name,
				Text: "no kill hit " + name + " at a commit, send or other injection point, so a premature commit would go undetected"})
		}
	}
	return list
}

// KillsAtStep reports whether a fault kills a process at a request, such as a commit. It is false if that request never came.
func KillsAtStep(f faults.Fault) bool {
	m := f.Request
	return (f.Action == faults.Kill || f.Action == faults.Power) && m.When != "" && !m.Missed && m.Kind.IsStep() && m.Kind != faults.JoinRequest
}
