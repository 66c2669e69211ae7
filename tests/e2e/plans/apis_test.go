package plans

import (
	"encoding/binary"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/client/workload"
	"trial/sim"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
)

// apis checks that late faults can name every request that the stored plans send, and know its senders.
type apis struct {
	mu   sync.Mutex
	seen map[int16]plan.Senders
}

// options returns the options of one run. A plan with a requester or a zombie does not count: they also send requests of brokers.
func (a *apis) options(t *testing.T, p *plan.Plan) run.RunOptions {
	if slices.ContainsFunc(p.Clients, func(c plan.Client) bool { return c.Role == workload.Requester || c.Role == workload.Zombie }) {
		return run.RunOptions{}
	}
	seen := map[int16]plan.Senders{}
	t.Cleanup(func() {
		a.mu.Lock()
		defer a.mu.Unlock()
		for key, from := range seen { // unordered: the result is a set
			a.seen[key] |= from
		}
	})
	return run.RunOptions{OnFrame: func(f sim.Frame) {
		if f.Response || len(f.Data) < 2 {
			return
		}
		from := plan.FromBrokers
		if f.From > 100 {
			from = plan.FromClients
		}
		key := kmsg.Key(binary.BigEndian.Uint16(f.Data))
		// A broker acts as a client when it writes dead letters, or awaits a topic change. Generated late faults do not delay that.
		if key == kmsg.Produce && p.Shares() || key == kmsg.Metadata && p.Setting("trial.await.topic.changes") == "true" {
			from = plan.FromClients
		}
		seen[key.Int16()] |= from
	}}
}

func (a *apis) check(t *testing.T) {
	for _, c := range plan.HoldClasses {
		if from := a.seen[c.Key]; from&^c.From != 0 {
			t.Errorf("plan.HoldClasses: %s has the senders %b, but runs have %b", c.Name, c.From, from)
		}
		delete(a.seen, c.Key)
	}
	for key := range a.seen { // unordered: one error each
		// No rule checks the responses to the lister's other requests, and these change nothing. A delay would have no effect.
		if name := kmsg.NameForKey(key); !strings.Contains(name, "Describe") && !strings.HasPrefix(name, "List") {
			t.Errorf("plan.HoldClasses does not contain %s, API key %d", name, key)
		}
	}
}
