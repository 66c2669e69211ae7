package world

import (
	"fmt"

	"trial/checks/history"
	"trial/client"
	"trial/clock"
	"trial/engine"
	"trial/sim/cluster/plan"
)

// Setup creates the topics of the plan, one after the other.
type Setup struct {
	topics    []plan.Topic
	bootstrap []string
	history   *history.History
	longest   clock.Duration // the longest timeout of the clients in the plan, or 0

	h        engine.Host
	admin    *client.Admin
	timer    engine.Timer
	done     int
	operator *Operator // makes the planned changes later
}

const (
	topicAlreadyExists = 36 // TOPIC_ALREADY_EXISTS: an earlier response was lost
	setupRetryMs       = 100
)

// Boot starts to create topics.
func (s *Setup) Boot(h engine.Host) {
	s.h = h
	cfg := client.DefaultAdminConfig(s.bootstrap...)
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
	s.next()
}

func (s *Setup) next() {
	if s.Finished() {
		s.operator.begin(s.h, s.admin)
		return
	}
	t := &s.topics[s.done]
	if t.From > 0 { // the operator creates it later
		s.done++
		s.next()
		return
	}
	op := s.history.NewOp()
	why := "create " + t.Name
	s.history.Add(history.Event{At: s.h.Now(), Client: int32(s.h.Node()), Kind: history.AdminInvoked, Op: op, Why: why})
	s.admin.CreateTopic(t.Spec(), func(r client.AdminReply) {
		s.history.Add(history.Event{At: s.h.Now(), Client: int32(s.h.Node()), Kind: history.AdminDone, Op: op, Outcome: r.Outcome, Err: r.Code, Why: why})
		if r.Err == nil || r.Code == topicAlreadyExists {
			s.done++
			s.next()
			return
		}
		s.h.Logf(engine.Warn, "creating topic %s: %v", t.Name, r.Err)
		s.h.SetTimer(&s.timer, s.h.Now()+setupRetryMs*1_000_000)
	})
}

// Finished reports whether all topics have been created.
func (s *Setup) Finished() bool { return s.done == len(s.topics) }

// Accept refuses all connections.
func (s *Setup) Accept(engine.ConnID, engine.ListenerID, string) engine.ConnHandler { return nil }

// Stop ends the node.
func (s *Setup) Stop() { s.h.Exit(nil) }
