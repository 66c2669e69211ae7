package main_test

import (
	"context"
	"maps"
	"math"
	"os"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"trial/host/serve"
)

const topicMetrics = "kafka_server_brokertopicmetrics_"

// samples are the values of a scrape by their names and labels, as the text format has them.
type samples map[string]float64

func read(t *testing.T, c *serve.Cluster) (samples, string) {
	t.Helper()
	_, text := fetchText(t, attached(t, c)+"/metrics")
	all := samples{}
	for line := range strings.Lines(text) {
		if i := strings.LastIndexByte(line, ' '); line[0] != '#' {
			v, err := strconv.ParseFloat(strings.TrimSpace(line[i:]), 64)
			if err != nil {
				t.Fatalf("%q: %v", line, err)
			}
			all[line[:i]] = v
		}
	}
	return all, text
}

// sum adds up the samples of a query: a name, and the labels that they must have. It is NaN if there are none.
func (all samples) sum(query string) float64 {
	words, sum, found := strings.Fields(query), 0.0, false
	for key, v := range all {
		name, rest, _ := strings.Cut(key, "{")
		matches := name == words[0] && !math.IsNaN(v)
		for _, l := range words[1:] {
			matches = matches && strings.Contains(rest, l)
		}
		if matches {
			sum, found = sum+v, true
		}
	}
	if !found {
		return math.NaN()
	}
	return sum
}

