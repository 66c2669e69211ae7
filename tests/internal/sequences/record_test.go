package sequences_test

import (
	"reflect"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/tests/internal/sequences"
)

// The generated requests must also succeed. Otherwise the differential test would compare only error responses.
func TestSequencesRepeatAndReachDeepStates(t *testing.T) {
	first, _, err := sequences.Record(1, nil)
	if err != nil {
		t.Fatal(err)
	}
	second, _, _ := sequences.Record(1, nil)
	if !reflect.DeepEqual(first, second) {
		t.Error("one seed has given two recordings")
	}
	codes := map[kmsg.Key]map[int64]int{
		kmsg.JoinGroup: {}, kmsg.SyncGroup: {}, kmsg.Heartbeat: {}, kmsg.ConsumerGroupHeartbeat: {}, kmsg.EndTxn: {}, kmsg.ShareAcknowledge: {},
	}
	for _, x := range first.Exchanges {
		if resp := x.Decode(x.Outcome); resp != nil && codes[x.Key()] != nil {
			codes[x.Key()][reflect.ValueOf(resp).Elem().FieldByName("ErrorCode").Int()]++
		}
	}
	for key, seen := range codes {
		if seen[0] < 10 || len(seen) < 3 {
			t.Errorf("%s has the codes %v, want successes and several errors", key.Name(), seen)
		}
	}
}
