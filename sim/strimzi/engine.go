package strimzi

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"trial/engine/kafka/control/configs"
	"trial/sim/cluster/plan"
)

// The assumptions of runs on another engine than Trial's own.
var (
	plainListeners = subject{"security", anyRun, "Listeners, TLS, logins, ACLs and quotas neither reject nor delay requests: the engine runs with plain listeners and no authorizer."}
	zooKeeperSetup = subject{"zookeeper-servers", anyRun, "The ZooKeeper servers behave as those that come with the engine, with Trial's configs: tickTime is 500, and sessions may last 10 minutes."}
)

// HasZooKeeper reports whether the files have ZooKeeper servers in place of controllers.
func (c *Cluster) HasZooKeeper() bool { return c.zooKeeper }

// onZooKeeper reports whether the simulated cluster runs ZooKeeper. Trial's own engine never does.
func (c *Cluster) onZooKeeper() bool { return c.zooKeeper && c.engine != nil }

// SetEngine makes the plans run on a loaded engine. Call it once, after Set and SetELR. Settings in the files that
// can't be passed to the engine become assumptions.
func (c *Cluster) SetEngine(e *plan.Engine) error {
	switch uses := e.Metadata == plan.FromZooKeeper; {
	case uses && !c.zooKeeper:
		return fmt.Errorf("the cluster %s has KRaft, and %s runs with ZooKeeper; choose Kafka 3.3 or later, without the option zookeeper", c.Name, e.Name)
	case !uses && c.zooKeeper:
		return fmt.Errorf("the cluster %s has ZooKeeper, and %s runs without it; the last release with ZooKeeper is 3.9", c.Name, e.Name)
	case c.statedELR && c.ELR && !e.Since(4, 0):
		return fmt.Errorf("%s has no eligible leader replicas; remove --elr, or choose Kafka 4.0 or later", e.Name)
	}
	if c.engine = e; !c.statedELR {
		c.ELR, c.statedELR = e.Since(4, 1), !e.Since(4, 0) // older releases leave no doubt
	}
	c.compareRelease()
	c.passConfigs()
	if c.Secured() {
		c.assumed = append(c.assumed, assumption{subject: &plainListeners})
	}
	if !c.zooKeeper {
		return nil
	}
	c.runZooKeeper()
	return c.checkProtocol()
}

func (c *Cluster) release() version { return version{c.engine.Release[0], c.engine.Release[1]} }

// compareRelease replaces the assumption about Trial's own engine, and warns if the files have another version.
func (c *Cluster) compareRelease() {
	name, _, _ := strings.Cut(c.engine.Name, ",")
	same := &subject{kafkaVersion.id, anyRun, "The nodes behave as those of a new cluster of " + name + "."}
	c.assumed = slices.DeleteFunc(c.assumed, func(a assumption) bool { return a.subject == &kafkaVersion && !strings.HasSuffix(a.field, "image") })
	for i := range c.assumed {
		if c.assumed[i].subject == &kafkaVersion {
			c.assumed[i].subject = same
		}
	}
	v, known := parseVersion(c.Version)
	exact, named := strings.CutPrefix(name, "kafka:")
	switch {
	case !known:
	case v != c.release() || named && !strings.HasPrefix(exact+".", c.Version+"."):
		c.Notes = append(c.Notes, fmt.Sprintf("the files have Kafka %s, and the engine is %s", c.Version, name))
	case c.metadata != v:
		c.Notes = append(c.Notes, fmt.Sprintf("the files have the metadata version %d.%d, and the engine starts with its newest one", c.metadata.major, c.metadata.minor))
	default:
		return
	}
	c.assumed = append(c.assumed, assumption{subject: same})
}

// Broker configs that an engine does not get: those of listeners and security, and those that need other classes or servers.
var (
	securityConfig = regexp.MustCompile(`^(listener|advertised\.|host\.name$|port$|authorizer\.|super\.users|allow\.everyone|principal\.|delegation\.|password\.)|` +
		`(^|\.)(ssl|sasl|security|acl|listeners?|reauth)(\.|$)`)
	pluginConfig = regexp.MustCompile(`\.(class|classes|class\.name|reporters|overrides)$|^config\.providers`)
)

// takes reports whether the engine gets a broker config that has no effect on Trial's own.
func (c *Cluster) takes(s plan.Setting) bool {
	switch {
	case securityConfig.MatchString(s.Key) || pluginConfig.MatchString(s.Key) || providerReference.MatchString(s.Value) || strings.ContainsAny(s.Value, " \t\r\n"):
		return false
	case plan.IsFormerConfig(s.Key):
		return c.zooKeeper || !c.engine.Since(4, 0) && s.Key != protocolVersion && !strings.HasPrefix(s.Key, "zookeeper.")
	}
	return configs.Broker(s.Key) != nil && !slices.Contains([]*subject{&tieredStorage, &otherGroups}, ruleFor(ofConfig+s.Key).subject)
}

