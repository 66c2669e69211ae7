package main

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"trial/internal/cli"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/lessons/stories"
	"trial/sim/strimzi"
	"trial/sim/testkit/trytest"
)

const oldStrimzi, oldCompose = "testdata/zookeeper/strimzi.yaml", "testdata/zookeeper/docker-compose.yml"

// unstarted returns an engine for plans that do not run.
func unstarted(major, minor int, m plan.MetadataSource) *plan.Engine {
	return &plan.Engine{Name: fmt.Sprintf("kafka:%d.%d.0", major, minor), Release: [2]int{major, minor}, Metadata: m, KafkaLogs: true, Driver: true}
}

// describeOn returns the nodes, plans and assumptions of a file on an engine, or the error.
func describeOn(text string, e *plan.Engine) string {
	all, err := (&clusterFlags{engine: e.Name, zones: clusterZones}).readClusters([]strimzi.File{{Name: "f.yml", Data: []byte(text)}})
	if err == nil {
		err = all[0].SetEngine(e)
	}
	if err != nil {
		return err.Error()
	}
	c := all[0]
	out := fmt.Sprint(c.Lines(3), c.Warnings(), c.Neutral())
	for i, q := range c.Questions(3) {
		p, err := c.Plan(q, 1, 3)
		if err == nil {
			_, err = plan.ParsePlan(p.String())
		}
		if err != nil {
			return err.Error()
		}
		if out += " " + q.Key; i == 0 {
			out += fmt.Sprint(" ", p.String(), c.Assumptions(q))
		}
	}
	return trytest.Unbroken(out)
}

func TestFilesBecomePlansForAnEngine(t *testing.T) {
	read := func(name string) string {
		b, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		return string(b)
	}
	const confluent = `services:
  zk: {image: "confluentinc/cp-zookeeper:6.2.1", volumes: ["zk:/var/lib/zookeeper"]}
  a:
    image: confluentinc/cp-kafka:${TRIAL_NO_TAG:-6.2.1}
    environment: &env {KAFKA_ZOOKEEPER_CONNECT: "zk:2181", KAFKA_BROKER_RACK: east, KAFKA_ZOOKEEPER_SESSION_TIMEOUT_MS: 7000}
    volumes: [{type: volume, source: a, target: /var/lib/kafka/data/}]
  b: {image: "confluentinc/cp-kafka:6.2.1", mem_limit: 1g, environment: {<<: *env, KAFKA_BROKER_RACK: west, KAFKA_NUM_PARTITIONS: 4}}
  setup:
    image: confluentinc/cp-kafka:6.2.1
    command: [sh, -c, "kafka-topics --create --topic t --replication-factor 2 --config min.insync.replicas=2; kafka-topics --create --topic $$T"]
`
	const bitnami = "services:\n  k: {image: 'bitnami/kafka:3.9', scale: 3, volumes: ['./k:/bitnami:rw'], environment: ['KAFKA_CFG_PROCESS_ROLES=controller,broker']}\n"
	zk, kraft := plan.FromZooKeeper, plan.FromKRaft
	for _, c := range []struct {
		text string
		e    *plan.Engine
		want string // parts between bars; one that begins with ! must be absent
	}{
		{read(oldStrimzi), unstarted(3, 9, zk), "shop-zookeeper-0: ZooKeeper server|broker.session.timeout.ms=18000|protocol.version=3.8|num.io.threads=2|downconversion.enable=false|" +
			"files have Kafka 3.8.0|spec.zookeeper.config|plain listeners|config.create.topic.policy|node-loss-zookeeper|!Policy|!TLSv1.2|!KRaft|!Kafka 4.3|!--elr|!config.num.io"},
		{read(oldStrimzi), unstarted(2, 8, zk), "does not know this version"},
		{read(oldStrimzi), unstarted(4, 0, kraft), "the last release with ZooKeeper is 3.9"},
		{read(oldCompose), unstarted(2, 1, zk), "kafka: broker, 1 volume, ephemeral|session.timeout.ms=6000|orders partitions=2|offsets.topic.replication.factor=1|!zone-loss|!podAnti"},
		{confluent, unstarted(2, 8, zk), "a: broker, 1 volume, persistent|server, 1 volume, ephemeral|b (west): n2|broker.session.timeout.ms=7000|TRIAL_NO_TAG|" +
			"t partitions=4 replicas=2 min.insync.replicas=2|num.partitions of b|b.mem_limit|setup.command|zone-loss-b|!zone-loss-c|!n4|!files have Kafka"},
		{bitnami, unstarted(4, 1, kraft), "k-1 to 3: broker and controller, 1 volume, persistent|elr true|txn 2|files have Kafka 3.9"},
		{bitnami, unstarted(3, 9, kraft), "engine kafka:3.9.0|!elr true|!txn 2"},
		{bitnami, unstarted(2, 8, zk), "has KRaft"},
		{"services: {k: {image: apache/kafka, ports: [$TRIAL_NO_PORT], enviroment: {A: b}}}", unstarted(3, 9, kraft), "k.enviroment|TRIAL_NO_PORT|!k.ports"},
		{bitnami + "  z: {image: zookeeper}", unstarted(3, 9, kraft), "must have one cluster"},
		{"services: {k: {image: apache/kafka, env_file: k.env}}", unstarted(3, 9, kraft), "k.env not found"},
		{"services: {web: {image: nginx}, empty: }", unstarted(3, 9, kraft), "no service is a broker"},
	} {
		got := describeOn(c.text, c.e)
		for part := range strings.SplitSeq(c.want, "|") {
			if text, absent := strings.CutPrefix(part, "!"); strings.Contains(got, text) == absent {
				t.Errorf("%s: want %s in\n%s", c.e.Name, part, got)
			}
		}
	}
}

