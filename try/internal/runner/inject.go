package runner

import (
	"cmp"
	"time"

	"trial/faults"
	"trial/faults/catalog"
	"trial/sim/cluster/where"
	"trial/sim/service"
	"trial/sim/service/rounds"
)

// host is the run as its injector sees it.
type host struct{ *run }

func (h host) Hit(in *rounds.Injection, f faults.Fault, nodes []string) bool {
	node, hits := cmp.Or(nodes...), catalog.Of(f.Action).Target
	if m := h.w.Machine(node); m != nil && f.Right == nil && hits != catalog.Thread && hits != catalog.Permissions && !f.RefusesClient() && f.File.Hit == "" {
		switch loses := where.Of(catalog.RealTime, f.Action).Need == catalog.LostData; {
		case !m.Running() && !loses:
			in.Explain("%s: its program was not running", node)
			return false
		case loses && h.w.RealTime && h.w.Spec.Schedule != nil: // for generated faults it is an assumption of the report
			in.Explain("%s: in real time %v", node, catalog.LostData)
		}
		h.expectRefusal(in, f)
		if rounds.KillMeets(h.w.Witness.Tap, node, f) {
			h.killed = append(h.killed, m.Service.Name)
		}
	}
	h.w.AddFault(f, nodes)
	return true
}

func (h host) Requests(class string) int { return h.effects.Requests(class) }

func (h host) Cause(in *rounds.Injection) {
	if service.OfPlatform(in.Fault) {
		h.causeOnPlatform(in)
	} else {
		h.traffic.Cause(in)
	}
}

func (h host) BeforeJump() { h.effects.ReadNewOutputs() }

func (h host) At(at time.Duration, f func()) { h.w.At(at, f) }

func (h host) Invalid(err error) { h.w.Invalid(err) }
