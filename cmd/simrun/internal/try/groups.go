package try

import (
	"errors"
	"fmt"
	"strings"

	"trial/clock"
	"trial/sim/cluster"
	"trial/sim/cluster/plan"
)

// Group has the configs that the brokers store for a group, such as share.delivery.count.limit.
type Group struct {
	Place
	Name    string
	Configs map[string]string
}

// deadLetterPrefix is the default of errors.deadletterqueue.topic.name.prefix.
const deadLetterPrefix = "dlq."

// prepareGroups checks the configs of the groups, and gives the plan what share groups need.
func (s *Spec) prepareGroups(p *cluster.Plan) error {
	if s.engine == nil || s.engine.Since(4, 2) {
		p.ServeShareGroups()
	}
	prefix := deadLetterPrefix
	if own, set := s.Configs["errors.deadletterqueue.topic.name.prefix"]; set {
		prefix = own
	}
	for _, g := range s.Groups {
		if err := p.CheckGroupConfigs(sortedSettings(g.Configs)); err != nil {
			return g.errorf("group %s: %v", g.Name, err)
		}
		topic := g.Configs[plan.DeadLetterTopic]
		if topic != "" && !strings.HasPrefix(topic, prefix) {
			return g.errorf("group %s: brokers write dead letters only to topics that begin with %q; write %s%s", g.Name, prefix, prefix, topic)
		}
		p.AllowDeadLetters(topic)
	}
	for _, x := range s.Promises { // a service may set the config of its group itself
		if strings.HasPrefix(x.DeadLetter, prefix) && (s.engine == nil || s.engine.Since(4, 4)) {
			p.AllowDeadLetters(x.DeadLetter)
		}
	}
	return nil
}

// configureGroups sets the configs of the groups, before any program starts.
func (r *run) configureGroups() error {
	if len(r.spec.Groups) == 0 {
		return nil
	}
	admin, err := r.stage.Admin(plan.AdminName)
	if err != nil {
		return err
	}
	for _, g := range r.spec.Groups {
		asked := admin.SetGroupConfigs(g.Name, sortedSettings(g.Configs)...)
		for !asked.Done() { // the client has a time limit
			if err := errors.Join(r.ctx.Err(), r.live.Advance(r.stage.Now().Add(10*clock.Millisecond))); err != nil {
				return fmt.Errorf("the cluster cannot set the configs of group %s: %w", g.Name, err)
			}
		}
		if !asked.OK() {
			return g.errorf("the brokers refuse the configs of group %s: %v", g.Name, asked.Err)
		}
	}
	return nil
}
