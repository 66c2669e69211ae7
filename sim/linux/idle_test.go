package linux

import (
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"
)

func TestTheLeewayOfAMachineIsSmallBesideItsTimeouts(t *testing.T) {
	w := newFakeWorld(t)
	m, _ := w.start(&Service{Name: "app"})
	if l := m.leeway(); l.Late != 0 {
		t.Errorf("at the beginning of a run: %+v", l)
	}
	w.until(40)
	now := w.Now()
	for _, x := range []struct {
		request kmsg.Request
		late    time.Duration
	}{
		{&kmsg.MetadataRequest{}, latest},
		{&kmsg.JoinGroupRequest{SessionTimeoutMillis: 9000, RebalanceTimeoutMillis: 300_000}, 2250 * time.Millisecond},
		{&kmsg.HeartbeatRequest{}, 2250 * time.Millisecond},
		{&kmsg.InitProducerIDRequest{TransactionTimeoutMillis: 1}, 2250 * time.Millisecond},
		{&kmsg.ProduceRequest{TimeoutMillis: 2000}, 500 * time.Millisecond},
	} {
		m.pace.noteRequest(x.request, now)
		if got := m.leeway().Late; got != x.late {
			t.Errorf("after %T: %v, want %v", x.request, got, x.late)
		}
	}
	if got := m.leeway().Limit(now+5*time.Second, now+8*time.Second) - now; got != 6*time.Second {
		t.Errorf("a wait ends %v after a heartbeat of a session of 9 s", got)
	}
	w.idle.within = 4 * time.Second
	if got := m.leeway().Late; got != 250*time.Millisecond {
		t.Errorf("with a promise of a time: %v", got)
	}
}

func TestOnlyAFetchWithoutRecordsAndErrorsIsEmpty(t *testing.T) {
	of := func(p kmsg.FetchResponseTopicPartition) kmsg.Response {
		return &kmsg.FetchResponse{Topics: []kmsg.FetchResponseTopic{{Partitions: []kmsg.FetchResponseTopicPartition{{}, p}}}}
	}
	for response, want := range map[kmsg.Response]bool{
		of(kmsg.FetchResponseTopicPartition{HighWatermark: 3}):         true,
		of(kmsg.FetchResponseTopicPartition{ErrorCode: 6}):             false,
		of(kmsg.FetchResponseTopicPartition{RecordBatches: []byte{0}}): false,
		&kmsg.FetchResponse{ErrorCode: 70}:                             false,
		&kmsg.HeartbeatResponse{}:                                      false,
	} {
		if isEmptyFetch(response) != want {
			t.Errorf("%+v: want %v", response, want)
		}
	}
}
