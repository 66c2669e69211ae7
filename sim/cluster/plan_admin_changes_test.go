package cluster_test

import (
	"testing"

	"trial/client/workload"
	"trial/sim/cluster/plan"
)

// The checkers find damage and emptied volumes by the name of a partition, which a new topic shares with a deleted one.
func TestTopicsAreRecreatedInBudgetModeOnly(t *testing.T) {
	c := plan.Client{Config: workload.Default(workload.Operator)}
	c.Recreate = 1
	for _, mode := range []plan.Mode{plan.Budget, plan.Unbounded} {
		p := plan.Plan{Mode: mode, Clients: []plan.Client{c}}
		if err := p.CheckAdminChanges(&c); (err == nil) != (mode == plan.Budget) {
			t.Errorf("mode %s: %v", mode, err)
		}
	}
}

// Compacted topics reject records without a key, which most producers send.
func TestPoliciesChangeOnlyForCompactedTopics(t *testing.T) {
	c := plan.Client{Config: workload.Default(workload.Operator)}
	c.Configs, c.Policies = 1, 1
	for _, policy := range []string{"compact", "delete"} {
		p := plan.Plan{Mode: plan.Unbounded, Clients: []plan.Client{c}, Topics: []plan.Topic{{Name: "t", Configs: []plan.Setting{{Key: plan.CleanupPolicy, Value: policy}}}}}
		if err := p.CheckAdminChanges(&c); (err == nil) != (policy == "compact") {
			t.Errorf("cleanup.policy=%s: %v", policy, err)
		}
	}
}

func TestAnOperatorMayExposeATopicToTheRetentionOfTheBrokers(t *testing.T) {
	c := plan.Client{Config: workload.Default(workload.Operator)}
	p := plan.Plan{Topics: []plan.Topic{{Name: "t", Configs: []plan.Setting{{Key: "retention.bytes", Value: "50000"}}}}}
	p.Set("log.retention.bytes", "3000")
	for configs, want := range []int64{50000, 3000} {
		c.Configs = configs
		p.Clients = []plan.Client{c}
		if got := p.CheckerTopic(&p.Topics[0]).Retention.Bytes; got != want {
			t.Errorf("configs=%d: %d bytes, want %d", configs, got, want)
		}
	}
}
