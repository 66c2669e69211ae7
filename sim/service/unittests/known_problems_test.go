package unittests_test

import (
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks/wiretap"
	"trial/internal/kafka/wire"
	"trial/sim/service/known"
)

// standstillAfter passes the frames of some steps through a tap, a second for each. The record in-1@5 has no effect a minute later.
func standstillAfter(library, steps string) *known.Standstill {
	s := &known.Standstill{Tap: wiretap.New(), Replicas: []known.Replica{{Name: "app-1"}}, Partition: wiretap.Partition{Topic: "in", Number: 1}, Offset: 5}
	s.Tap.AddTopic("in", [16]byte{1})
	s.Tap.Opened(1, 1, "app-1", "n1:9092")
	s.Tap.Opened(2, 2, "app-2", "n1:9092")
	conn := 1
	call := func(version int16, req kmsg.Request, resp kmsg.Response) {
		s.Now += time.Second
		if resp == nil {
			resp = req.ResponseKind()
		}
		req.SetVersion(version)
		resp.SetVersion(version)
		s.Tap.Sent(s.Now, conn, wire.AppendRequest(nil, req, 1, nil))
		s.Tap.Received(s.Now+time.Millisecond, conn, wire.AppendResponse(nil, 1, resp))
	}
	call(3, &kmsg.ApiVersionsRequest{ClientSoftwareName: library}, nil)
	call(5, &kmsg.JoinGroupRequest{Group: "g"}, nil)
	call(4, &kmsg.FetchRequest{Topics: []kmsg.FetchRequestTopic{{Topic: "in"}}}, nil)
	for step := range strings.FieldsSeq(steps) {
		switch step {
		case "restart":
			s.Replicas[0].Started = s.Now + time.Second/2
		case "app-2":
			conn = 2
		case "static":
			call(5, &kmsg.JoinGroupRequest{Group: "g", InstanceID: new("a")}, nil)
		case "gets-0", "gets-1":
			a := kmsg.ConsumerMemberAssignment{Topics: []kmsg.ConsumerMemberAssignmentTopic{{Topic: "in", Partitions: []int32{int32(step[5] - '0')}}}}
			call(3, &kmsg.SyncGroupRequest{Group: "g", MemberID: "m"}, &kmsg.SyncGroupResponse{MemberAssignment: a.AppendTo(nil)})
		case "refused":
			call(5, &kmsg.OffsetFetchRequest{Group: "g"}, &kmsg.OffsetFetchResponse{ErrorCode: kerr.NotCoordinator.Code})
		case "loading":
			call(5, &kmsg.OffsetFetchRequest{Group: "g"}, &kmsg.OffsetFetchResponse{ErrorCode: kerr.CoordinatorLoadInProgress.Code})
		case "offsets":
			call(5, &kmsg.OffsetFetchRequest{Group: "g"},
				&kmsg.OffsetFetchResponse{Topics: []kmsg.OffsetFetchResponseTopic{{Topic: "in", Partitions: []kmsg.OffsetFetchResponseTopicPartition{{Partition: 1}}}}})
		case "commits":
			call(5, &kmsg.OffsetCommitRequest{Group: "g", Topics: []kmsg.OffsetCommitRequestTopic{{Topic: "in", Partitions: []kmsg.OffsetCommitRequestTopicPartition{{Partition: 1, Offset: 6}}}}},
				&kmsg.OffsetCommitResponse{Topics: []kmsg.OffsetCommitResponseTopic{{Topic: "in", Partitions: []kmsg.OffsetCommitResponseTopicPartition{{Partition: 1}}}}})
		case "beats-empty", "beats-named":
			id := map[string]string{"beats-named": "m"}[step]
			call(3, &kmsg.HeartbeatRequest{Group: "g", MemberID: id, InstanceID: new("a")}, &kmsg.HeartbeatResponse{ErrorCode: kerr.FencedInstanceID.Code})
		case "asks", "seeks":
			req := map[string]kmsg.Request{"asks": &kmsg.MetadataRequest{}, "seeks": &kmsg.FindCoordinatorRequest{}}[step]
			s.Now += time.Minute
			s.Tap.Opened(3, 1, "app-1", "n1:9092")
			s.Tap.Sent(s.Now, 3, wire.AppendRequest(nil, req, 1, nil))
			s.Tap.Closed(s.Now, 3)
		case "adds":
			call(1, &kmsg.AddOffsetsToTxnRequest{Group: "g"}, nil)
		case "fenced":
			call(1, &kmsg.AddOffsetsToTxnRequest{Group: "g"}, &kmsg.AddOffsetsToTxnResponse{ErrorCode: kerr.ProducerFenced.Code})
		case "sends":
			call(1, &kmsg.TxnOffsetCommitRequest{Group: "g"}, nil)
		case "moved":
			call(1, &kmsg.TxnOffsetCommitRequest{Group: "g"}, &kmsg.TxnOffsetCommitResponse{Topics: []kmsg.TxnOffsetCommitResponseTopic{
				{Topic: "in", Partitions: []kmsg.TxnOffsetCommitResponseTopicPartition{{ErrorCode: kerr.NotCoordinator.Code}}}}})
		case "ends":
			call(1, &kmsg.EndTxnRequest{}, nil)
		default:
			panic(step)
		}
	}
	s.Now += time.Minute
	return s
}

