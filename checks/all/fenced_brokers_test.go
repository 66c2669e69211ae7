package all_test

import (
	"testing"

	"trial/engine/kafka/view"
)

func TestAClientMayKnowOnlyTheBrokersThatWereUnfencedTogether(t *testing.T) {
	p := newPanel()
	for i, b := range []view.BrokerRegistered{{ID: 1}, {ID: 2}, {ID: 3}, {ID: 1, Fenced: true}, {ID: 2, Fenced: true}, {ID: 2}, {ID: 1}} {
		b.Offset = int64(i + 1)
		p.OnFact(1, 1, 1, b)
	}
	p.OnFact(1, 1, 1, view.BrokerRegistered{Offset: 4, ID: 3, Fenced: true}) // a broker replays the log
	for id, want := range map[int32]bool{1: false, 2: false, 3: true} {
		if got := p.ListedOnly([]int32{id}); got != want {
			t.Errorf("ListedOnly(%d) = %v", id, got)
		}
	}
}
