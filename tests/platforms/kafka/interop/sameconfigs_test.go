package interop

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/host/serve"
	"trial/internal/machine/freeport"
)

// Resource types of configs, and operations on them.
const (
	ofTopic, ofBroker, ofMetrics, ofGroup = 2, 4, 16, 32
	opSet, opDelete, opAppend, opSubtract = 0, 1, 2, 3
)

type configOp struct {
	typ            kmsg.ConfigResourceType
	resource, name string
	op             kmsg.IncrementalAlterConfigOp
	value          string
}

// configOps contains all kinds of valid and invalid changes. Later ones depend on earlier ones.
var configOps = []configOp{
	{ofTopic, "t", "cleanup.policy", opSet, " compact , delete"}, {ofTopic, "t", "cleanup.policy", opAppend, "compact"}, {ofTopic, "t", "cleanup.policy", opSubtract, "delete,compact"},
	{ofTopic, "t", "cleanup.policy", opAppend, "x"}, {ofTopic, "t", "nope", opDelete, ""}, {ofTopic, "t", "nope", opSet, "1"}, {ofTopic, "t", "nope", opAppend, "1"},
	{ofTopic, "", "retention.ms", opSet, "1"}, {ofTopic, "none", "retention.ms", opSet, "1"}, {ofTopic, "none", "retention.ms", opSet, "x"}, {ofTopic, "a/b", "retention.ms", opSet, "1"},
	{ofTopic, "t", "segment.bytes", opSet, "5"}, {ofTopic, "t", "remote.storage.enable", opSet, "true"}, {ofTopic, "t", "retention.ms", 9, "1"},
	{ofTopic, "t", "min.cleanable.dirty.ratio", opSet, "1e-4"}, {ofTopic, "t", "leader.replication.throttled.replicas", opSet, "0:1, 1:2"},
	{ofBroker, "1", "num.io.threads", opSet, "100"}, {ofBroker, "1", "num.io.threads", opSet, "7"}, {ofBroker, "", "num.io.threads", opSet, "0"}, {ofBroker, "", "log.cleaner.threads", opSet, "5"},
	{ofBroker, "2", "num.io.threads", opSet, "7"}, {ofBroker, "x", "num.io.threads", opSet, "7"}, {ofBroker, "", "node.id", opSet, "7"}, {ofBroker, "", "custom", opSet, "7"},
	{ofBroker, "1", "custom2", opDelete, ""}, {ofBroker, "1", "custom2", opAppend, "x"}, {ofBroker, "", "log.retention.ms", opSet, "0"}, {ofBroker, "", "log.retention.ms", opSet, "77"},
	{ofBroker, "", "message.max.bytes", opSet, " 0900000 "}, {ofBroker, "1", "log.roll.hours", opSet, "5"}, {ofBroker, "1", "leader.replication.throttled.rate", opSet, "5"},
	{ofBroker, "1", "leader.replication.throttled.rate", opSet, "-5"}, {ofBroker, "1", "ssl.keystore.password", opSet, "x"}, {ofBroker, "1", "listener.name.plaintext.ssl.keystore.password", opSet, "x"},
	{ofBroker, "", "listener.name.plaintext.ssl.keystore.password", opSet, "x"}, {ofBroker, "1", "max.connections.per.ip", opSet, "0"}, {ofBroker, "1", "max.connections.per.ip", opSet, "100"},
	{ofBroker, "", "min.insync.replicas", opSet, "2"}, {ofBroker, "1", "min.insync.replicas", opSet, "2"}, {ofBroker, "", "min.insync.replicas", opDelete, ""},
	{ofBroker, "1", "log.cleanup.policy", opAppend, "compact"}, {ofBroker, "1", "num.io.threads", opAppend, "5"}, {ofBroker, "", "group.consumer.assignment.interval.ms", opSet, "99999"},
	{ofBroker, "", "log.segment.bytes", opSet, "5"}, {ofBroker, "", "compression.type", opSet, "x"}, {ofBroker, "", "log.message.timestamp.type", opSet, "LogAppendTime"},
	{ofGroup, "g", "consumer.session.timeout.ms", opSet, "5"}, {ofGroup, "g", "consumer.session.timeout.ms", opSet, " 050000 "}, {ofGroup, "", "consumer.session.timeout.ms", opSet, "50000"},
	{ofGroup, "g", "x", opSet, "50000"}, {ofGroup, "g", "share.isolation.level", opSet, "read_committed"}, {ofGroup, "g", "x", opDelete, ""},
	{ofMetrics, "m", "interval.ms", opSet, "5"}, {ofMetrics, "m", "interval.ms", opSet, "500"}, {ofMetrics, "", "interval.ms", opSet, "500"}, {ofMetrics, "m", "x", opSet, "500"},
	{ofMetrics, "m", "match", opSet, "client_id=a.*"}, {99, "t", "retention.ms", opSet, "1"},
}