func TestAClusterHasTheVariablesOfDotEnv(t *testing.T) {
	t.Chdir(t.TempDir())
	for dotEnv, want := range map[string]string{"TRIAL_NODES=3": "k-1 to 3", "TRIAL_NODES='3": ".env:1: "} {
		trytest.Must(0, os.WriteFile(".env", []byte(dotEnv), 0o600))
		if got := describeOn("services: {k: {image: apache/kafka, scale: $TRIAL_NODES}}", unstarted(3, 9, plan.FromKRaft)); !strings.Contains(got, want) {
			t.Errorf("%s: want %s in\n%s", dotEnv, want, got)
		}
	}
}

func TestFilesAndStoriesNameTheEngineThatTheyNeed(t *testing.T) {
	for args, want := range map[string]string{
		"run --cluster " + oldCompose:                                       "as in --engine kafka:",
		"run --cluster " + oldStrimzi + " --engine kafka:4.4.0":             "the cluster shop has ZooKeeper",
		"run --cluster " + oldStrimzi + " --engine kafka:3.9.0,zookeeper=3": "the files determine",
		"story acks --engine kafka:3.9.0":                                   "only the stories about ZooKeeper",
		"story zookeeper-session --engine trial":                            "needs Apache Kafka with ZooKeeper",
	} {
		if code, _, errs := simrun(t, strings.Fields(args)...); code != cli.ExitUsage || !strings.Contains(trytest.Unbroken(errs), want) {
			t.Errorf("simrun %s: exit %d, %s; want %q", args, code, errs, want)
		}
	}
	for _, s := range stories.OnZooKeeper() {
		if _, out, errs := simrun(t, "story", s.Name, "--plan"); !strings.Contains(out, "engine "+s.Engine) || strings.ContainsAny(out, "{}") {
			t.Errorf("%s has the plan\n%s%s", s.Name, out, errs)
		}
	}
}

func TestAnEmptiedZooKeeperIsALossAlthoughClientsContinue(t *testing.T) {
	all, err := (&clusterFlags{}).load(nil, "--cluster", []string{oldStrimzi}, nil)
	if err != nil || all[0].SetEngine(unstarted(3, 9, plan.FromZooKeeper)) != nil {
		t.Fatal(err)
	}
	c := all[0]
	q := c.Questions(1)[0]
	p, err := c.Plan(q, 1, 1)
	for node, want := range map[string]strimzi.Word{"n1": strimzi.Survives, "n3": strimzi.Loses} {
		if a := c.Judge(q, []run.Result{{Plan: p, Verdict: run.Pass, Emptied: []string{node}}}); err != nil || a.Word != want {
			t.Errorf("with an empty %s: %v, %s: %s", node, err, a.Word, a.Reason)
		}
	}
}
