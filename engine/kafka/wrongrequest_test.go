package kafka

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/internal/kafka/wire"
)

// Kafka ignores bytes after the last field of a request, on every listener, even if the
// request is forwarded to the controller.
func TestExtraBytesAtTheEndOfARequestAreIgnored(t *testing.T) {
	c := single(t)
	create := kmsg.NewPtrCreateTopicsRequest()
	create.Version, create.TimeoutMillis = 7, 1000
	topic := kmsg.NewCreateTopicsRequestTopic()
	topic.Topic, topic.NumPartitions, topic.ReplicationFactor = "t", 1, 1
	create.Topics = append(create.Topics, topic)
	metadata := kmsg.NewPtrMetadataRequest()
	metadata.Version = 13
	cluster := kmsg.NewPtrDescribeClusterRequest()
	cluster.Version, cluster.EndpointType = 2, controllerEndpoint
	versions := kmsg.NewPtrApiVersionsRequest()
	versions.Version, versions.ClientSoftwareName, versions.ClientSoftwareVersion = 4, "a", "1"
	for _, row := range []struct {
		addr string
		req  kmsg.Request
	}{{"n1:9092", create}, {"n1:9092", metadata}, {"n1:9092", versions}, {"n1:9093", cluster}, {"n1:9093", versions}, {"n1:9093", create}} {
		conn := c.client.dial(row.addr)
		id := "test"
		conn.corr++
		conn.sendRaw(append(wire.AppendRequest(nil, row.req, conn.corr, &id), 0, 1, 0xff))
		conn.receive(row.req, 5*clock.Second)
	}
	if c.broker(1).image.Topic("t") == nil {
		t.Error("the topic was not created")
	}
}

// Kafka responds to these requests with an error code and keeps the connection open.
func TestInvalidRequestsGetAnErrorCode(t *testing.T) {
	c := single(t)
	c.createTopic("t", 1, 1)
	conn := c.conn(1)
	invalid := kerr.InvalidRequest.Code
	for _, topic := range []kmsg.MetadataRequestTopic{{Topic: kmsg.StringPtr("t"), TopicID: [16]byte{1}}, {Topic: nil}} {
		req := kmsg.NewPtrMetadataRequest()
		req.Topics = []kmsg.MetadataRequestTopic{topic}
		resp := conn.call(req, 11).(*kmsg.MetadataResponse)
		if len(resp.Topics) != 1 || resp.Topics[0].ErrorCode != invalid || resp.Topics[0].TopicID != topic.TopicID || len(resp.Brokers) != 0 {
			t.Errorf("Metadata 11 with a topic id or without a name: %+v", resp)
		}
	}
	req := kmsg.NewPtrMetadataRequest()
	req.Topics = []kmsg.MetadataRequestTopic{{Topic: kmsg.StringPtr("t")}, {}}
	resp := conn.call(req, 12).(*kmsg.MetadataResponse)
	if len(resp.Topics) != 2 || resp.Topics[0].ErrorCode != kerr.UnknownServerError.Code || len(resp.Brokers) != 0 {
		t.Errorf("Metadata 12 with neither name nor id: %+v", resp)
	}
	credentials := kmsg.NewPtrDescribeUserSCRAMCredentialsRequest()
	credentials.Users = make([]kmsg.DescribeUserSCRAMCredentialsRequestUser, 2)
	if r := c.client.dial("n1:9093").call(credentials, 0).(*kmsg.DescribeUserSCRAMCredentialsResponse); len(r.Results) != 2 || r.Results[1].ErrorCode != -1 {
		t.Errorf("a controller about credentials: %+v", r)
	}
	for _, cursor := range []kmsg.DescribeTopicPartitionsRequestCursor{{Topic: "z"}, {Topic: "t", Partition: -1}} {
		req := kmsg.NewPtrDescribeTopicPartitionsRequest()
		req.Topics, req.Cursor = []kmsg.DescribeTopicPartitionsRequestTopic{{Topic: "t"}}, &cursor
		resp := conn.call(req, 0).(*kmsg.DescribeTopicPartitionsResponse)
		if len(resp.Topics) != 1 || resp.Topics[0].ErrorCode != invalid || *resp.Topics[0].Topic != "t" {
			t.Errorf("DescribeTopicPartitions with cursor %+v: %+v", cursor, resp)
		}
	}
}
