package rounds

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/service"
)

// obstacle is a cause of a standstill outside the code of the services. The zero value stands for none.
type obstacle struct{ subject, text string }

// failover reports whether Kafka serves the topics of some services without a broker. If it never can, why says so.
func failover(stage *run.Stage, services []service.Service, broker string) (done bool, why obstacle) {
	p, done := stage.Plan(), stage.Fenced(broker)
	for _, t := range stage.Topics() {
		isUsed := strings.HasPrefix(t.Name, "__") || slices.ContainsFunc(services, func(s service.Service) bool {
			return slices.Contains(s.Reads, t.Name) || slices.Contains(s.Writes, t.Name)
		})
		if !isUsed {
			continue
		}
		least, _ := strconv.Atoi(cmp.Or(plan.ConfigValue(t.Configs, plan.MinISR), p.Setting(plan.MinISR), "1"))
		for _, x := range t.Partitions {
			switch n := len(x.Replicas); {
			case !slices.Contains(x.Replicas, broker):
			case n == 1:
				return false, obstacle{"one replica of a topic", fmt.Sprintf("topic %s has one replica, so it is unavailable while one broker is down", t.Name)}
			case n <= least:
				return false, obstacle{plan.MinISR, fmt.Sprintf("topic %s has %d replicas and %s=%d, so it rejects writes while one broker is down",
					t.Name, n, plan.MinISR, least)}
			}
			done = done && x.Leader != "" && !slices.Contains(x.ISR, broker) && len(x.ISR) >= min(least, len(x.Replicas))
		}
	}
	return done, obstacle{}
}

// singleAddress describes a service that seems to know only the broker that is away. Trial does not see the settings of
// a client, but it sees whom the client asks for metadata.
func (o *Outage) singleAddress() obstacle {
	for _, s := range o.Services() {
		knowsOthers := slices.ContainsFunc(s.Machines, func(machine string) bool { return !o.asksOnlyAbsent(machine) })
		if !knowsOthers {
			return obstacle{"the bootstrap address of " + s.Name, fmt.Sprintf("%s stalls while %s is down, and has not asked any other broker for metadata since it started. "+
				"Check that its client uses more than one bootstrap address", s.Name, o.node)}
		}
	}
	return obstacle{}
}

func (o *Outage) asksOnlyAbsent(machine string) bool {
	started, u := o.Started(machine), o.Witness.Tap.UseOf(machine)
	return hostOf(u.Bootstrap) == o.node && !slices.ContainsFunc(slices.Sorted(maps.Keys(u.Asked)), func(address string) bool {
		return hostOf(address) != o.node && u.Asked[address] >= started
	})
}
