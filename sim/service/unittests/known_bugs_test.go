package unittests_test

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks/wiretap"
	"trial/internal/kafka/wire"
	"trial/sim/service/known"
)

func TestABugIsNamedOnlyWithItsLibraryAndItsFrames(t *testing.T) {
	stops := known.Symptom{Stops: true}
	for _, c := range []struct {
		library, steps string
		symptom        known.Symptom
		isNamed        bool
	}{
		{"aiokafka-0.15", "adds sends ends", known.Symptom{Unfenced: true}, true},
		{"aiokafka-0.15", "adds sends ends", stops, false},
		{"kgo", "adds sends ends", known.Symptom{Unfenced: true}, false},
		{"platformatic-kafka", "gets-1 adds", stops, true},
		{"platformatic-kafka", "gets-1 adds sends ends", stops, false},
		{"kafka-python", "ends seeks adds asks", stops, true},
		{"kafka-python", "ends adds asks", stops, false},
		{"kafkajs", "adds moved", stops, true},
		{"kafkajs", "adds moved adds adds sends", stops, false},
		{"kafkajs", "adds moved", known.Symptom{}, false},
		{"kgo", "adds moved", stops, false},
	} {
		if got := standstillAfter(c.library, c.steps).Bug(c.symptom); (got != nil) != c.isNamed {
			t.Errorf("%+v: %+v", c, got)
		}
	}
}

func TestKafkaGoIsBlamedOnlyWithoutAnotherLibrary(t *testing.T) {
	for _, symptom := range []known.Symptom{{AbortedIn: "in"}, {RetriedBy: "app-1"}} {
		s := &known.Standstill{Tap: wiretap.New(), Replicas: []known.Replica{{Name: "app-1"}}}
		s.Tap.Opened(1, 1, "app-1", "n1:9092")
		send := func(req kmsg.Request) {
			s.Tap.Sent(0, 1, wire.AppendRequest(nil, req, 1, new("app (github.com/segmentio/kafka-go)")))
		}
		send(&kmsg.JoinGroupRequest{Group: "g", Protocols: []kmsg.JoinGroupRequestProtocol{{Name: "range"}}})
		send(&kmsg.FetchRequest{Version: 4, Topics: []kmsg.FetchRequestTopic{{Topic: "in"}}})
		if b := s.Bug(symptom); b == nil || !b.Unavoidable || s.Bug(known.Symptom{AbortedIn: "other", RetriedBy: "app-2"}) != nil {
			t.Errorf("%+v: %+v", symptom, b)
		}
		if symptom.AbortedIn != "" {
			send(&kmsg.ApiVersionsRequest{Version: 3, ClientSoftwareName: "sarama"})
		} else { // older versions send no name
			s.Tap.Sent(0, 1, wire.AppendRequest(nil, &kmsg.MetadataRequest{}, 2, new("sarama")))
		}
		if b := s.Bug(symptom); b != nil {
			t.Errorf("%+v beside sarama: %+v", symptom, b)
		}
	}
}
