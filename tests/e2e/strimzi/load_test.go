package strimzi

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"trial/sim/cluster/plan"
	"trial/sim/strimzi"
)

// exported compares clusters without their functions and positions in files.
var exported = cmpopts.IgnoreUnexported(strimzi.Cluster{})

func TestShopIsRead(t *testing.T) {
	c := load(t, "shop-persistent.yaml", "topics.yaml")
	want := &strimzi.Cluster{
		Name: "shop", Version: "4.3.0", ELR: true,
		Pools: []strimzi.Pool{
			{Name: "ctl", Roles: plan.ControllerOnly, Storage: []string{"persistent"}, IDs: []int32{0, 1, 2}},
			{Name: "data", Roles: plan.BrokerOnly, Storage: []string{"persistent", "persistent"}, IDs: []int32{3, 4, 5}},
		},
		Settings:  []plan.Setting{{Key: "default.replication.factor", Value: "3"}, {Key: "min.insync.replicas", Value: "2"}, {Key: "offsets.topic.replication.factor", Value: "3"}},
		HasTopics: true,
		Topics: []plan.Topic{
			{Name: "orders", Partitions: 6, Replicas: 3, Configs: []plan.Setting{{Key: "min.insync.replicas", Value: "2"}, {Key: "retention.ms", Value: "604800000"}}},
			{Name: "audit", Partitions: 2, Replicas: 1},
		},
		Listeners: []strimzi.Listener{{Name: "plain", Port: 9092, Type: "internal"}},
		Users:     []strimzi.User{{Name: "teller", Authentication: strimzi.MutualTLS}},
	}
	if d := cmp.Diff(want, c, exported); d != "" {
		t.Errorf("-want +got:\n%s", d)
	}
	lines := []string{
		"n1 to n3 are shop-ctl-0 to 2: controller, 1 volume, persistent",
		"n4 to n6 are shop-data-3 to 5: broker, 2 volumes, persistent",
		"zones a: n1 n4, b: n2 n5, c: n3 n6; not configured in the brokers (no spec.kafka.rack)",
	}
	if d := cmp.Diff(lines, c.Lines(3)); d != "" {
		t.Errorf("-want +got:\n%s", d)
	}
}

// The file has node ids in an annotation, several volumes per node, racks, and an old
// metadata version.
func TestSixIsRead(t *testing.T) {
	c := load(t, "six.yaml")
	want := []strimzi.Pool{{Name: "both", Roles: plan.BothRoles, Storage: []string{"persistent", "ephemeral"}, IDs: []int32{10, 11, 12, 13, 14, 15}}}
	if d := cmp.Diff(want, c.Pools); d != "" || c.ELR || !c.Rack {
		t.Errorf("ELR %v, rack %v; -want +got:\n%s", c.ELR, c.Rack, d)
	}
	p, err := c.Plan(c.Questions(3)[0], 1, 3)
	if err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{
		"node     n4 roles=broker,controller rack=a volumes=2 storage=persistent,ephemeral\n", "elr      false\n",
		"topic    test partitions=4 replicas=2\n", "set      min.insync.replicas=1\n",
	} {
		if !strings.Contains(p.String(), want) {
			t.Errorf("the plan lacks %q:\n%s", want, p)
		}
	}
}

const (
	kafkaYAML = "apiVersion: kafka.strimzi.io/v1\nkind: Kafka\nmetadata:\n  name: k\nspec:\n  kafka:\n"
	poolYAML  = "---\napiVersion: kafka.strimzi.io/v1\nkind: KafkaNodePool\nmetadata:\n  name: p\n  labels:\n    strimzi.io/cluster: k\nspec:\n" +
		"  replicas: 3\n  roles: [controller, broker]\n  storage: {type: ephemeral}\n"
	topicYAML = "---\napiVersion: kafka.strimzi.io/v1\nkind: KafkaTopic\nmetadata:\n  name: t\n  labels:\n    strimzi.io/cluster: k\nspec:\n"
)

