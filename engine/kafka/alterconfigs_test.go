package kafka

import (
	"fmt"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/engine/kafka/control/configs"
)

const (
	setConfig = kmsg.IncrementalAlterConfigOpSet
	del       = kmsg.IncrementalAlterConfigOpDelete
	add       = kmsg.IncrementalAlterConfigOpAppend
)

type alterOp struct {
	op          kmsg.IncrementalAlterConfigOp
	name, value string
}

func alterReq(typ kmsg.ConfigResourceType, resource string, ops ...alterOp) kmsg.IncrementalAlterConfigsRequestResource {
	r := kmsg.NewIncrementalAlterConfigsRequestResource()
	r.ResourceType, r.ResourceName = typ, resource
	for _, o := range ops {
		c := kmsg.IncrementalAlterConfigsRequestResourceConfig{Name: o.name, Op: o.op}
		if o.op != del {
			c.Value = &o.value
		}
		r.Configs = append(r.Configs, c)
	}
	return r
}

// The codes and messages are those of Kafka 4.3.0.
func TestAlterConfigsRefusesAsKafkaDoes(t *testing.T) {
	c := single(t)
	c.createTopic("t", 1, 1)
	conn := c.conn(1)
	const topic, broker, group = kmsg.ConfigResourceTypeTopic, kmsg.ConfigResourceTypeBroker, kmsg.ConfigResourceTypeGroupConfig
	for _, x := range []struct {
		r    kmsg.IncrementalAlterConfigsRequestResource
		err  *kerr.Error
		text string
	}{
		{alterReq(topic, "t", alterOp{del, "no.such.config", ""}), nil, ""}, // MirrorMaker sends it
		{alterReq(topic, "t", alterOp{setConfig, "no.such.config", "1"}), kerr.InvalidConfig, "Unknown topic config name: no.such.config"},
		{alterReq(topic, "t", alterOp{setConfig, "min.insync.replicas", "0"}), kerr.InvalidConfig, "Invalid value 0 for configuration min.insync.replicas: Value must be at least 1"},
		{alterReq(topic, "t", alterOp{add, "retention.ms", "5"}), kerr.InvalidConfig, "Can't APPEND to key retention.ms because its type is not LIST."},
		{alterReq(topic, "t", alterOp{setConfig, "retention.ms", "5"}, alterOp{del, "retention.ms", ""}), kerr.InvalidRequest, "Error due to duplicate config keys"},
		{alterReq(topic, "none", alterOp{setConfig, "retention.ms", "5"}), kerr.UnknownTopicOrPartition, "The topic 'none' does not exist."},
		{alterReq(topic, "t", alterOp{setConfig, "min.compaction.lag.ms", "9"}, alterOp{setConfig, "max.compaction.lag.ms", "8"}), kerr.InvalidConfig,
			"conflict topic config setting min.compaction.lag.ms (9) > max.compaction.lag.ms (8)"},
		{alterReq(broker, "2", alterOp{setConfig, "message.max.bytes", "5"}), kerr.InvalidRequest, "Unexpected broker id, expected 1, but received 2"},
		{alterReq(broker, "x", alterOp{setConfig, "message.max.bytes", "5"}), kerr.InvalidRequest, "Node id must be an integer, but it is: x"},
		{alterReq(broker, "", alterOp{setConfig, "num.partitions", "5"}, alterOp{setConfig, "node.id", "5"}), kerr.InvalidRequest, "Cannot update these configs dynamically: [node.id, num.partitions]"},
		{alterReq(broker, "", alterOp{setConfig, "listeners", "PLAINTEXT://:1"}), kerr.InvalidRequest, "Cannot update these configs at default cluster level, broker id must be specified: [listeners]"},
		{alterReq(broker, "", alterOp{setConfig, "a.plug.in", "5"}), nil, ""},
		{alterReq(broker, "", alterOp{setConfig, "log.cleaner.dedupe.buffer.size", "5"}), kerr.InvalidRequest, "requirement failed: log.cleaner.dedupe.buffer.size must be at least 1MB per cleaner thread."},
		{alterReq(broker, "1", alterOp{setConfig, "num.io.threads", "17"}), kerr.InvalidRequest, "Invalid value org.apache.kafka.common.config.ConfigException: Dynamic thread count update validation failed for num.io.threads=17, " +
			"value should not be greater than double the current value 8 for configuration Invalid dynamic configuration"},
		{alterReq(broker, "1", alterOp{setConfig, "num.io.threads", "16"}), nil, ""},
		{alterReq(broker, "1", alterOp{9, "num.io.threads", "16"}), kerr.InvalidRequest, "Unknown operations type 9"},
		{alterReq(group, "g", alterOp{setConfig, "consumer.session.timeout.ms", "9"}), kerr.InvalidConfig, "consumer.session.timeout.ms must be in the range 45000 to 60000 inclusive."},
		{alterReq(77, "x", alterOp{setConfig, "message.max.bytes", "5"}), kerr.InvalidRequest, "Unknown resource type 77"},
	} {
		req := kmsg.NewPtrIncrementalAlterConfigsRequest()
		req.Resources = append(req.Resources, x.r)
		got := conn.call(req, 1).(*kmsg.IncrementalAlterConfigsResponse).Resources[0]
		text := ""
		if got.ErrorMessage != nil {
			text = *got.ErrorMessage
		}
		if kerr.TypedErrorForCode(got.ErrorCode) != x.err || text != x.text || got.ResourceName != x.r.ResourceName {
			t.Errorf("%v %s %v: code %d %q, want %v %q", x.r.ResourceType, x.r.ResourceName, x.r.Configs, got.ErrorCode, text, x.err, x.text)
		}
	}
}

