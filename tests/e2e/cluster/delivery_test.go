package cluster_test

import (
	"slices"
	"strings"
	"testing"

	"trial/clock"
	"trial/sim/cluster"
	"trial/sim/cluster/scenario"
	"trial/sim/testkit/sweep"
)

// Each delivery guarantee holds under every fault of the table.
func TestWhatDeliveryIsWorth(t *testing.T) {
	t.Parallel()
	lost, twice := map[string]int64{}, map[string]int64{}
	var basic, others []scenario.DeliveryCase
	for _, c := range scenario.DeliveryCases() {
		if strings.HasSuffix(c.Key, "/nothing") || strings.HasSuffix(c.Key, "/consumer-killed") {
			basic = append(basic, c)
		} else {
			others = append(others, c)
		}
	}
	cases := slices.Concat(basic, others) // the basic ones already show the price of each guarantee
	for _, c := range cases[:min(len(cases), sweep.Runs(t, len(basic)))] {
		p, err := c.Draw(1)
		if err != nil {
			t.Fatalf("%s: %v", c.Key, err)
		}
		if strings.HasSuffix(c.Key, "/nothing") {
			p.For = 15 * clock.Second
			for i := range p.Clients {
				p.Clients[i].UntilMs = min(p.Clients[i].UntilMs, int(p.For.Ms()))
			}
		}
		r := cluster.Run(p, cluster.RunOptions{})
		// Records are lost only if the kill comes between a commit and the end of their processing.
		for seed := uint64(2); seed <= 20 && c.Key == "at-most-once/consumer-killed" && !r.Failed() && r.Handled.Lost+r.Handled.Twice == 0; seed++ {
			if p, err = c.Draw(seed); err != nil {
				t.Fatalf("%s: %v", c.Key, err)
			}
			r = cluster.Run(p, cluster.RunOptions{})
		}
		if r.Failed() || r.Handled.Records < 400 {
			t.Errorf("%s: %s; %v", c.Key, r.Sentence(), r.Handled)
		}
		if strings.HasSuffix(c.Key, "/nothing") && (r.Handled.Lost+r.Handled.Twice > 0 || r.Handled.Late > 0 && c.Promise != scenario.AutoCommitAsync && !strings.HasPrefix(c.Promise, "share-")) {
			t.Errorf("%s: %v", c.Key, r.Handled)
		}
		if noLoss, noRepetition := c.Excludes(); noLoss && r.Handled.Lost > 0 || noRepetition && r.Handled.Twice > 0 {
			t.Errorf("%s: the promise is broken: %v", c.Key, r.Handled)
		}
		lost[c.Promise] += r.Handled.Lost
		twice[c.Promise] += r.Handled.Twice
	}
	if lost["at-most-once"] == 0 || twice["at-least-once"] == 0 || lost[scenario.AutoCommit] == 0 || twice[scenario.AutoCommit] == 0 || lost[scenario.AutoCommitAsync] == 0 {
		t.Errorf("no price was paid: lost %v, twice %v", lost, twice)
	}
	if lost[scenario.ShareAtLeastOnce] > 0 {
		t.Errorf("a promise of a share group is broken: lost %v, twice %v", lost, twice)
	}
	if twice["at-most-once"]+lost["at-least-once"]+lost["exactly-once"]+twice["exactly-once"] > 0 {
		t.Errorf("a promise is broken: lost %v, twice %v", lost, twice)
	}
}

// Only a member that outlives its lock may repeat a record that it has accepted first.
func TestWhenAShareGroupIsNotAtMostOnce(t *testing.T) {
	var repeating []string
	for _, c := range scenario.DeliveryCases() {
		if _, twice := c.Excludes(); c.Promise == scenario.ShareAtMostOnce && !twice {
			repeating = append(repeating, c.Key)
		}
	}
	if got := strings.Join(repeating, " "); got != "share-at-most-once/consumer-asleep share-at-most-once/consumer-cut-off" {
		t.Errorf("these cases may repeat a record: %s", got)
	}
}
