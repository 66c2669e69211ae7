package strimzi

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"trial/sim/strimzi"
)

// filesOf loads the cluster k from the lines of spec.kafka, and further resources.
func filesOf(t *testing.T, kafka string, more ...string) *strimzi.Cluster {
	t.Helper()
	c, err := strimzi.Load(strimzi.File{Name: "k.yaml", Data: []byte(kafkaYAML + "    version: 4.3.0\n" + kafka + strings.Join(more, ""))})
	if err != nil {
		t.Fatal(err)
	}
	return c
}

// poolOf returns a pool on persistent volumes of 10 GB, with further fields of its spec.
func poolOf(name, roles string, replicas int, spec string) string {
	return fmt.Sprintf("---\n{apiVersion: kafka.strimzi.io/v1, kind: KafkaNodePool, metadata: {name: %s, labels: {strimzi.io/cluster: k}}, "+
		"spec: {replicas: %d, roles: [%s], storage: {type: persistent-claim, size: 10G}, %s}}\n", name, replicas, roles, spec)
}

func topicOf(name, spec string) string {
	return fmt.Sprintf("---\n{apiVersion: kafka.strimzi.io/v1, kind: KafkaTopic, metadata: {name: %s, labels: {strimzi.io/cluster: k}}, spec: {%s}}\n", name, spec)
}

// annotate adds annotations to the result of poolOf or topicOf.
func annotate(resource, annotations string) string {
	return strings.Replace(resource, "metadata: {", "metadata: {annotations: {"+annotations+"}, ", 1)
}

const bothRoles = "controller, broker"

var threeNodes = poolOf("p", bothRoles, 3, "")

// assumedFor returns the assumptions of a question by their ids.
func assumedFor(t *testing.T, c *strimzi.Cluster, key string) map[string]strimzi.Assumption {
	t.Helper()
	all := append(c.Questions(3), strimzi.DiskQuestion())
	i := slices.IndexFunc(all, func(q strimzi.Question) bool { return q.Key == key })
	if i < 0 {
		t.Fatalf("no question %s", key)
	}
	out := map[string]strimzi.Assumption{}
	for _, a := range c.Assumptions(all[i]) {
		out[a.ID] = a
	}
	return out
}

func TestEveryFieldIsSimulatedNeutralOrAssumed(t *testing.T) {
	c := filesOf(t, `    image: mine
    color: red
    logging: {type: inline}
    rack: {topologyKey: topology.kubernetes.io/zone, depth: 2}
    tieredStorage: {type: custom}
    config:
      cordoned.log.dirs: "*"
      num.io.threads: 2
      metrics.num.samples: 3
      log.cleaner.enable: false
      my.plugin.url: x
      min.insync.replicas: ${env:ISR}
      num.partitions: 5
  kafkaExporter: {}
`, annotate(poolOf("p", bothRoles, 3, "config: {a: b}, template: {pod: {hologram: 1, tolerations: []}}"), "strimzi.io/warp: x, helm.sh/hook: y"),
		topicOf("t", "config: {remote.storage.enable: true}"),
		"---\n{apiVersion: v1, kind: ConfigMap, metadata: {name: m}}\n---\n{apiVersion: chaos/v1, kind: PodChaos, metadata: {name: m}}\n",
		"---\n{apiVersion: kafka.strimzi.io/v1, kind: KafkaRebalance, metadata: {name: full}}\n")
	equalLines(t, c.Neutral(), "spec.kafka.logging", "spec.kafkaExporter", "KafkaNodePool spec.template.pod.tolerations", "ConfigMap of v1",
		"spec.kafka.config.cordoned.log.dirs (set by Strimzi)", "spec.kafka.config.metrics.num.samples")
	var got []string
	for _, a := range c.Assumptions(c.Questions(3)[2]) {
		got = append(got, a.ID+": "+strings.Join(a.Fields, ", "))
	}
	equalLines(t, got, "version: spec.kafka.image",
		"unknown: spec.kafka.color, spec.kafka.rack.depth, KafkaNodePool metadata.annotations.strimzi.io/warp, KafkaNodePool spec.config, "+
			"KafkaNodePool spec.template.pod.hologram, PodChaos of chaos/v1",
		"tiered-storage: spec.kafka.tieredStorage, KafkaTopic spec.config.remote.storage.enable", "capacity: spec.kafka.config.num.io.threads",
		"configs: spec.kafka.config.log.cleaner.enable, spec.kafka.config.my.plugin.url, spec.kafka.config.min.insync.replicas",
		"rebalance: KafkaRebalance full", "topic-operator: ")
	if fmt.Sprint(c.Settings) != "[{num.partitions 5}]" {
		t.Errorf("settings %v", c.Settings)
	}
	if p, err := c.Plan(c.Questions(3)[0], 1, 3); err != nil || strings.Contains(p.String(), "remote.storage") {
		t.Errorf("brokers reject a topic with tiered storage: %v\n%s", err, p)
	}
}

