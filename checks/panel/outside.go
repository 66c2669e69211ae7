package panel

import (
	"cmp"
	"slices"

	"trial/checks"
	"trial/checks/history"
	"trial/checks/internal/blackbox"
	"trial/checks/internal/whitebox/allowedloss"
)

// CheckHistory runs the black-box checkers alone, for a cluster of which only clients have observed something. The report
// has no Losses.
func CheckHistory(h *history.History, a checks.Allowances) *Report {
	seen := blackbox.Check(h, a)
	search := seen.Search(SearchOptions{})
	slices.SortStableFunc(seen.Violations, func(a, b checks.Violation) int { return cmp.Compare(a.At, b.At) })
	return &Report{Violations: seen.Violations, Evaluations: seen.Evaluations, Allowances: a, Allowed: seen.Allowed, Stats: seen.Stats, Search: search}
}

// Outside describes a simulated engine that reports no facts of its own.
type Outside struct {
	KafkaLogs bool // its logs are in Kafka's format
	KRaft     bool // so is its metadata log
	// ProducersExpire means that the state of a producer can expire during the run. Neither the network nor the disks show when.
	ProducersExpire bool
}

// FromOutside says that the facts of the run are only those that the network and the disks show. Call it first.
func (p *Panel) FromOutside(o Outside) {
	p.outside, p.elections = &o, allowedloss.NewElections(p.cfg, nil)
}

func (o *Outside) addTo(a *checks.Allowances) {
	a.ShortSnapshots = o.KafkaLogs
	for key, k := range a.Partitions { // unordered: each entry is changed alone
		k.StateExpired = o.ProducersExpire
		a.Partitions[key] = k
	}
}
