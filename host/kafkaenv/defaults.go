package kafkaenv

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"trial/engine/kafka/control/configs"
	"trial/internal/data/xslices"
)

const (
	listeners       = "listeners"
	advertised      = "advertised.listeners"
	protocolMap     = "listener.security.protocol.map"
	controllerNames = "controller.listener.names"
	voters          = "controller.quorum.voters"
	authorizerClass = "authorizer.class.name"

	standardAuthorizer = "org.apache.kafka.metadata.authorizer.StandardAuthorizer"
)

// zooKeeperAuthorizers store their ACLs in ZooKeeper. StandardAuthorizer has the same configs and rules.
var zooKeeperAuthorizers = []string{"kafka.security.authorizer.AclAuthorizer", "kafka.security.auth.SimpleAclAuthorizer"}

// listener is an entry of listeners or advertised.listeners.
type listener struct{ name, host, port string }

func (l listener) String() string { return l.name + "://" + l.host + ":" + l.port }

// listeners returns the entries of a config. ok is false if one is invalid; the node reports that when it starts.
func (n *Node) listeners(config string) (list []listener, ok bool) {
	for _, entry := range configs.List(n.get(config)) {
		name, addr, found := strings.Cut(entry, "://")
		colon := strings.LastIndexByte(addr, ':')
		if !found || colon < 0 {
			return nil, false
		}
		list = append(list, listener{strings.ToUpper(name), addr[:colon], addr[colon+1:]})
	}
	return list, true
}

func (n *Node) setListeners(config string, list []listener) {
	entries := xslices.Map(list, func(l listener) string { return l.String() })
	n.Configs[config] = strings.Join(entries, ",")
}

func find(list []listener, name string) int {
	return slices.IndexFunc(list, func(l listener) bool { return l.name == name })
}

// completeListeners derives listeners from advertised.listeners, as the images do. Without both, clients
// connect to localhost:9092.
func (n *Node) completeListeners() {
	// Testcontainers for .NET ends the list with a comma.
	for _, config := range []string{listeners, advertised} {
		if v := strings.TrimRight(n.get(config), ", "); v != "" {
			n.Configs[config] = v
		} else {
			delete(n.Configs, config)
		}
	}
	if n.get(listeners) != "" || n.get("process.roles") == "controller" {
		return
	}
	n.setDefault(advertised, "PLAINTEXT://localhost:9092")
	list, _ := n.listeners(advertised)
	for i := range list {
		list[i].host = "0.0.0.0"
	}
	n.setListeners(listeners, list)
}

// useOneReplica sets defaults with which groups and transactions work on one broker.
func (n *Node) useOneReplica() {
	for _, name := range []string{
		"offsets.topic.replication.factor", "transaction.state.log.replication.factor", "transaction.state.log.min.isr",
		"share.coordinator.state.topic.replication.factor", "share.coordinator.state.topic.min.isr",
	} {
		n.setDefault(name, "1")
	}
}