func TestAssumptionsAreOnlyAtTheVerdictsThatNeedThem(t *testing.T) {
	three := topicOf("t", "replicas: 3")
	apart := "template: {pod: {affinity: {podAntiAffinity: {" + requiredRule + ": [{topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {strimzi.io/name: %s}}}]}}}}"
	stated := filesOf(t, "", threeNodes, three)
	stated.SetELR(true)
	for _, x := range []struct {
		c       *strimzi.Cluster
		key, id string
		want    bool
	}{
		{filesOf(t, "", threeNodes, three), "node-restart-leader-lagging", "elr", true},
		{filesOf(t, "", threeNodes, three), "rolling-update", "elr", false},
		{stated, "node-restart-leader-lagging", "elr", false},
		{stated, "node-loss-leader", "volumes", true},
		{stated, "node-restart-leader", "volumes", false},
		{stated, "node-restart-leader", "machines", true},
		{stated, "pod-restart-leader", "machines", false},
		{filesOf(t, "", poolOf("p", bothRoles, 3, fmt.Sprintf(apart, "k-kafka"))), "node-restart-leader", "machines", false},
		{filesOf(t, "", poolOf("p", bothRoles, 3, fmt.Sprintf(apart, "other"))), "node-restart-leader", "machines", true},
		{filesOf(t, "    rack: {type: environment-variable, envVarName: R}\n", threeNodes), "zone-loss-a", "rack", true},
		{filesOf(t, "    template: {pod: {terminationGracePeriodSeconds: 5}}\n", threeNodes), "rolling-update", "grace", true},
		{filesOf(t, "", poolOf("p", bothRoles, 2, "")), "rolling-update", "transactions", true},
		{stated, "rolling-update", "transactions", false},
	} {
		if _, got := assumedFor(t, x.c, x.key)[x.id]; got != x.want {
			t.Errorf("%s of %s: %v, want %v", x.id, x.key, got, x.want)
		}
	}
}

func TestTheConfigsThatStrimziAllows(t *testing.T) {
	c := filesOf(t, `    config:
      broker.session.timeout.ms: 30000
      broker.heartbeat.interval.ms: 5000
      controller.socket.timeout.ms: 9
      listener.name.plain-9092.max.connections: 5
      listener.name.other-9093.max.connections: 5
      prometheus.metrics.reporter.port: 1
      Broker.Rack: x
    listeners: [{name: plain, port: 9092}]
`, threeNodes)
	equalLines(t, []string{fmt.Sprint(c.Settings), fmt.Sprint(c.Moot)}, "[{broker.heartbeat.interval.ms 5000} {broker.session.timeout.ms 30000}]",
		"[{controller.socket.timeout.ms 9} {listener.name.plain-9092.max.connections 5}]")
}

func TestTheFilesChooseTheRelease(t *testing.T) {
	for fields, want := range map[string]string{
		"": "4.4", "version: 4.3.0": "4.3", "version: 4.4.0": "4.4", "version: 4.4.0\n    metadataVersion: 4.4-IV2": "4.4", "version: 4.4.0\n    metadataVersion: 4.3-IV0": "4.3",
	} {
		c, err := strimzi.Load(strimzi.File{Name: "k.yaml", Data: []byte(kafkaYAML + "    " + fields + "\n" + threeNodes)})
		if err != nil {
			t.Fatal(err)
		}
		q := c.Questions(3)[0]
		if p, err := c.Plan(q, 1, 3); err != nil || p.Release() != want {
			t.Errorf("%q: got the release %q and %v, want %q", fields, p.Release(), err, want)
		}
		if a, ok := assumedFor(t, c, q.Key)["version"]; ok {
			t.Errorf("%q: the answer assumes %v", fields, a)
		}
	}
}
