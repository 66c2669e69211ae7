package rounds

import (
	"slices"

	"trial/checks/history"
	"trial/checks/wiretap"
	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/service"
)

// Roles returns what each broker now does for some machines and topics. The coordinators come first.
func Roles(stage *run.Stage, tap *wiretap.Tap, machines, topics []string) service.Roles {
	roles, p := service.Roles{}, stage.Plan()
	for _, name := range p.BrokerNames() {
		roles[name] = nil
	}
	add := func(broker string, r service.Role) {
		if list, isBroker := roles[broker]; isBroker {
			roles[broker] = xslices.AppendNew(list, r)
		}
	}
	for _, machine := range machines {
		u := tap.UseOf(machine)
		group := "the group coordinator of " + machine
		if len(u.Groups) == 1 {
			group = "the coordinator of group " + u.Groups[0]
		}
		add(hostOf(u.Coordinator), service.Role{Name: group, Coordinates: true})
		add(hostOf(u.TxnCoordinator), service.Role{Name: "the transaction coordinator of " + machine, Coordinates: true})
	}
	controller, _ := stage.Controller()
	add(controller, service.Role{Name: "the controller"})
	for _, topic := range topics {
		for partition := range stage.Partitions(topic) {
			leader, _ := stage.Leader(topic, partition)
			add(leader, service.Role{Name: "the leader of " + plan.PartitionName(topic, partition)})
		}
	}
	return roles
}

// Owners returns the partitions that the groups have last given to each of some machines.
func Owners(tap *wiretap.Tap, machines []string) service.Roles {
	roles, owners := service.Roles{}, map[service.Role]string{}
	for _, machine := range machines {
		roles[machine] = nil
	}
	for e := range tap.History.All() {
		if e.Kind != history.Assigned || !slices.Contains(machines, tap.Machine(e)) {
			continue
		}
		machine, p := tap.Machine(e), tap.Partition(e)
		role := service.Role{Name: "the owner of " + plan.PartitionName(p.Topic, int32(p.Number))}
		if last := owners[role]; last != "" {
			roles[last] = slices.DeleteFunc(roles[last], func(r service.Role) bool { return r == role })
		}
		owners[role], roles[machine] = machine, append(roles[machine], role)
	}
	return roles
}
