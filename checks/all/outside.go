package all

import (
	"cmp"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"

	"trial/checks"
	"trial/checks/history"
	"trial/checks/internal/blackbox"
	"trial/checks/internal/whitebox/allowedloss"
	"trial/clock"
	"trial/internal/kafka/xkerr"
)

// CheckHistory runs the black-box checkers alone, for a cluster of which only clients have observed something. The report
// has no Losses.
func CheckHistory(h *history.History, a checks.Allowances) *Report {
	seen := blackbox.Check(h, a)
	search := seen.Search(SearchOptions{})
	slices.SortStableFunc(seen.Violations, func(a, b checks.Violation) int { return cmp.Compare(a.At, b.At) })
	return &Report{Violations: seen.Violations, Evaluations: seen.Evaluations, Excused: seen.Excused, Allowances: a, Allowed: seen.Allowed, Stats: seen.Stats, Search: search}
}

// Outside describes a simulated engine that reports no facts of its own.
type Outside struct {
	KafkaLogs bool // its logs are in Kafka's format
	KRaft     bool // so is its metadata log
	// ProducersExpire means that the state of a producer can expire during the run. Neither the network nor the disks show when.
	ProducersExpire bool
	// Described means that only guarantees fail; see checks.Class.
	Described bool
}

// patience is checks.Timeouts.Patience. It is twice the usual length of a lease.
const patience = clock.Minute

// StandsStill reports whether a described engine has violated a guarantee of progress. Waiting longer would only repeat that.
func (p *Panel) StandsStill() bool {
	return p.progress != nil && p.progress.Findings().Described && p.progress.Findings().Fails()
}

// FromOutside says that the facts of the run are only those that the network and the disks show. Call it first.
func (p *Panel) FromOutside(o Outside) {
	if o.Described {
		p.cfg.Timeouts.Patience = patience
	}
	p.outside, p.elections = &o, allowedloss.NewElections(p.cfg, nil)
}

func (o *Outside) addTo(a *checks.Allowances) {
	a.ShortSnapshots, a.Described = o.KafkaLogs, o.Described
	for key, k := range a.Partitions { // unordered: each entry is changed alone
		k.StateExpired = o.ProducersExpire
		a.Partitions[key] = k
	}
}

// doubtRefusal makes the outcome of a failed operation unknown if its error does not blame the request. Kafka returns some of
// these errors only before it writes, but another broker may return them afterwards. NOT_ENOUGH_REPLICAS is definite: the
// protocol has another code for the time after the append, and librdkafka tells applications that the record is not persisted.
func doubtRefusal(e *history.Event) {
	if e.Outcome != history.Fail || e.Kind == history.SendDone && e.Err == kerr.NotEnoughReplicas.Code {
		return
	}
	if err := xkerr.TypedErrorForCode(e.Err); err != nil && (err.Retriable || err == kerr.UnknownServerError) {
		e.Outcome = history.Info
	}
}