func TestWrongFilesSayWhereAndWhy(t *testing.T) {
	good := kafkaYAML + "    version: 4.3.0\n" + poolYAML
	if _, err := strimzi.Load(strimzi.File{Name: "k.yaml", Data: []byte(good)}); err != nil {
		t.Fatal(err)
	}
	pool := func(old, new string) string {
		bad := strings.Replace(good, old, new, 1)
		if bad == good {
			t.Fatalf("the file does not contain %q", old)
		}
		return bad
	}
	for _, c := range []struct{ name, text, want string }{
		{"no YAML", "a: [", "k.yaml:1: this is not valid YAML: did not find expected node content; check the indentation, and put quotes around text that has ': ' or begins with {"},
		{"a tab", "apiVersion: v1\nspec:\n\treplicas: 3\n", "k.yaml:3: there is a tab before the first word; YAML requires spaces"},
		{"Markdown", "```yaml\nkind: Kafka\n```\n", "k.yaml:1: ``` marks code in Markdown; remove such lines"},
		{"a no-break space", "apiVersion: v1\nkind:\u00a0Kafka\n", "k.yaml:2: there is a no-break space (U+00A0), probably copied from a web page or a word processor; YAML requires ordinary spaces"},
		{"nothing", "", "k.yaml: there is no Kafka resource"},
		{"a list", "- a\n", "k.yaml:1: a resource is a mapping with apiVersion, kind, metadata and spec, not a list"},
		{"no kind", "apiVersion: kafka.strimzi.io/v1\n", "k.yaml:1: a resource needs apiVersion and kind"},
		{"an unknown API", pool("strimzi.io/v1\nkind: Kafka\n", "strimzi.io/v2\nkind: Kafka\n"),
			`k.yaml:1: apiVersion is "kafka.strimzi.io/v2"; the version must be v1, v1beta2, v1beta1 or v1alpha1`},
		{"a foreign API", pool("kafka.strimzi.io/v1\nkind: Kafka\n", "v1\nkind: Kafka\n"),
			`k.yaml:1: apiVersion is "v1"; for a Kafka it must be kafka.strimzi.io/v1 or kafka.strimzi.io/v1beta2`},
		{"a misspelt kind", pool("kind: KafkaNodePool", "kind: KafkaNodepool"), "k.yaml:10: unknown kind KafkaNodepool; did you mean KafkaNodePool?"},
		{"no name", pool("  name: k\n", "  labels: {}\n"), "k.yaml:3: metadata has no name"},
		{"no label", pool("    strimzi.io/cluster: k\n", "    app: k\n"),
			"k.yaml:12: KafkaNodePool p does not name its cluster: add the label strimzi.io/cluster"},
		{"pool of another cluster", pool("strimzi.io/cluster: k\n", "strimzi.io/cluster: other\n"),
			"k.yaml:4: no KafkaNodePool has the label strimzi.io/cluster: k; since Strimzi 0.46 node pools describe the nodes"},
		{"ZooKeeper without its nodes", kafkaYAML + "    replicas: 3\n    storage: {type: ephemeral}\n  zookeeper: {}\n",
			"k.yaml:9: without KafkaNodePool resources spec.kafka and spec.zookeeper need replicas and storage"},
		{"no kafka", "apiVersion: kafka.strimzi.io/v1\nkind: Kafka\nmetadata: {name: k}\nspec: {entityOperator: {}}\n", "k.yaml:4: spec of Kafka k has no kafka"},
		{"a Kafka twice", good + "---\n" + kafkaYAML + "    version: 4.3.0\n", "k.yaml:20: Kafka k is defined twice, first in k.yaml:1"},
		{"a second Kafka without nodes", good + "---\n" + strings.Replace(kafkaYAML, "name: k", "name: l", 1) + "    version: 4.3.0\n",
			"k.yaml:23: no KafkaNodePool has the label strimzi.io/cluster: l; since Strimzi 0.46 node pools describe the nodes"},
		{"a misspelt field", pool("  replicas: 3\n", "  replicsa: 3\n"),
			"k.yaml:15: spec of KafkaNodePool p has no replicas\nk.yaml:16: unknown field spec.replicsa; did you mean replicas?"},
		{"a word for a number", pool("replicas: 3", "replicas: three"), "k.yaml:16: spec.replicas is three; it must be a whole number from 0 to 50"},
		{"an unknown role", pool("[controller, broker]", "[controller, boss]"), `k.yaml:17: spec.roles[1] is "boss"; it must be controller or broker`},
		{"no controller", pool("[controller, broker]", "[broker]"), "k.yaml:4: no KafkaNodePool of k has the role controller"},
		{"no broker", pool("[controller, broker]", "[controller]"), "k.yaml:4: no KafkaNodePool of k has the role broker"},
		{"unknown storage", pool("type: ephemeral", "type: tape"), `k.yaml:18: spec.storage.type is "tape"; it must be ephemeral, persistent-claim or jbod`},
		{"no size", pool("{type: ephemeral}", "{type: persistent-claim}"), "k.yaml:18: spec.storage is a persistent-claim and has no size"},
		{"an id twice", pool("{type: ephemeral}", "\n    type: jbod\n    volumes:\n      - {id: 0, type: ephemeral}\n      - {id: 0, type: ephemeral}"),
			"k.yaml:22: spec.storage.volumes[1] has the id 0, like the volume in line 21"},
		{"two metadata logs", pool("{type: ephemeral}", "\n    type: jbod\n    volumes:\n      - {id: 0, type: ephemeral, kraftMetadata: shared}\n      - {id: 1, type: ephemeral, kraftMetadata: shared}"),
			"k.yaml:22: spec.storage.volumes[1] has kraftMetadata, like the volume in line 21; one volume has the metadata log"},
		{"node ids", pool("  name: p\n", "  name: p\n  annotations:\n    strimzi.io/next-node-ids: \"[a]\"\n"),
			`k.yaml:14: the annotation strimzi.io/next-node-ids is "[a]"; write ids and ranges of ids, as in [0, 1, 10-20]`},
		{"a misspelt config", pool("    version: 4.3.0\n", "    config:\n      min.insync.replica: 2\n"),
			"k.yaml:8: Kafka has no broker config min.insync.replica; did you mean min.insync.replicas?"},
		{"a wrong value", pool("    version: 4.3.0\n", "    config:\n      num.partitions: 1\n      min.insync.replicas: two\n"),
			`k.yaml:9: min.insync.replicas = "two": must be a whole number from 1 to 2147483647`},
		{"no value", pool("    version: 4.3.0\n", "    config:\n      min.insync.replicas:\n"),
			"k.yaml:8: spec.kafka.config.min.insync.replicas has no value, which Strimzi rejects; write a value or remove the line"},
		{"a list of values", pool("    version: 4.3.0\n", "    config:\n      log.cleanup.policy: [compact, delete]\n"),
			"k.yaml:8: spec.kafka.config.log.cleanup.policy is a list, which Strimzi rejects; write the values separated by commas, as in a,b"},
		{"a number in quotes", good + topicYAML + "  partitions: \"6\"\n",
			`k.yaml:27: spec.partitions is the text "6"; write the number without quotes: 6`},
		{"more copies than brokers", pool("    version: 4.3.0\n", "    config:\n      transaction.state.log.replication.factor: 4\n"),
			"k.yaml:8: transaction.state.log.replication.factor is 4; Strimzi rejects a value above the number of brokers, 3"},
		{"no version", pool("version: 4.3.0", "version: newest"), `k.yaml:7: spec.kafka.version is "newest"; write a version, as in 4.3.1 or 4.3-IV0`},
		{"rack without a key", pool("    version: 4.3.0\n", "    rack:\n      type: x\n"), "k.yaml:7: spec.kafka.rack has no topologyKey"},
		{"too many replicas", good + topicYAML + "  replicas: 4\n", "k.yaml:27: the topic t needs 4 replicas, but the cluster has 3 brokers"},
		{"a topic's misspelt config", good + topicYAML + "  config:\n    retention.mss: 4\n", "k.yaml:28: Kafka has no topic config retention.mss; did you mean retention.ms?"},
		{"a topic twice", good + topicYAML + "  replicas: 1\n" + topicYAML + "  partitions: 1\n", "k.yaml:32: a second KafkaTopic for the topic t"},
		{"an illegal topic", good + strings.Replace(topicYAML, "name: t", "name: t/u", 1) + "  replicas: 1\n",
			`k.yaml:23: "t/u" is not a valid topic name: use up to 249 of the characters a-z A-Z 0-9 . _ -`},
	} {
		t.Run(c.name, func(t *testing.T) {
			got, err := strimzi.Load(strimzi.File{Name: "k.yaml", Data: []byte(c.text)})
			if err == nil {
				t.Fatalf("it was read: %+v", got)
			}
			if d := cmp.Diff(c.want, err.Error()); d != "" {
				t.Errorf("-want +got:\n%s", d)
			}
		})
	}
}

func TestSetReachesTopicsThatUseTheDefaults(t *testing.T) {
	c := loadOne(t, kafkaYAML+poolYAML+topicYAML+"  partitions: 2\n")
	c.Set("default.replication.factor", "3")
	c.Set("num.partitions", "9")
	if got := c.Topics[0]; got.Replicas != 3 || got.Partitions != 2 {
		t.Errorf("%+v; want the 3 replicas of the default and its own 2 partitions", got)
	}
}