// A Trial node and a Kafka node with the same server.properties must respond equally to config
// changes, and must show the same configs with the same documentation.
func TestConfigsAreAnsweredAsByKafka(t *testing.T) {
	k := newKafka(t, clusterID, map[string]string{"log.retention.hours": "2", "compression.type": " gzip ", "num.io.threads": "6"}, t.TempDir())
	k.format()
	k.start()
	file, err := serve.ReadProperties(k.config(0))
	if err != nil {
		t.Fatal(err)
	}
	theirs := configAnswers(t, k.addrs[0], strings.NewReplacer(k.addrs[0], "CLIENT", k.control[0], "QUORUM", k.dirs[0], "DIR"))
	k.stop()
	ports := freeport.Addrs(t, 2)
	for name, v := range file {
		file[name] = strings.NewReplacer(k.addrs[0], ports[0], k.control[0], ports[1], k.dirs[0], t.TempDir()).Replace(v)
	}
	c := ours(t, serve.Config{Own: file})
	got := configAnswers(t, c.Addrs()[0], strings.NewReplacer(ports[0], "CLIENT", ports[1], "QUORUM", file["log.dirs"], "DIR"))
	stop(t, c)
	if diff := cmp.Diff(theirs, got); diff != "" || len(got) < 500 {
		t.Errorf("%d lines; from Kafka's (-) to ours (+):\n%s", len(got), diff)
	}
}

func configAnswers(t *testing.T, addr string, names *strings.Replacer) (lines []string) {
	t.Helper()
	cl := client(t, []string{addr})
	defer cl.Close()
	retention := " +0700000 "
	create := kmsg.NewPtrCreateTopicsRequest()
	topic := kmsg.NewCreateTopicsRequestTopic()
	topic.Topic, topic.NumPartitions, topic.ReplicationFactor = "t", 1, 1
	topic.Configs = []kmsg.CreateTopicsRequestTopicConfig{{Name: "retention.ms", Value: &retention}}
	create.Topics, create.TimeoutMillis = append(create.Topics, topic), 10_000
	created, err := create.RequestWith(t.Context(), cl)
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range created.Topics[0].Configs {
		lines = append(lines, fmt.Sprintf("create %s=%s from %d, read-only %t, sensitive %t", c.Name, text(c.Value), c.Source, c.ReadOnly, c.IsSensitive))
	}
	slices.Sort(lines)
	for _, o := range configOps {
		req := kmsg.NewPtrIncrementalAlterConfigsRequest()
		r := kmsg.NewIncrementalAlterConfigsRequestResource()
		r.ResourceType, r.ResourceName = o.typ, o.resource
		c := kmsg.IncrementalAlterConfigsRequestResourceConfig{Name: o.name, Op: o.op}
		if o.op != opDelete {
			c.Value = &o.value
		}
		r.Configs, req.Resources = append(r.Configs, c), append(req.Resources, r)
		resp := ofOneBroker(t, cl, req).(*kmsg.IncrementalAlterConfigsResponse)
		lines = append(lines, fmt.Sprintf("alter %+v: %d %s", o, resp.Resources[0].ErrorCode, text(resp.Resources[0].ErrorMessage)))
	}
	time.Sleep(500 * time.Millisecond) // until Kafka's broker has applied the last change
	for _, of := range []configOp{{typ: ofBroker, resource: "1"}, {typ: ofBroker}, {typ: ofTopic, resource: "t"}, {typ: ofGroup, resource: "g"}, {typ: ofGroup, resource: "h"}, {typ: ofMetrics, resource: "m"},
		{typ: ofBroker, resource: "2"}, {typ: ofBroker, resource: "x"}, {typ: ofTopic, resource: "none"}, {typ: ofTopic, resource: "a/b"}, {typ: ofTopic}, {typ: ofGroup}, {typ: ofMetrics}, {typ: 99, resource: "z"}} {
		lines = append(lines, describedConfigs(t, cl, of, names)...)
	}
	return lines
}

