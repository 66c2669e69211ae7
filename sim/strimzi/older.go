package strimzi

import (
	"fmt"
	"slices"

	"trial/sim/cluster/plan"
)

// older holds the node settings of a Kafka resource without node pools: brokers in
// spec.kafka, and ZooKeeper nodes.
type older struct {
	replicas, storage field // of spec.kafka
	zookeeper         field
}

// The names that Strimzi gives to the pools when it migrates such a cluster to KRaft.
const (
	olderBrokers     = "kafka"
	olderControllers = "controller"
)

// migrate adds the missing pools for a file with ZooKeeper. Controllers stand in for the ZooKeeper nodes, unless
// the cluster gets an engine. The result is false after an error.
func (l *loader) migrate() bool {
	o := &l.older
	if o.zookeeper.name == "" {
		for _, f := range []field{o.replicas, o.storage} {
			if f.name != "" {
				l.ignore(f.path)
			}
		}
		return true
	}
	if !l.hasRole(plan.ControllerOnly) {
		fields := o.zookeeper.open([]string{"replicas", "storage"})
		replicas, _ := find(fields, "replicas")
		storage, _ := find(fields, "storage")
		if !l.addOlder(olderControllers, plan.ControllerOnly, o.zookeeper.key, replicas, storage) {
			return false
		}
		l.cluster.zooKeeper = true
		for _, f := range o.zookeeper.entries() {
			if f.name != "replicas" && f.name != "storage" {
				l.cluster.zooKeeperFields = append(l.cluster.zooKeeperFields, f.path)
			}
		}
		l.ignore(fmt.Sprintf("spec.zookeeper (simulated with KRaft: %s nodes are controllers instead)", replicas.node.Value))
	} else {
		l.ignore("spec.zookeeper (simulated with KRaft)")
	}
	return l.hasRole(plan.BrokerOnly) || l.addOlder(olderBrokers, plan.BrokerOnly, l.kafka.nameAt, o.replicas, o.storage)
}

func (l *loader) hasRole(r plan.Roles) bool {
	return slices.ContainsFunc(l.pools, func(p pool) bool { return p.roles == r || p.roles == plan.BothRoles })
}

// addOlder adds a pool for nodes that the Kafka resource itself describes.
func (l *loader) addOlder(name string, roles plan.Roles, at value, replicas, storage field) bool {
	if replicas.name == "" || storage.name == "" {
		at.fail("without KafkaNodePool resources spec.kafka and spec.zookeeper need replicas and storage")
		return false
	}
	p := pool{res: resource{name: name, nameAt: at}, roles: roles}
	if p.zookeeper = roles == plan.ControllerOnly; p.zookeeper {
		p.res.spec = l.older.zookeeper
	}
	var ok bool
	if p.replicas, ok = replicas.number(1, plan.MaxBrokers); !ok {
		return false
	}
	if p.volumes = l.readStorage(storage.value); p.volumes == nil {
		return false
	}
	if roles == plan.BrokerOnly { // the broker ids of such a cluster start at 0
		for id := range int32(p.replicas) {
			p.has = append(p.has, id)
		}
	}
	l.pools = append(l.pools, p)
	return true
}

// readOlderListeners reads the listeners of v1beta1: a mapping with up to three fixed names.
func (l *loader) readOlderListeners(f field) {
	for _, e := range f.open([]string{"plain", "tls", "external"}) {
		x := Listener{Name: e.name, Type: "internal", TLS: e.name != "plain", Port: map[string]int{"plain": 9092, "tls": 9093, "external": 9094}[e.name]}
		list := e.open([]string{"type", "tls", "authentication"})
		if typ, ok := find(list, "type"); ok {
			x.Type, _ = typ.oneOf(listenerTypes...)
		}
		if tls, ok := find(list, "tls"); ok {
			x.TLS = tls.boolean()
		}
		if auth, ok := find(list, "authentication"); ok {
			x.readAuthentication(auth)
		}
		l.cluster.Listeners = append(l.cluster.Listeners, x)
	}
}
