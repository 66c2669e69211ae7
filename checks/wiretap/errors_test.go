package wiretap

import (
	"reflect"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"
)

func TestAnErrorCountsOnceForEachResponse(t *testing.T) {
	var f failures
	fetch := &kmsg.FetchResponse{Topics: []kmsg.FetchResponseTopic{{Partitions: []kmsg.FetchResponseTopicPartition{{ErrorCode: 6}, {}, {ErrorCode: 6}}}}}
	f.add(1, "a", fetch)
	f.add(2, "a", &kmsg.HeartbeatResponse{})
	f.add(3, "b", &kmsg.HeartbeatResponse{ErrorCode: 27})
	f.add(4, "a", fetch)
	if want := []ErrorSeries{{"a", "Fetch", 6, []time.Duration{1, 4}}, {"b", "Heartbeat", 27, []time.Duration{3}}}; !reflect.DeepEqual(f.series, want) {
		t.Errorf("%v, want %v", f.series, want)
	}
}
