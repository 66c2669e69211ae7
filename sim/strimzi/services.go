package strimzi

import (
	"fmt"
	"maps"
	"slices"

	"trial/clock"
	"trial/engine/kafka/control/configs"
	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
)

// Composition is a cluster of containers, as described by a Docker Compose file.
type Composition struct {
	Name, Version string
	ZooKeeper     bool // the services with only the role controller are ZooKeeper servers
	Services      []Service
	Topics        []plan.Topic // 0 partitions or replicas: the default of the brokers
	Unread        []string     // parts of the file that may change a verdict
	Notes         []string
}

// Service is a Compose service: a group of identical containers.
type Service struct {
	Name     string
	Replicas int
	Roles    plan.Roles
	Storage  []string          // as in Pool
	Configs  map[string]string // as in a server.properties
	Grace    clock.Duration    // for a shutdown
}

// The assumptions about containers.
var (
	containers = subject{"containers", anyRun, "A pod is a container. One that is replaced, as by docker compose down and up, keeps only named volumes and mounted folders. " +
		"A failed one is started again, with the same node id."}
	ownHosts     = subject{"machines", nodeFails | zoneLost, "Each container has a machine of its own, and each broker.rack is a zone. With Compose alone, all fail together with their host."}
	equalConfigs = subject{"equal-configs", anywhere, "All nodes have the value of the first service that sets a config, although the services differ."}
	unreadParts  = subject{"unknown", anywhere, "The parts of the file that Trial does not read have no effect."}
	noTopics     = subject{"topics", anywhere, "All topics have the defaults of the brokers: Trial has found none in the file."}
)

// inContainers replaces the assumptions that speak of Kubernetes.
var inContainers = map[*subject]*subject{&ownMachines: &ownHosts, &defaultTopics: &noTopics}

// Cluster returns the cluster of the containers. Its plans need SetEngine.
func (x *Composition) Cluster() (*Cluster, error) {
	c := &Cluster{Name: x.Name, Version: x.Version, Notes: x.Notes, zooKeeper: x.ZooKeeper, composed: true, coordinated: true, pods: map[string]*pods{}}
	c.metadata, _ = parseVersion(x.Version)
	c.assumed = []assumption{{subject: &containers}, {subject: &plainListeners}}
	for _, field := range x.Unread {
		c.assumed = append(c.assumed, assumption{&unreadParts, field})
	}
	for _, s := range x.Services {
		if s.Replicas > plan.MaxBrokers-c.nodes() || len(s.Storage) > plan.MaxVolumes {
			return nil, fmt.Errorf("service %s: at most %d nodes with %d volumes each can be simulated", s.Name, plan.MaxBrokers, plan.MaxVolumes)
		}
		c.addService(s)
		c.addConfigs(s, x.Services)
	}
	switch {
	case c.brokers() == 0:
		return nil, fmt.Errorf("no service is a broker; Trial knows the images of apache, bitnami, confluentinc and wurstmeister")
	case c.controllers() == 0:
		return nil, fmt.Errorf("no service is a ZooKeeper server or has the role controller")
	case len(c.zones) > MaxZones:
		return nil, fmt.Errorf("the services name %d racks; at most %d can be simulated", len(c.zones), MaxZones)
	case c.Rack && slices.ContainsFunc(x.Services, func(s Service) bool { return s.Roles != plan.ControllerOnly && s.Configs["broker.rack"] == "" }):
		return nil, fmt.Errorf("only some brokers have broker.rack; set it for all of them or for none")
	}
	for _, t := range x.Topics {
		if t.Partitions == 0 {
			t.Partitions, c.defaultPartitions = int32(c.whole("num.partitions", 1)), append(c.defaultPartitions, t.Name)
		}
		if t.Replicas == 0 {
			t.Replicas, c.defaultReplicas = int32(c.whole("default.replication.factor", 1)), append(c.defaultReplicas, t.Name)
		}
		if topicAt(c.Topics, t.Name) < 0 { // often each broker creates the same topics
			c.Topics = append(c.Topics, t)
		}
	}
	return c, nil
}

func (c *Cluster) addService(s Service) {
	p, x := Pool{Name: s.Name, Roles: s.Roles, Storage: s.Storage}, &pods{grace: &s.Grace}
	for i := range s.Replicas {
		p.IDs = append(p.IDs, int32(c.nodes()+i))
	}
	if rack := s.Configs["broker.rack"]; rack != "" {
		c.Rack, c.zones = true, xslices.AppendNew(c.zones, rack)
		slices.Sort(c.zones)
		x.zoneRules = append(x.zoneRules, func(zone string) bool { return zone == rack })
	}
	c.Pools, c.pods[s.Name] = append(c.Pools, p), x
}

// addConfigs adds the configs of a service to those that all nodes of a plan share.
func (c *Cluster) addConfigs(s Service, all []Service) {
	for _, key := range slices.Sorted(maps.Keys(s.Configs)) {
		value := s.Configs[key]
		assume := func(what *subject) { c.assumed = append(c.assumed, assumption{what, key}) }
		switch {
		case securityConfig.MatchString(key):
			assume(&plainListeners)
			continue
		case key == "metadata.log.dir":
			assume(&otherConfigs)
			continue
		case configs.Place(key) || key == "zookeeper.connect" || c.has(key) || plan.ConfigValue(c.Moot, key) != "":
			continue
		case configs.Setting(key) != nil && !providerReference.MatchString(value):
			c.Set(key, value)
		default:
			c.Moot = append(c.Moot, plan.Setting{Key: key, Value: value})
			assume(&otherConfigs)
		}
		if slices.ContainsFunc(all, func(o Service) bool {
			other, set := o.Configs[key]
			return other != value && (set || o.Roles != plan.ControllerOnly)
		}) {
			c.assumed = append(c.assumed, assumption{&equalConfigs, key + " of " + s.Name})
		}
	}
}
