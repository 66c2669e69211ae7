package plan

import (
	"testing"

	"trial/client/workload"
)

// The checkers find damage and emptied volumes by the name of a partition, which a new topic shares with a deleted one.
func TestTopicsAreRecreatedInBudgetModeOnly(t *testing.T) {
	c := Client{Config: workload.Default(workload.Operator)}
	c.Recreate = 1
	for _, mode := range []Mode{Budget, Unbounded} {
		p := Plan{Mode: mode, Clients: []Client{c}}
		if err := p.checkAdminChanges(&c); (err == nil) != (mode == Budget) {
			t.Errorf("mode %s: %v", mode, err)
		}
	}
}

// Compacted topics reject records without a key, which most producers send.
func TestPoliciesChangeOnlyForCompactedTopics(t *testing.T) {
	c := Client{Config: workload.Default(workload.Operator)}
	c.Configs, c.Policies = 1, 1
	for _, policy := range []string{"compact", "delete"} {
		p := Plan{Mode: Unbounded, Clients: []Client{c}, Topics: []Topic{{Name: "t", Configs: []Setting{{CleanupPolicy, policy}}}}}
		if err := p.checkAdminChanges(&c); (err == nil) != (policy == "compact") {
			t.Errorf("cleanup.policy=%s: %v", policy, err)
		}
	}
}

func TestAnOperatorMayExposeATopicToTheRetentionOfTheBrokers(t *testing.T) {
	c := Client{Config: workload.Default(workload.Operator)}
	p := Plan{Topics: []Topic{{Name: "t", Configs: []Setting{{"retention.bytes", "50000"}}}}}
	p.Set("log.retention.bytes", "3000")
	for configs, want := range []int64{50000, 3000} {
		c.Configs = configs
		p.Clients = []Client{c}
		if got := p.CheckerTopic(&p.Topics[0]).Retention.Bytes; got != want {
			t.Errorf("configs=%d: %d bytes, want %d", configs, got, want)
		}
	}
}