// expect waits until the queries have these sums.
func expect(t *testing.T, c *serve.Cluster, want map[string]float64) samples {
	t.Helper()
	for end := time.Now().Add(time.Minute); ; time.Sleep(20 * time.Millisecond) {
		all, _ := read(t, c)
		wrong := map[string]float64{}
		for query, v := range want {
			if got := all.sum(query); got != v && !(math.IsNaN(got) && math.IsNaN(v)) {
				wrong[query] = got
			}
		}
		if len(wrong) == 0 {
			return all
		} else if time.Now().After(end) {
			t.Fatalf("wrong sums: %v", wrong)
		}
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// used returns a cluster whose topic t has 10 records in partition 0, which a consumer has read. The groups have
// committed offset 4.
func used(t *testing.T, brokers int, groups ...string) (*serve.Cluster, *kadm.Client) {
	c := serve.StartTest(t, serve.Config{
		Brokers:  brokers,
		Topics:   []serve.Topic{{Name: "t", Partitions: 2, Replicas: brokers, Configs: map[string]string{"min.insync.replicas": strconv.Itoa(min(brokers, 2))}}},
		Settings: map[string]string{"offsets.topic.num.partitions": "1"},
	})
	cl, err := kgo.NewClient(kgo.SeedBrokers(c.Addrs()...), kgo.RecordPartitioner(kgo.ManualPartitioner()), kgo.ConsumeTopics("t"),
		kgo.RetryBackoffFn(func(int) time.Duration { return 5 * time.Millisecond }))
	must(t, err)
	t.Cleanup(cl.Close)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	for range 10 {
		must(t, cl.ProduceSync(ctx, &kgo.Record{Topic: "t", Value: []byte("value")}).FirstErr())
	}
	for n := 0; n < 10; {
		fetches := cl.PollFetches(ctx)
		must(t, fetches.Err0())
		n += fetches.NumRecords()
	}
	admin := kadm.NewClient(cl)
	for _, g := range groups {
		must(t, admin.CommitAllOffsets(ctx, g, kadm.Offsets{"t": {0: {Topic: "t", At: 4, LeaderEpoch: -1}}}))
	}
	return c, admin
}

func TestValuesOfOneBroker(t *testing.T) {
	c, admin := used(t, 1, "g", "not UTF-8: \xff\"\n")
	const topic = ` topic="t"`
	all := expect(t, c, map[string]float64{
		topicMetrics + "messagesin_total" + topic: 10, topicMetrics + `messagesin_total topic=""`: 10,
		topicMetrics + "totalproducerequests_total" + topic: 10, topicMetrics + "failedproducerequests_total" + topic: 0,
		"kafka_topic_partition_current_offset" + topic: 10, "kafka_topic_partitions" + topic: 2, "kafka_brokers": 1,
		`kafka_consumergroup_lag consumergroup="g" partition="0"` + topic: 6, "kafka_consumergroup_lag_sum" + topic: 12, "kafka_consumergroup_current_offset": 8,
		"kafka_cluster_partition_atminisr" + topic: 2, `kafka_server_raftmetrics_current_state current_state="leader"`: 1, "kafka_server_raftmetrics_current_leader": 1,
	})
	size := all.sum("kafka_log_log_size" + topic)
	if in, out := all.sum(topicMetrics+"bytesin_total"+topic), all.sum(topicMetrics+"bytesout_total"+topic); size == 0 || in != size || out != size {
		t.Errorf("%v bytes in, %v out, %v in the log", in, out, size)
	}
	_, err := admin.DeleteTopic(t.Context(), "t")
	must(t, err)
	expect(t, c, map[string]float64{topicMetrics + "messagesin_total" + topic: math.NaN(), "kafka_consumergroup_lag": math.NaN(), topicMetrics + `messagesin_total topic=""`: 10})
}

func TestValuesWhenABrokerStops(t *testing.T) {
	c, _ := used(t, 3, "g")
	const topic = ` topic="t"`
	want := map[string]float64{
		"kafka_controller_kafkacontroller_activecontrollercount": 1, "kafka_cluster_partition_replicascount" + topic: 6, "kafka_topic_partition_replicas" + topic: 6,
		"kafka_topic_partition_current_offset" + topic: 10, "kafka_consumergroup_lag": 6, "kafka_cluster_partition_underminisr" + topic: 0,
		"kafka_broker_info": 3, "kafka_topic_partition_in_sync_replica" + topic: 6, "kafka_cluster_partition_atminisr" + topic: 0,
		"kafka_server_replicamanager_underreplicatedpartitions": 0, `kafka_server_raftmetrics_current_state current_state="follower"`: 2,
	}
	all := expect(t, c, want)
	for _, name := range []string{"raftmetrics_append_records_rate", "raftmetrics_fetch_records_rate", "raftmetrics_commit_latency_avg", "raftchannelmetrics_request_total",
		"raftchannelmetrics_response_total", "raftchannelmetrics_incoming_byte_total", "raftchannelmetrics_outgoing_byte_total",
		`socket_server_metrics_connection_count listener="CONTROLLER"`, "brokertopicmetrics_totalfetchrequests_total" + topic} {
		if v := all.sum("kafka_server_" + name); v <= 0 || math.IsNaN(v) {
			t.Errorf("%s is %v", name, v)
		}
	}
	must(t, c.StopNode(t.Context(), 3))
	maps.Copy(want, map[string]float64{
		"kafka_broker_info": 2, "kafka_topic_partition_in_sync_replica" + topic: 4, "kafka_cluster_partition_atminisr" + topic: 2,
		"kafka_server_replicamanager_underreplicatedpartitions": 3, `kafka_server_raftmetrics_current_state current_state="follower"`: 1,
		"kafka_topic_partition_under_replicated_partition" + topic: 2,
	})
	expect(t, c, want)
}

// The page has a row for each prefix, with the rest of the names.
func TestThePageListsExactlyTheMetrics(t *testing.T) {
	page, err := os.ReadFile("../../docs/reference/serve.md")
	must(t, err)
	_, section, _ := strings.Cut(string(page), "\n## Metrics\n")
	listed := map[string]bool{}
	for _, row := range regexp.MustCompile("(?m)^\\| `(\\w+_)` \\|([^|]*)").FindAllStringSubmatch(section, -1) {
		for _, rest := range regexp.MustCompile("`(\\w+)`").FindAllStringSubmatch(row[2], -1) {
			listed[row[1]+rest[1]] = true
		}
	}
	c, _ := used(t, 1, "g")
	_, text := read(t, c)
	served := map[string]bool{}
	for _, m := range regexp.MustCompile(`(?m)^# HELP ((?:kafka|trial)_\w+) `).FindAllStringSubmatch(text, -1) {
		if served[m[1]] = true; !listed[m[1]] {
			t.Errorf("the page lacks %s", m[1])
		}
	}
	for name := range listed {
		if !served[name] && !strings.Contains(name, "_linux_") {
			t.Errorf("%s is not served", name)
		}
	}
}
