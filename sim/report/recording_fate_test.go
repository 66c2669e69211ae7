package report_test

import (
	"testing"

	"trial/sim/report/recording"
)

func TestARestartedLeaderThatResumesItsEpochIsNotElected(t *testing.T) {
	events := []recording.BrokerEvent{
		{Kind: recording.Elected, At: 1, Node: "n1"},
		{Kind: recording.Recovered, At: 5, Node: "n1"},
		{Kind: recording.Elected, At: 6, Node: "n1"},
		{Kind: recording.Elected, At: 9, Node: "n1", Epoch: 2},
	}
	f := recording.FateOf(events, recording.Placement{Leader: "n1", At: 2, Since: 1, Offset: 3})
	if f.Election != &events[3] || f.Gone != 5 {
		t.Errorf("election %+v, gone at %d", f.Election, f.Gone)
	}
}
