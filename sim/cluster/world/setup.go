package world

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"

	"trial/client"
	"trial/clock"
	"trial/engine"
	"trial/internal/kafka/xkerr"
	"trial/net/simnet"
	"trial/sim"
	"trial/sim/cluster/plan"
)

// setupRule is the rule that a run violates if it cannot create a topic as its plan declares it.
const setupRule = "SETUP"

// Setup creates the topics of the plan, one after the other.
type Setup struct {
	w         *Cluster
	topics    []plan.Topic
	bootstrap []string
	longest   clock.Duration // the longest timeout of the clients in the plan, or 0

	h        engine.Host
	admin    *client.Admin
	timer    engine.Timer
	done     int
	operator *Operator // makes the planned changes later
	release  func()    // ends holdClients
	refused  error     // why the controller refused the last attempt; nil if it did not
	refusals int       // in a row
}

const (
	setupRetryMs = 100
	// maxRefusals is more than 1, because a fault may have changed a byte of a request.
	maxRefusals = 3
)

// holdClients keeps the requests of clients in flight until the topics exist. Otherwise a client could create a
// topic with the broker's defaults. The clients of the workload only create internal topics in this way.
func (s *Setup) holdClients() {
	first := FirstSpareID
	if s.w.Plan.Engine.Offered().Unasked || slices.ContainsFunc(s.topics, plan.Topic.IsInternal) {
		first = FirstClientID
	}
	s.release = s.w.HoldRequests(func(from engine.NodeID, _ []byte) bool { return from >= first && !IsHarness(from) && !IsService(from) })
}

// HoldRequests keeps the requests for which match returns true in flight until release is called. It is no fault: it
// is not part of the trace, and the end of all faults does not end it.
func (w *Cluster) HoldRequests(match func(from engine.NodeID, frame []byte) bool) (release func()) {
	return w.Net().Capture(func(e *simnet.End, frame []byte) bool {
		return e.Dialed() == e && e.PeerID() < FirstClientID && match(e.Machine().ID(), frame)
	}).Release
}

// Boot starts to create topics.
func (s *Setup) Boot(h engine.Host) {
	s.h = h
	cfg := client.DefaultAdminConfig(s.bootstrap...)
	cfg.IDsFromNames, cfg.MaxVersions = s.w.Workload.IDsFromNames, s.w.Workload.MaxVersions
	if s.operator.w.Plan.Secured() {
		cfg.Login = SuperLogin
	}
	if s.longest > 0 { // V8 expects that every operation ends within this time
		cfg.RequestTimeout = min(cfg.RequestTimeout, s.longest/2)
		cfg.APITimeout = min(cfg.APITimeout, 2*cfg.RequestTimeout)
	}
	a, err := client.NewAdmin(h, cfg)
	if err != nil {
		h.Exit(fmt.Errorf("setup: %w", err))
		return
	}
	s.admin = a
	s.timer.Fire = s.next
	if p := s.w.Plan; p.Engine.Offered().Formed > 0 && p.Scenario != "" { // the times of a written plan do not allow for it
		h.SetTimer(&s.timer, h.Now().Add(p.Engine.Offered().Formed))
		return
	}
	s.next()
}

func (s *Setup) next() {
	if s.Finished() {
		s.release()
		s.operator.begin(s.h, s.admin)
		return
	}
	t := &s.topics[s.done]
	if t.From > 0 { // the operator creates it later
		s.done++
		s.next()
		return
	}
	if !s.w.unfenced(slices.Concat(t.Assignment...)) { // a fenced replica would start outside the ISR
		s.h.SetTimer(&s.timer, s.h.Now().Add(clock.Ms(setupRetryMs)))
		return
	}
	record := s.w.recorded(s.h, "create "+t.Name, func(bool) {})
	declared := *t
	declared.Configs = s.w.Plan.TopicConfigs(t)
	s.create(declared, func(r client.AdminReply) {
		record(r)
		if r.Err == nil || r.Code == kerr.TopicAlreadyExists.Code { // then an earlier response was lost
			s.done, s.refused, s.refusals = s.done+1, nil, 0
			s.next()
			return
		}
		s.noteError(&r)
		s.h.Logf(engine.Warn, "creating topic %s: %v", t.Name, r.Err)
		s.h.SetTimer(&s.timer, s.h.Now()+setupRetryMs*1_000_000)
	})
}

// unfenced reports whether all these brokers are registered and unfenced.
func (w *Cluster) unfenced(brokers []int32) bool {
	return !slices.ContainsFunc(brokers, func(id int32) bool { return !w.NewestImage().Broker(id).Active() })
}

// noteError ends the run if the controller keeps refusing the topic. Too few brokers are no reason for that, because
// a broker may not have registered yet.
func (s *Setup) noteError(r *client.AdminReply) {
	if r.Code == 0 || kerr.IsRetriable(xkerr.ErrorForCode(r.Code)) {
		s.refused, s.refusals = nil, 0
		return
	}
	s.refused = r.Err
	e := s.w.Plan.Engine
	starts := e.OwnDesign() && clock.Duration(s.w.Now()) < 2*e.Offered().Start+5*clock.Second // it may have any error until then
	mayPass := e.OwnDesign() && r.Code == kerr.UnknownServerError.Code                        // such as a failure of its store
	if r.Code == kerr.InvalidReplicationFactor.Code || starts || mayPass {
		return
	}
	if s.refusals++; s.refusals == maxRefusals {
		s.w.Fail(*s.Refusal())
	}
}

// Refusal returns the violation of a setup whose last attempt the controller refused, or nil.
func (s *Setup) Refusal() *sim.Violation {
	if s.refused == nil {
		return nil
	}
	return s.w.setupFailure("topic %s cannot be created as the plan declares it: %v", s.topics[s.done].Name, s.refused)
}

// Overdue returns the violation of a setup that is not finished, although no fault has begun.
func (s *Setup) Overdue() *sim.Violation {
	return cmp.Or(s.Refusal(), s.w.setupFailure("topic %s was not created within %v, without any fault", s.topics[s.done].Name, clock.Duration(s.w.Now())/clock.Second*clock.Second))
}

// Unfinished returns the violation of a setup that has not created all topics, or nil.
func (s *Setup) Unfinished() *sim.Violation {
	if s.Finished() {
		return nil
	}
	return s.w.setupFailure("topic %s was not created before the end of the run", s.topics[s.done].Name)
}

func (w *Cluster) setupFailure(format string, args ...any) *sim.Violation {
	return &sim.Violation{Rule: setupRule, At: w.Now(), Node: SetupID, Reason: fmt.Sprintf(format, args...), Format: format}
}

// Finished reports whether all topics have been created.
func (s *Setup) Finished() bool { return s.done == len(s.topics) }

// Accept refuses all connections.
func (s *Setup) Accept(engine.ConnID, engine.ListenerID, string) engine.ConnHandler { return nil }

// Stop ends the node.
func (s *Setup) Stop() { s.h.Exit(nil) }
