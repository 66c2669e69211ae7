package project

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"trial/engine/kafka/control/configs"
	"trial/host/serve"
	"trial/internal/data/xslices"
)

// Cluster is the Kafka cluster of a project.
type Cluster struct {
	Brokers int               // of the file
	Configs map[string]string // that apply to Trial's brokers
	Topics  []serve.Topic
	Users   []User
	// OldRelease is that of the image, if it has versions of requests that Kafka 4 has removed (KIP-896).
	OldRelease string
	// Hosts are the names in advertised listeners, and LocalPorts the ports of those at localhost.
	Hosts      []string
	LocalPorts []uint16
	// RegistryPorts are the ports of the schema registry, if there is one.
	RegistryPorts []uint16

	ignored []string // configs and protocols
	quorum  []string // the controllers or servers of ZooKeeper
}

// FewestBrokers is the size of a cluster that survives faults. A smaller one is for development, and stands for one of this size.
const FewestBrokers = 3

var (
	override     = regexp.MustCompile(`--override[ =]([\w.]+)=["']?([^\s"']+)`)
	listener     = regexp.MustCompile(`([\w.-]*):(\d+)`)
	beforeKafka4 = regexp.MustCompile(`^([0-3]\.\d+)(\.\d+)?`)
	hostName     = regexp.MustCompile(`^[\w.-]*[A-Za-z][\w.-]*$`)
	// ofWiring matches the configs that only connect the containers, and those that services cannot notice.
	ofWiring = regexp.MustCompile(`^(zookeeper|confluent|metrics?|jmx|log4j|advertised|kraft)\.|^(port|host\.name|cluster\.id|enable\.kraft)$|\.num\.partitions$`)
	// ofLogins matches the configs that addUsers reads, and those that choose mechanisms. Each port has all of them.
	ofLogins = regexp.MustCompile(`(^|\.)sasl\.(jaas\.config|enabled\.mechanisms|mechanism\..*)$`)
	// ofSecurity matches the configs that would lock out Trial's own clients.
	ofSecurity    = regexp.MustCompile(`^(ssl|sasl|security|authorizer|delegation|listener|super|allow)\.`)
	ofReplication = regexp.MustCompile(`replication\.factor$|min\.isr$|^min\.insync\.replicas$`)
)

func isHostName(name string) bool { return name != "localhost" && hostName.MatchString(name) }

type address struct {
	host string
	port uint16
}

func listeners(text string) (list []address) {
	for _, m := range listener.FindAllStringSubmatch(text, -1) {
		list = append(list, address{m[1], portNumber(m[2])})
	}
	return list
}

func (c *Cluster) advertise(text string) {
	for _, l := range listeners(text) {
		if isHostName(l.host) && !strings.HasSuffix(l.host, ".internal") {
			c.Hosts = xslices.AppendNew(c.Hosts, l.host)
		} else if l.host != "" {
			c.LocalPorts = xslices.AppendNew(c.LocalPorts, l.port)
		}
	}
}

// addNode adds a broker or a controller.
func (c *Cluster) addNode(s *Service, n node) error {
	for _, m := range override.FindAllStringSubmatch(s.script(), -1) {
		if !strings.Contains(m[2], "$") {
			n.Configs[m[1]] = m[2]
		}
	}
	quorum := quorumOf(n.Configs)
	if separate(quorum, c.quorum) {
		return fmt.Errorf("it belongs to a second cluster, and Trial simulates one; write leave_out: [%s] in %s", s.Name, Extension)
	}
	c.quorum = append(c.quorum, quorum...)
	if strings.TrimSpace(n.Configs["process.roles"]) == "controller" {
		s.Role = Controller
		return nil
	}
	s.Role = Broker
	c.Brokers += s.GetScale()
	if m := beforeKafka4.FindStringSubmatch(n.version); m != nil {
		c.OldRelease = m[1] + cmp.Or(m[2], ".0")
	}
	c.advertise(n.Configs["advertised.listeners"])
	c.addConfigs(s, n.Configs)
	c.addUsers(s)
	topics, err := n.topics()
	c.addTopics(topics...)
	return err
}

func (c *Cluster) addConfigs(s *Service, written map[string]string) {
	for _, key := range slices.Sorted(maps.Keys(written)) {
		switch value := written[key]; {
		case value == "" || configs.Place(key) || ofWiring.MatchString(key) || ofLogins.MatchString(key):
		case configs.Setting(key) == nil || ofSecurity.MatchString(key):
			c.ignored = xslices.AppendNew(c.ignored, key)
		case configs.Setting(key).Check(value) != nil: // older releases have wider ranges
			c.ignored = xslices.AppendNew(c.ignored, key+"="+value+" (not valid in Kafka 4)")
		case cmp.Or(c.Configs[key], value) != value:
			c.ignored = append(c.ignored, "the different "+key+" of "+s.Name)
		default:
			c.Configs[key] = value
		}
	}
	if slices.ContainsFunc(s.Files, func(m Mount) bool { return strings.HasSuffix(m.Target, ".properties") }) ||
		slices.ContainsFunc(s.Texts, func(t Text) bool { return strings.HasSuffix(t.Target, ".properties") }) {
		c.ignored = xslices.AppendNew(c.ignored, "mounted properties")
	}
}

var redpandaAddress = regexp.MustCompile(`--(advertise-kafka|schema-registry)-addr[ =](\S+)`)

// addRedpanda adds a broker that has a schema registry, too.
func (c *Cluster) addRedpanda(s *Service, script string) {
	c.Brokers += s.GetScale()
	c.RegistryPorts = append(c.RegistryPorts, 8081)
	c.ignored = xslices.AppendNew(c.ignored, "Redpanda's own settings and HTTP proxy")
	for _, m := range redpandaAddress.FindAllStringSubmatch(script, -1) {
		if m[1] == "advertise-kafka" {
			c.advertise(m[2])
			continue
		}
		for _, l := range listeners(m[2]) {
			c.RegistryPorts = append(c.RegistryPorts, l.port)
		}
	}
}

func (c *Cluster) addTopics(topics ...serve.Topic) {
	for _, t := range topics {
		if !slices.ContainsFunc(c.Topics, func(x serve.Topic) bool { return x.Name == t.Name }) {
			c.Topics = append(c.Topics, t)
		}
	}
}

func (c *Cluster) complete() {
	for _, t := range c.Topics {
		for _, key := range slices.Sorted(maps.Keys(t.Configs)) {
			if def := configs.Topic(key); def == nil || def.Check(t.Configs[key]) != nil {
				c.ignored = append(c.ignored, key+" of "+t.Name+" (not valid in Kafka 4)")
				delete(t.Configs, key)
			}
		}
	}
	if c.Brokers < FewestBrokers {
		c.dropReplication()
	}
}

// dropReplication is for a cluster for development. With its replication a crash of a broker would lose records, and a service
// would get the blame.
func (c *Cluster) dropReplication() {
	replicates := func(key, _ string) bool { return ofReplication.MatchString(key) }
	maps.DeleteFunc(c.Configs, replicates)
	for i := range c.Topics {
		c.Topics[i].Replicas = 0
		maps.DeleteFunc(c.Topics[i].Configs, replicates)
	}
}