// completeSingleNode makes the node a cluster of its own, unless the configs have roles and a quorum, or the node
// has only one role. The defaults are those of apache/kafka without variables.
func (n *Node) completeSingleNode(port int) {
	roles := configs.List(n.get("process.roles"))
	hasQuorum := n.get(voters) != "" || n.get("controller.quorum.bootstrap.servers") != ""
	if len(roles) == 1 || len(roles) > 0 && hasQuorum {
		return
	}
	n.ZooKeeper = len(roles) == 0 && n.get("zookeeper.connect") != ""
	if n.ZooKeeper {
		n.warn("zookeeper.connect is not used: this node runs its own controller, and is the only broker of its cluster")
		maps.DeleteFunc(n.Configs, func(name, _ string) bool { return strings.HasPrefix(name, "zookeeper.") })
	}
	n.Standalone = n.ZooKeeper
	if class := n.get(authorizerClass); len(roles) == 0 && slices.Contains(zooKeeperAuthorizers, class) {
		n.warn("%s needs ZooKeeper: this node uses %s", class, standardAuthorizer)
		n.Configs[authorizerClass] = standardAuthorizer
	}
	n.setDefault("process.roles", "broker,controller")
	n.setDefault(controllerNames, "CONTROLLER")
	n.setDefault("group.initial.rebalance.delay.ms", "0")
	n.useOneReplica()
	if n.get("broker.id") == "-1" { // with ZooKeeper this selects a generated id
		delete(n.Configs, "broker.id")
	}
	n.setDefault("node.id", cmp.Or(n.ID(), "1"))

	name, _, _ := strings.Cut(strings.ToUpper(n.get(controllerNames)), ",")
	name = strings.TrimSpace(name)
	n.mapToPlaintext(name)
	list, ok := n.listeners(listeners)
	if !ok {
		return
	}
	if find(list, "PLAINTEXT_HOST") >= 0 {
		n.mapToPlaintext("PLAINTEXT_HOST")
	}
	if find(list, name) < 0 {
		list = append(list, listener{name, "127.0.0.1", fmt.Sprint(port)})
		n.setListeners(listeners, list)
		n.Standalone = true
	}
	if !hasQuorum {
		at := list[find(list, name)]
		if isAnyHost(at.host) {
			at.host = "localhost"
		}
		n.Configs[voters] = n.ID() + "@" + at.host + ":" + at.port
	}
}

func isAnyHost(host string) bool { return host == "" || host == "0.0.0.0" || host == "[::]" }

// protocols returns the security protocol of each listener name.
func (n *Node) protocols() map[string]string {
	protocols := map[string]string{}
	for _, pair := range configs.List(cmp.Or(n.get(protocolMap), configs.Broker(protocolMap).Default)) {
		name, protocol, _ := strings.Cut(strings.ToUpper(pair), ":")
		protocols[strings.TrimSpace(name)] = strings.TrimSpace(protocol)
	}
	return protocols
}

// listenersWith returns the names of the listeners whose protocol contains SASL or SSL. The controllers' listener is
// among them also if the node only connects to it.
func (n *Node) listenersWith(security string) []string {
	names, protocols := configs.List(strings.ToUpper(n.get(controllerNames))), n.protocols()
	list, _ := n.listeners(listeners)
	for _, l := range list {
		names = xslices.AppendNew(names, l.name)
	}
	return slices.DeleteFunc(names, func(name string) bool { return !strings.Contains(protocols[name], security) })
}

func (n *Node) isController(listener string) bool {
	return slices.Contains(configs.List(strings.ToUpper(n.get(controllerNames))), listener)
}

// prefixOf returns the prefix of the configs of a listener.
func prefixOf(listener string) string { return "listener.name." + strings.ToLower(listener) + "." }

// mapToPlaintext adds a listener to the protocol map, unless it is there.
func (n *Node) mapToPlaintext(name string) {
	if _, ok := n.protocols()[name]; !ok {
		n.Configs[protocolMap] = cmp.Or(n.get(protocolMap), configs.Broker(protocolMap).Default) + "," + name + ":PLAINTEXT"
	}
}

// advertiseHostname advertises the name of the container for client listeners without a host, as Kafka does
// (KafkaConfig.effectiveAdvertisedBrokerListeners). Other containers cannot use localhost.
func (n *Node) advertiseHostname(hostname string) {
	bound, ok1 := n.listeners(listeners)
	told, ok2 := n.listeners(advertised)
	if !ok1 || !ok2 || hostname == "" {
		return
	}
	for _, l := range bound {
		i := find(told, l.name)
		switch {
		case n.isController(l.name) && n.get(voters) != "": // its address is in the list of voters
		case i < 0 && l.host == "":
			told = append(told, listener{l.name, hostname, l.port})
		case i >= 0 && told[i].host == "":
			told[i].host = hostname
		}
	}
	if len(told) > 0 {
		n.setListeners(advertised, told)
	}
}
