package wire

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"
)

func TestSameRequestIgnoresOnlyCounters(t *testing.T) {
	for version := int16(7); version <= new(kmsg.FetchRequest).MaxVersion(); version++ {
		frame := func(correlation, session, epoch int32) []byte {
			req := kmsg.NewPtrFetchRequest()
			req.Version, req.SessionID, req.SessionEpoch = version, session, epoch
			return AppendRequest(nil, req, correlation, new("c"))
		}
		first := frame(1, 9, 255)
		if !SameRequest(first, frame(2, 9, 1<<24)) || SameRequest(first, frame(2, 9, 0)) || SameRequest(first, frame(2, 9, -1)) || SameRequest(first, frame(2, 8, 256)) {
			t.Errorf("v%d: an incremental fetch must equal the next one of its session, and no other", version)
		}
		ignored := 0
		for i := range first {
			other := frame(1, 9, 255)
			if other[i] ^= 1; SameRequest(first, other) {
				ignored++
			}
			if !SameRequest(first[:i], first[:i]) && i >= 8 {
				t.Errorf("v%d: the first %d bytes differ from themselves", version, i)
			}
		}
		if ignored != 8 {
			t.Errorf("v%d: %d bytes are ignored", version, ignored)
		}
	}
}
