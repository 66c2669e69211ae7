package strimzi

import (
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"trial/sim/cluster/plan"
	"trial/sim/strimzi"
)

// asList formats the documents of a file like kubectl get -o yaml: as items of one
// List, with the fields that the API server adds.
func asList(text string) string {
	out := "apiVersion: v1\nkind: List\nmetadata:\n  resourceVersion: \"\"\nitems:\n"
	for doc := range strings.SplitSeq(text, "---\n") {
		doc = strings.Replace(doc, "metadata:\n", "metadata:\n  generation: 1\n  uid: 5a0c7f5e\n", 1)
		out += "- " + strings.ReplaceAll(strings.TrimSpace(doc), "\n", "\n  ") + "\n"
	}
	return out
}

func TestAListIsReadLikeItsItems(t *testing.T) {
	text := kafkaYAML + "    version: 4.3.0\n" + poolYAML + topicYAML + "  partitions: 5\n"
	want, err := strimzi.Load(strimzi.File{Name: "k.yaml", Data: []byte(text)})
	if err != nil {
		t.Fatal(err)
	}
	got, err := strimzi.Load(strimzi.File{Name: "k.yaml", Data: []byte(asList(text))})
	if err != nil {
		t.Fatal(err)
	}
	if d := cmp.Diff(want, got, exported); d != "" {
		t.Errorf("-want +got:\n%s", d)
	}
	text = strings.Replace(text, "partitions: 5", "partitions: five", 1)
	if _, err := strimzi.Load(strimzi.File{Name: "k.yaml", Data: []byte(asList(text))}); err == nil || !strings.HasPrefix(err.Error(), "k.yaml:36: spec.partitions is five;") {
		t.Errorf("an error in an item: %v", err)
	}
}

// Running nodes keep the ids in the status of their pool. These may differ from the ids
// that a new pool would get.
func TestNodeIdsOfTheStatusStay(t *testing.T) {
	text := kafkaYAML + "    version: 4.3.0\n" + poolYAML + "status:\n  nodeIds: [4, 1]\n" + strings.Replace(poolYAML, "name: p", "name: a", 1)
	c, err := strimzi.Load(strimzi.File{Name: "k.yaml", Data: []byte(text)})
	if err != nil {
		t.Fatal(err)
	}
	if got := fmt.Sprint(c.Pools[0].IDs, c.Pools[1].IDs); got != "[0 2 3] [4 1 5]" {
		t.Errorf("node ids %s", got)
	}
}

func TestTopicConfigsAreThoseOfTheTopicOperator(t *testing.T) {
	text := kafkaYAML + "    version: 4.3.0\n" + poolYAML + topicYAML + `  config:
    cleanup.policy: [compact, delete]
    retention.ms:
    segment.bytes: 104_857_600
    unclean.leader.election.enable: no
    compression.type: "gzip"
`
	c, err := strimzi.Load(strimzi.File{Name: "k.yaml", Data: []byte(text)})
	if err != nil {
		t.Fatal(err)
	}
	want := []plan.Setting{{Key: "cleanup.policy", Value: "compact,delete"}, {Key: "segment.bytes", Value: "104857600"},
		{Key: "unclean.leader.election.enable", Value: "false"}, {Key: "compression.type", Value: "gzip"}}
	if d := cmp.Diff(want, c.Topics[0].Configs); d != "" {
		t.Errorf("-want +got:\n%s", d)
	}
	if got := strings.Join(c.Ignored, "; "); got != "KafkaTopic spec.config.retention.ms (no value: not set)" {
		t.Errorf("ignored: %s", got)
	}
}

// A cluster with ZooKeeper is simulated with KRaft, and the output says so.
func TestZooKeeperIsReplacedByControllers(t *testing.T) {
	const old = `apiVersion: kafka.strimzi.io/v1beta2
kind: Kafka
metadata: {name: old}
spec:
  kafka:
    version: 3.6.0
    replicas: 4
    config: {inter.broker.protocol.version: "3.6"}
    storage: {type: jbod, volumes: [{id: 0, type: persistent-claim, size: 1Gi}]}
  zookeeper:
    replicas: 3
    storage: {type: ephemeral}
`
	c, err := strimzi.Load(strimzi.File{Name: "old.yaml", Data: []byte(old)})
	if err != nil {
		t.Fatal(err)
	}
	want := []strimzi.Pool{
		{Name: "controller", Roles: plan.ControllerOnly, Storage: []string{"ephemeral"}, IDs: []int32{4, 5, 6}},
		{Name: "kafka", Roles: plan.BrokerOnly, Storage: []string{"persistent"}, IDs: []int32{0, 1, 2, 3}},
	}
	if d := cmp.Diff(want, c.Pools); d != "" {
		t.Errorf("-want +got:\n%s", d)
	}
	if !strings.Contains(strings.Join(c.Ignored, "\n"), "spec.zookeeper (simulated with KRaft: 3 nodes are controllers instead)") {
		t.Errorf("ignored: %q", c.Ignored)
	}
	// During a migration the files contain both pools and ZooKeeper.
	both := kafkaYAML + "    version: 3.9.0\n    replicas: 3\n    storage: {type: ephemeral}\n  zookeeper: {replicas: 3, storage: {type: ephemeral}}\n" + poolYAML
	if c, err = strimzi.Load(strimzi.File{Name: "both.yaml", Data: []byte(both)}); err != nil || len(c.Pools) != 1 {
		t.Errorf("%+v, %v", c, err)
	}
}

func TestSeveralClustersAreToldApart(t *testing.T) {
	one := kafkaYAML + "    version: 4.3.0\n" + poolYAML + topicYAML + "  partitions: 5\n"
	two := strings.NewReplacer("name: k", "name: l", "cluster: k", "cluster: l", "partitions: 5", "partitions: 7").Replace(one)
	staged := strings.NewReplacer("metadata:\n", "metadata:\n  namespace: staging\n", "partitions: 5", "partitions: 9").Replace(one)
	files := []strimzi.File{{Name: "1.yaml", Data: []byte(one)}, {Name: "2.yaml", Data: []byte(two)}, {Name: "3.yaml", Data: []byte(staged)}}
	all, err := strimzi.LoadAll(files...)
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, c := range all {
		got = append(got, fmt.Sprint(c.Namespace, "/", c.Name, " ", len(c.Pools), " ", c.Topics[0].Partitions, c.Ignored))
	}
	if want := "/k 1 5 []\n/l 1 7 []\nstaging/k 1 9 []"; strings.Join(got, "\n") != want {
		t.Errorf("got\n%s\nwant\n%s", strings.Join(got, "\n"), want)
	}
	if _, err := strimzi.Load(files...); err == nil || err.Error() != "the files describe 3 clusters, k, l and k; one is expected" {
		t.Errorf("Load: %v", err)
	}
}