func describedConfigs(t *testing.T, cl *kgo.Client, of configOp, names *strings.Replacer) (lines []string) {
	t.Helper()
	req := kmsg.NewPtrDescribeConfigsRequest()
	req.IncludeDocumentation, req.IncludeSynonyms = true, true
	r := kmsg.NewDescribeConfigsRequestResource()
	r.ResourceType, r.ResourceName = of.typ, of.resource
	req.Resources = append(req.Resources, r)
	got := ofOneBroker(t, cl, req).(*kmsg.DescribeConfigsResponse).Resources[0]
	for _, c := range got.Configs {
		line := fmt.Sprintf("describe %d %q: %s=%s from %v, type %v, read-only %t, sensitive %t, synonyms", of.typ, of.resource, c.Name, text(c.Value), c.Source, c.ConfigType, c.ReadOnly, c.IsSensitive)
		for _, s := range c.ConfigSynonyms {
			line += fmt.Sprintf(" %s=%s from %v", s.Name, text(s.Value), s.Source)
		}
		lines = append(lines, names.Replace(line)+", documentation "+text(c.Documentation))
	}
	slices.Sort(lines)
	return append(lines, fmt.Sprintf("describe %d %q: %d %s", of.typ, of.resource, got.ErrorCode, text(got.ErrorMessage)))
}

// ofOneBroker sends a request to the only broker. The client would send some of these requests
// elsewhere.
func ofOneBroker(t *testing.T, cl *kgo.Client, req kmsg.Request) kmsg.Response {
	t.Helper()
	resp, err := cl.SeedBrokers()[0].Request(t.Context(), req)
	if err != nil {
		t.Fatal(err)
	}
	return resp
}

func text(s *string) string {
	if s == nil {
		return "null"
	}
	return strconv.Quote(*s)
}

// The same server.properties must start a Trial node and then a Kafka node, on the same directory.
func TestOneServerPropertiesServesBoth(t *testing.T) {
	k := newKafka(t, clusterID, nil, t.TempDir())
	k.dynamic = true
	file, err := serve.ReadProperties(k.config(0))
	if err != nil {
		t.Fatal(err)
	}
	c := ours(t, serve.Config{Own: file, ClusterID: clusterID})
	cl := client(t, c.Addrs(), kgo.DefaultProduceTopic("t"), kgo.AllowAutoTopicCreation())
	if err := cl.ProduceSync(t.Context(), kgo.StringRecord("ours")).FirstErr(); err != nil {
		t.Fatal(err)
	}
	cl.Close()
	stop(t, c)
	k.start()
	cl = client(t, k.addrs, kgo.DefaultProduceTopic("t"), kgo.ConsumeTopics("t"), kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()))
	defer cl.Close()
	if err := cl.ProduceSync(t.Context(), kgo.StringRecord("theirs")).FirstErr(); err != nil {
		t.Fatal(err)
	}
	var got []string
	for len(got) < 2 && t.Context().Err() == nil {
		cl.PollFetches(t.Context()).EachRecord(func(r *kgo.Record) { got = append(got, string(r.Value)) })
	}
	if !slices.Equal(got, []string{"ours", "theirs"}) {
		t.Errorf("read %q", got)
	}
	k.stop()
}
