// Package blackbox runs the checkers of histories: partlog, linear, txns and groups. They judge any broker.
//
// # Invariants
//
//   - the input is a history and one value of allowances, and nothing else: no fact, no disk, no callback
//   - on a described engine, an observation that has violated one rule is no evidence for another one
//
// Not here: any rule; the decision which losses are allowed (invariant, allowedloss).
package blackbox

import (
	"fmt"

	"trial/checks"
	"trial/checks/history"
	"trial/checks/internal/blackbox/groups"
	"trial/checks/internal/blackbox/linear"
	"trial/checks/internal/blackbox/partlog"
	"trial/checks/internal/blackbox/txns"
)

// Report is the result of the checkers.
type Report struct {
	Violations  []checks.Violation // ordered by time for each checker
	Evaluations []checks.Evaluation
	Excused     checks.Excused
	Allowed     []checks.Allowed
	Stats       partlog.Stats
	// History is the history that was checked: acknowledgements that an allowed loss has made unreliable have an
	// unknown outcome.
	History *history.History

	first fromFirst
	order *linear.Partitions
}

// Check checks a history. It leaves out the slow rule P1, see Report.Search.
func Check(h *history.History, a checks.Allowances) *Report {
	h = txns.WithoutUnreliableAcks(h, &a)
	r := &Report{History: h, first: fromFirst{a.FirstOffset, h}}
	h, a = r.first.history(h), r.first.allowances(a)
	h = r.withoutWrongOffsets(h, &a)
	h = r.withoutCorruptRecords(h, &a)
	h = r.withoutRenumbered(h, &a)
	log := partlog.Check(h, &a)
	r.order = linear.Read(h, &a)
	r.add(&log.Findings, r.order.Check())
	found, allowed := txns.Check(h, &a)
	r.add(found, groups.Check(h, &a))
	r.Allowed, r.Stats = append(log.Allowed, allowed...), log.Stats
	return r
}

// Search checks linearizability with porcupine, and adds the findings to the report.
func (r *Report) Search(o linear.Options) *linear.SearchResult {
	res := r.order.Search(o)
	r.add(&res.Findings)
	return res
}

func (r *Report) add(found ...*checks.Findings) {
	for _, f := range found {
		list := f.Violations()
		for i := range list {
			observer(&list[i], r.History)
		}
		r.first.explain(list)
		r.Violations = append(r.Violations, list...)
		r.Evaluations = checks.MergeEvaluations(r.Evaluations, f.Evaluations())
		r.Excused.Add(f.Excused)
	}
}

// observer adds to a violation the client, the record and the group of the event that showed it.
func observer(v *checks.Violation, h *history.History) {
	if v.Seq < 0 || v.Seq >= h.Len() {
		return
	}
	e := h.At(v.Seq)
	v.Client, v.Record = e.Client, e.Record
	if e.Group > 0 {
		v.Group = fmt.Sprintf("g%d", e.Group)
	}
	if e.Kind == history.Fetched || e.Kind == history.DeliveredAgain {
		return // their Op is no operation
	}
	for i := v.Seq; i >= 0 && e.Op > 0 && v.Record == 0; i-- { // the completion of a send does not have the record
		if s := h.At(i); s.Op == e.Op {
			v.Record = s.Record
		}
	}
}
