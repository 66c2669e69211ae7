package run

import (
	"fmt"
	"strings"

	"trial/checks/access"
	"trial/clock"
	"trial/internal/data/xslices"
	"trial/sim"
	"trial/sim/cluster/internal/audit"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/world"
)

// auditFrames lets the audit see the frames of a run, if the plan has users, ACLs or quotas.
func (r *run) auditFrames(p *plan.Plan, h *world.Hooks) {
	if !p.Audited() {
		return
	}
	onFrame, onSend := h.OnFrame, h.OnSend
	h.OnFrame = func(f sim.Frame) {
		if r.audit.OnFrame(f); onFrame != nil {
			onFrame(f)
		}
	}
	h.OnSend = func(f sim.Frame, arrives clock.Instant) {
		if r.panel.Logs().Allow("A1") {
			r.audit.OnSend(f)
		}
		if onSend != nil {
			onSend(f, arrives)
		}
	}
}

// startAudit makes the audit and its checker.
func (r *run) startAudit() {
	p := r.Plan
	if !p.Audited() {
		return
	}
	settings := p.BrokerSettings()
	cfg := access.Config{
		Authorizer: p.Authorizes(), AllowEveryone: strings.EqualFold(strings.TrimSpace(settings[plan.AllowEveryone]), "true"), Passwords: r.Passwords(),
		TokenKey: strings.TrimSpace(settings["delegation.token.secret.key"]), MaxSession: clock.Ms(p.SettingOr(plan.MaxReauth, 0)),
		Window: clock.Duration(p.SettingOr("quota.window.size.seconds", 1)) * clock.Second, Windows: p.SettingOr("quota.window.num", 11),
	}
	for principal := range strings.SplitSeq(settings[plan.SuperUsers], ";") {
		cfg.SuperUsers = append(cfg.SuperUsers, strings.TrimSpace(principal))
	}
	checker := access.New(cfg)
	if !r.o.BlackBox {
		r.panel.AddAccess(checker)
	}
	r.audit = audit.New(r.Cluster, checker)
	r.watch.audit = r.audit
}

// Restriction describes a client that brokers have denied or throttled.
type Restriction struct {
	Client    string
	Errors    []string       // of authentication and authorization, each once, as in TOPIC_AUTHORIZATION_FAILED
	Throttled clock.Duration // the sum of the throttle times in its responses
}

// String describes the restriction, as in "shop got TOPIC_AUTHORIZATION_FAILED".
func (r Restriction) String() string {
	var parts []string
	if len(r.Errors) > 0 {
		parts = append(parts, "got "+strings.Join(r.Errors, " and "))
	}
	if r.Throttled > 0 {
		parts = append(parts, fmt.Sprintf("was throttled for %v", r.Throttled))
	}
	return r.Client + " " + strings.Join(parts, ", and ")
}

// Restricted returns the clients that were denied or throttled so far.
func (s *Stage) Restricted() []Restriction { return s.run.restrictions() }

func (r *run) restrictions() []Restriction {
	if r.audit == nil {
		return nil
	}
	return xslices.Map(r.audit.Restricted(), func(c audit.Client) Restriction { return Restriction{c.Name, c.Errors, c.Throttled} })
}
