package run

import (
	"testing"

	"trial/client/workload"
	"trial/engine/kafka/control/image"
)

func TestAWorkerWaitsOnlyForItsOwnInputTopics(t *testing.T) {
	if !waitsForTopic(image.Empty(), workload.Membership{Topics: []string{"t"}}) {
		t.Error("the worker doesn't wait for its deleted input topic")
	}
	if waitsForTopic(image.Empty(), workload.Membership{}) {
		t.Error("a worker without input topics waits")
	}
}
