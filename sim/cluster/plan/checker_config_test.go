package plan

import (
	"testing"

	"trial/clock"
)

func TestDeadlinesGrowWithTheLogsOfABroker(t *testing.T) {
	p := Plan{Brokers: 3}
	p.Disk.Sync = 10 * clock.Millisecond
	for partitions, want := range map[int32]clock.Duration{6: 2 * clock.Second, 1050: 82 * clock.Second} {
		p.Topics = []Topic{{Name: "t", Partitions: partitions, Replicas: 3}}
		if got := p.timeouts().Slack; got != want {
			t.Errorf("the slack with %d partitions is %v, want %v", partitions, got, want)
		}
	}
}