// passConfigs decides again which configs the plans have.
func (c *Cluster) passConfigs() {
	c.Moot = slices.DeleteFunc(c.Moot, func(s plan.Setting) bool {
		if !c.has(s.Key) && c.takes(s) {
			c.Set(s.Key, s.Value)
		}
		if c.has(s.Key) {
			c.simulates(c.configField(s.Key))
		}
		return c.has(s.Key)
	})
	c.Settings = slices.DeleteFunc(c.Settings, func(s plan.Setting) bool {
		if !securityConfig.MatchString(s.Key) {
			return false
		}
		c.Moot, c.assumed = append(c.Moot, s), append(c.assumed, assumption{&plainListeners, c.configField(s.Key)})
		return true
	})
	for _, f := range c.former {
		if i := topicAt(c.Topics, f.topic.Name); i >= 0 && !c.engine.Since(4, 0) {
			c.Topics[i].Configs = append(c.Topics[i].Configs, f.Setting)
			c.simulates(f.field)
		}
	}
}

// formerConfig is a config of a topic that Kafka 4.0 has removed.
type formerConfig struct {
	topic *plan.Topic
	field string
	plan.Setting
}

// configField returns the name of a broker config in assumptions.
func (c *Cluster) configField(key string) string {
	if c.composed {
		return key
	}
	return strings.TrimPrefix(ofConfig, "Kafka.") + key
}

// simulates takes a field out of those that are ignored or assumed.
func (c *Cluster) simulates(field string) {
	c.Ignored = slices.DeleteFunc(c.Ignored, func(what string) bool { return withoutReason(what) == field })
	c.assumed = slices.DeleteFunc(c.assumed, func(a assumption) bool { return a.field == field })
}

// runZooKeeper makes ZooKeeper servers of the controllers that stand in for them.
func (c *Cluster) runZooKeeper() {
	c.simulates("spec.zookeeper")
	for _, field := range append(c.zooKeeperFields, "") {
		c.assumed = append(c.assumed, assumption{&zooKeeperSetup, field})
	}
	for i := range c.Pools {
		if p := &c.Pools[i]; p.Roles == plan.ControllerOnly && !c.composed {
			c.pods["zookeeper"], p.Name = c.pods[p.Name], "zookeeper"
		}
	}
	session := "18000"
	if !c.engine.Since(2, 5) { // KIP-537
		session = "6000"
	}
	if c.has(plan.BrokerSession) {
		c.Notes = append(c.Notes, plan.BrokerSession+" has no effect with ZooKeeper; "+plan.ZooKeeperSession+" has")
	}
	session = c.setting(plan.ZooKeeperSession, session)
	c.Set(plan.ZooKeeperSession, session)
	c.Set(plan.BrokerSession, session)
}

const protocolVersion = "inter.broker.protocol.version"

// checkProtocol refuses versions with which the brokers do not start, or lack what the checkers expect of their release.
func (c *Cluster) checkProtocol() error {
	for _, key := range []string{protocolVersion, "log.message.format.version"} {
		why := ""
		switch v, ok := parseVersion(c.setting(key, "")); {
		case !c.has(key):
			continue
		case !ok || c.release().before(v):
			why = "the engine does not know this version"
		case v.before(version{0, 11}):
			why = "the simulated clients need the records of Kafka 0.11"
		case key == protocolVersion && v.before(version{2, 8}) && c.engine.HasTopicIDs():
			why = "runs on this engine need the topic ids of Kafka 2.8"
		default:
			continue
		}
		return fmt.Errorf("%s=%s: %s; choose another engine, or use --set %s=%d.%d", key, c.setting(key, ""), why, key, c.release().major, c.release().minor)
	}
	return nil
}

// checkEngine refuses the changes that another engine cannot make during a run.
func (ch *Change) checkEngine(c, to *Cluster, refuse func(string, ...any)) {
	if c.engine == nil {
		return
	}
	if c.zooKeeper != to.zooKeeper {
		refuse("a migration between ZooKeeper and KRaft cannot be simulated")
	}
	if len(ch.Access) > 0 {
		refuse("only Trial's own engine simulates changes of listeners, users, ACLs and quotas; remove --engine")
	}
	if ch.Version != "" && c.engine.Upgrade == "" {
		refuse("the version changes, so name both releases: --engine kafka:%s,upgrade=kafka:%s", cmp.Or(c.Version, "VERSION"), ch.Version)
	}
	for _, x := range ch.Configs {
		if !x.Moot && x.To == "" && plan.IsFormerConfig(x.Key) {
			refuse("%s is removed, and Trial does not know its default; write the new value", x.Key)
		}
	}
}

// Each request costs another engine about two milliseconds, so its plans have a light load.
const (
	enginePartitions  = 12 // in place of MaxPartitions, unless there are more brokers
	engineTurnSeconds = 3  // a producer writes to each partition this often
)

func (c *Cluster) mostPartitions() int32 {
	if c.engine != nil {
		return max(enginePartitions, c.brokers())
	}
	return MaxPartitions
}

// controllerWord returns what a node with only the role controller is in the runs.
func (c *Cluster) controllerWord() string {
	if c.onZooKeeper() {
		return "ZooKeeper server"
	}
	return "controller"
}
