package interop

import (
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"trial/host/serve"
)

const tools = "org.apache.kafka.tools."

// Kafka's own tools must work with a Trial cluster as they do with a Kafka cluster.
func TestKafkasToolsWork(t *testing.T) {
	c := ours(t, serve.Config{Brokers: 3, Data: t.TempDir()})
	ask := func(want, class string, args ...string) string {
		t.Helper()
		out, complaints := tool(t, append([]string{class, "--bootstrap-server", c.Addrs()[0]}, args...)...)
		if !regexp.MustCompile(want).MatchString(out) {
			t.Errorf("%s %q says\n%s%s\nwant %s", class, args, tail(out), tail(complaints), want)
		}
		return out
	}
	ask(`Created topic shop`, tools+"TopicCommand", "--create", "--topic", "shop", "--partitions", "3", "--replication-factor", "2")
	ask(`^$`, tools+"TopicCommand", "--alter", "--topic", "shop", "--partitions", "4")
	ask(`PartitionCount: 4\s+ReplicationFactor: 2`, tools+"TopicCommand", "--describe", "--topic", "shop")
	cl := client(t, c.Addrs(), kgo.DefaultProduceTopic("shop"))
	for i := range 100 {
		if err := cl.ProduceSync(t.Context(), kgo.StringRecord(strconv.Itoa(i))).FirstErr(); err != nil {
			t.Fatal(err)
		}
	}

	ask(`(?s)LeaderId: +[123].*MaxFollowerLag: +\d.*CurrentVoters: .*"id": 3`, tools+"MetadataQuorumCommand", "describe", "--status")
	ask(`(?s)Leader.*Follower.*Follower`, tools+"MetadataQuorumCommand", "describe", "--replication")
	ask(`metadata.version .*FinalizedVersionLevel: 4.4`, tools+"FeatureCommand", "describe")

	const config = "org.apache.kafka.tools.ConfigCommand"
	ask(`Completed updating config for topic shop`, config, "--alter", "--entity-type", "topics", "--entity-name", "shop", "--add-config", "min.insync.replicas=2")
	ask(`min.insync.replicas=2 .*DYNAMIC_TOPIC_CONFIG`, config, "--describe", "--entity-type", "topics", "--entity-name", "shop")
	ask(`Completed updating default config for brokers`, config, "--alter", "--entity-type", "brokers", "--entity-default", "--add-config", "log.cleaner.backoff.ms=1000")
	ask(`log.cleaner.backoff.ms=1000 .*STATIC|log.cleaner.backoff.ms=1000 .*DYNAMIC_DEFAULT`, config, "--describe", "--entity-type", "brokers", "--entity-name", "1", "--all")
	ask(`Completed updating config for group buyers`, config, "--alter", "--entity-type", "groups", "--entity-name", "buyers", "--add-config", "consumer.session.timeout.ms=50000")
	ask(`consumer.session.timeout.ms=50000 .*GROUP_CONFIG`, config, "--describe", "--entity-type", "groups", "--entity-name", "buyers")

	ask(`^Topic\s+Partition[^\n]*\n$`, tools+"TransactionsCommand", "find-hanging", "--broker-id", "1")
	ask(`GROUP +STATE`, tools+"consumer.group.ConsumerGroupCommand", "--list", "--state")

	ask(`shop:0:\d+\nshop:1:\d+\nshop:2:\d+\nshop:3:\d+\n`, tools+"GetOffsetShell", "--topic", "shop")
	ask(`"partition":"shop-0","size":\d+`, tools+"LogDirsCommand", "--describe", "--topic-list", "shop")
	reassign(t, ask)
	ask(`PREFERRED|Valid replica`, tools+"LeaderElectionCommand", "--election-type", "preferred", "--topic", "shop", "--partition", "0")
	ask(`^$`, tools+"TopicCommand", "--delete", "--topic", "shop")
	stop(t, c)
}

// reassign plans to move all partitions to two brokers, executes the plan and waits for
// its end.
func reassign(t *testing.T, ask func(want, class string, args ...string) string) {
	t.Helper()
	const class = tools + "reassign.ReassignPartitionsCommand"
	dir := t.TempDir()
	file := func(name, text string) string {
		path := filepath.Join(dir, name)
		if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
		return path
	}
	plan := ask(`Proposed partition reassignment`, class, "--generate", "--broker-list", "1,2",
		"--topics-to-move-json-file", file("topics", `{"topics":[{"topic":"shop"}],"version":1}`))
	lines := strings.Split(strings.TrimSpace(plan), "\n")
	path := file("plan", lines[len(lines)-1])
	ask(`Successfully started partition reassignments`, class, "--execute", "--reassignment-json-file", path, "--throttle", "100000000")
	for range 20 {
		if out := ask(`Status of partition reassignment`, class, "--verify", "--reassignment-json-file", path); !strings.Contains(out, "in progress") {
			if n := strings.Count(out, "is completed"); n != 4 || !strings.Contains(out, "Clearing broker-level throttles") {
				t.Errorf("the reassignment ended with\n%s", out)
			}
			break
		}
		time.Sleep(200 * time.Millisecond)
	}
	ask(`No partition reassignments found`, class, "--list")
}