// MirrorMaker changes the configs of all topics in one request.
func TestAlterConfigsTakesManyResources(t *testing.T) {
	c := single(t)
	c.createTopic("t", 1, 1)
	req := kmsg.NewPtrIncrementalAlterConfigsRequest()
	for i := range 3000 {
		req.Resources = append(req.Resources, alterReq(kmsg.ConfigResourceTypeTopic, fmt.Sprintf("none-%d", i), alterOp{setConfig, "retention.ms", "5"}))
	}
	req.Resources[1500].ResourceName = "t"
	req.Resources = append(req.Resources, alterReq(kmsg.ConfigResourceTypeTopic, "none-1", alterOp{setConfig, "retention.ms", "5"}))
	got := c.conn(1).call(req, 1).(*kmsg.IncrementalAlterConfigsResponse).Resources
	for i, r := range got {
		want := kerr.UnknownTopicOrPartition.Code
		switch i {
		case 1500:
			want = 0
		case 1, 3000: // contained twice
			want = kerr.InvalidRequest.Code
		}
		if r.ErrorCode != want || r.ResourceName != req.Resources[i].ResourceName {
			t.Fatalf("answer %d: %+v", i, r)
		}
	}
	if len(got) != len(req.Resources) {
		t.Errorf("%d answers to %d resources", len(got), len(req.Resources))
	}
}

// DescribeConfigs shows the documentation and the configs of the node, but no
// secrets, on either listener.
func TestDescribeConfigsShowsTheNode(t *testing.T) {
	c := single(t, "ssl.keystore.password", "secret", "num.io.threads", " 4 ")
	req := kmsg.NewPtrDescribeConfigsRequest()
	req.IncludeDocumentation, req.IncludeSynonyms = true, true
	r := kmsg.NewDescribeConfigsRequestResource()
	r.ResourceType, r.ResourceName = kmsg.ConfigResourceTypeBroker, "1"
	req.Resources = append(req.Resources, r)
	for name, conn := range map[string]*rawConn{"client": c.conn(1), "controller": c.client.dial("n1:9093")} { // unordered: the results are equal
		got := conn.call(req, 4).(*kmsg.DescribeConfigsResponse).Resources[0]
		if got.ErrorCode != 0 || len(got.Configs) < 330 {
			t.Fatalf("%s listener: code %d, %d configs", name, got.ErrorCode, len(got.Configs))
		}
		shown := map[string]string{}
		for _, e := range got.Configs {
			v := "null"
			if e.Value != nil {
				v = *e.Value
			}
			shown[e.Name] = fmt.Sprintf("%s %v %v", v, e.ConfigType, e.Source)
			if e.Documentation == nil || *e.Documentation == "" && configs.Broker(e.Name).Documentation() != "" || e.IsSensitive != (e.ConfigType == kmsg.ConfigTypePassword) {
				t.Errorf("%+v", e)
			}
		}
		for name, want := range map[string]string{
			"node.id": "1 INT STATIC_BROKER_CONFIG", "log.dirs": "/volume-0 LIST STATIC_BROKER_CONFIG", "process.roles": "broker,controller LIST STATIC_BROKER_CONFIG",
			"ssl.keystore.password": "null PASSWORD STATIC_BROKER_CONFIG", "num.io.threads": "4 INT STATIC_BROKER_CONFIG", "log.retention.ms": "null LONG DEFAULT_CONFIG",
			"default.replication.factor": "1 INT DEFAULT_CONFIG",
		} {
			if shown[name] != want {
				t.Errorf("%s is %s, want %s", name, shown[name], want)
			}
		}
		if !strings.HasPrefix(shown["listeners"], "PLAINTEXT://") || !strings.Contains(shown["advertised.listeners"], "CONTROLLER://") {
			t.Errorf("listeners are %s and %s", shown["listeners"], shown["advertised.listeners"])
		}
	}
}