func TestAProblemExplainsOnlyItsOwnSymptomInItsOwnLibrary(t *testing.T) {
	for _, c := range []struct{ library, steps, want string }{
		{"confluent-kafka-python", "gets-1 refused", "NOT_COORDINATOR"},
		{"kgo", "gets-1 refused", ""},
		{"librdkafka", "gets-1", ""},
		{"librdkafka", "gets-1 loading", ""},
		{"librdkafka", "gets-1 refused offsets", ""},
		{"librdkafka", "gets-1 refused restart", ""},
		{"librdkafka", "gets-1 commits refused", ""},
		{"librdkafka", "gets-0 refused app-2 gets-1", ""},

		{"librdkafka", "gets-1 adds sends ends adds", "send_offsets_to_transaction"},
		{"sarama", "gets-1 adds", ""},
		{"librdkafka", "gets-1 adds sends", ""},
		{"librdkafka", "gets-1 adds ends", ""},
		{"librdkafka", "gets-1 adds restart", ""},
		{"librdkafka", "gets-1 fenced", ""},

		{"librdkafka", "static gets-1 beats-empty", "without its member id"},
		{"librdkafka", "static gets-1 beats-named", ""},
		{"librdkafka", "static gets-1 beats-empty restart", ""},

		{"kafkajs", "gets-1 asks asks asks", "3 Metadata requests to n1"},
		{"kafkajs", "gets-1 asks asks asks offsets", ""},
		{"kafkajs", "gets-1 asks", ""},
		{"segmentio/kafka-go", "gets-1 seeks seeks seeks", "first address"},
		{"kgo", "gets-1 seeks asks seeks asks seeks asks", ""},

		{"kgo", "static gets-0 restart gets-0", "in-1 has no owner"},
		{"kgo", "gets-0 restart gets-0", ""},
		{"kgo", "static gets-0", ""},
		{"kgo", "static gets-0 restart gets-1", ""},
	} {
		p := standstillAfter(c.library, c.steps).Problem()
		if (p == nil) != (c.want == "") || p != nil && !strings.Contains(p.Evidence, c.want) {
			t.Errorf("%+v: %+v", c, p)
		}
	}
}

func TestOnlyLibrdkafkaStopsAtTheFirstLoad(t *testing.T) {
	if !known.StopsAtFirstLoad(wiretap.Use{Clients: []string{"rdkafka"}}) || known.StopsAtFirstLoad(wiretap.Use{Library: "kgo"}) {
		t.Fail()
	}
}

func TestOnlyAnOffsetFetchThatIsNotRetriedForcesAnExit(t *testing.T) {
	for steps, want := range map[string]bool{"gets-1 refused": true, "gets-1 loading": false} {
		if s := standstillAfter("librdkafka", steps); known.ForcesExit(s.Tap, "app-1", 0, s.Now) != want {
			t.Errorf("%s: want %v", steps, want)
		}
	}
}
