package all

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks"
	"trial/checks/internal/model/fencing"
	"trial/checks/internal/model/membership"
	"trial/checks/internal/model/traffic"
	"trial/clock"
	"trial/engine"
)

// model is a reference model. The interface hides its generic types, which each importer of Panel would compile again.
type model interface {
	OnFact(at clock.Instant, node int32, f engine.Fact)
	OnFault(e *checks.FaultEvent)
	OnRequest(x *traffic.Exchange)
	OnResponse(x *traffic.Exchange)
	Findings() *checks.Findings
}

// Requests are the reference models that read requests. They do nothing before Panel.StartModels.
type Requests struct {
	panel   *Panel
	fencing model
	members model // nil without the facts of Trial's own engine
}

// Requests returns the observer of the requests of all clients and nodes.
func (p *Panel) Requests() *Requests { return &p.requests }

// StartModels must be called after FromOutside and Mute, and before the first fact.
func (p *Panel) StartModels(b traffic.Brokers) {
	cfg := fencing.Config{
		Trusted:         func(partition string) bool { return p.ReplicaLogs(partition) != checks.Untrusted },
		Complete:        func() bool { return p.Logs().Complete() },
		ProducersExpire: p.outside != nil && p.outside.ProducersExpire,
	}
	if p.muted && p.outside == nil {
		return
	}
	if p.outside == nil {
		cfg.Members = membership.New(b, cfg.Trusted)
		p.requests.members, p.immediate = cfg.Members, append(p.immediate, cfg.Members.Findings())
	}
	p.requests.panel, p.requests.fencing = p, fencing.New(cfg)
	p.requests.fencing.Findings().Described = p.outside != nil && p.outside.Described
	p.immediate = append(p.immediate, p.requests.fencing.Findings())
}

func (r *Requests) active() bool { return r.fencing != nil && r.panel.invariants.WhyUntrusted() == "" }

// Reads implements traffic.Observer.
func (r *Requests) Reads(key kmsg.Key) bool { return r.active() && fencing.Reads(key) }

// OnRequest implements traffic.Observer.
func (r *Requests) OnRequest(x *traffic.Exchange) {
	if r.members != nil {
		r.members.OnRequest(x)
	}
	r.fencing.OnRequest(x)
}

// OnResponse implements traffic.Observer.
func (r *Requests) OnResponse(x *traffic.Exchange) {
	if r.members != nil {
		r.members.OnResponse(x)
		r.panel.invariants.OnResponse(x)
	}
	r.fencing.OnResponse(x)
}

// Met returns how often requests have had a value that must be refused.
func (r *Requests) Met() map[fencing.Case]int { return r.fencing.(*fencing.Model).Met() }

func (r *Requests) onFact(at clock.Instant, node engine.NodeID, f engine.Fact) {
	if !r.active() {
		return
	}
	if r.members != nil {
		r.members.OnFact(at, int32(node), f)
	}
	r.fencing.OnFact(at, int32(node), f)
}

func (r *Requests) onFault(e *checks.FaultEvent) {
	if r.members != nil {
		r.members.OnFault(e)
	}
	if r.fencing != nil {
		r.fencing.OnFault(e)
	}
}
