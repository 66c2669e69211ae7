package check

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"trial/checks"
	"trial/checks/all"
	"trial/checks/history"
	"trial/internal/data/xslices"
	"trial/internal/text/phrase"
	"trial/sim/report/timeline"
)

// Judge checks the history, and writes its timeline below artifacts. file is where the history is saved, or "". An error
// concerns only the timeline.
func (s *Saved) Judge(file, artifacts string) (r *Report, err error) {
	seen, final := s.Signs(), s.finalRead()
	doubt := cmp.Or(s.Unreachable, final.doubt)
	h := s.checked(final.client, doubt == "")
	fates := s.fates(h, final, doubt == "")
	r = &Report{
		Format: format, Cluster: s.Cluster, Brokers: s.Brokers, Prefix: s.Prefix, Topics: s.Topics, Acks: s.Acks, Workloads: s.Workloads,
		Seconds: float64(s.Stopped.Sub(s.Began).Ms()) / 1000, Counts: fates.Counts, Assumptions: s.assumptions(seen), History: file,
	}
	r.Elections, r.Outages = seen.elections, len(s.Outages)
	a := s.allowances(seen)
	strict := all.CheckHistory(h, a)
	result := strict
	for _, e := range s.excuses(seen, fates.committedLost, strict.Violations) {
		if len(result.Violations) == 0 {
			break
		}
		e.add(&a)
		before := failures(result)
		if result = all.CheckHistory(h, a); failures(result) < before {
			r.Allowed = append(r.Allowed, e.text)
		}
	}
	shown := r.decide(doubt, strict, result)
	if idle := s.idleReader(fates); idle != "" && r.Verdict == Pass {
		r.Verdict, r.Reason = None, idle
	}
	r.LeftOut = append(slices.Clone(s.LeftOut), s.uncheckedRules(result)...)
	charts := s.Charts(fates, r)
	r.Timeline, err = s.create(artifacts, "timeline.html", func(w io.Writer) error {
		o := &timeline.Outside{
			Title: "simrun check of " + strings.Join(s.Bootstrap, ",") + ", " + s.Started.Format("2006-01-02 15:04:05 MST"), Report: r.Text(),
			Headline: strings.ToUpper(r.Reason[:1]) + r.Reason[1:] + ".",
			Verdict:  string(r.Verdict),
			Tone:     map[Verdict]string{Pass: "kept", Loses: "allowed", Fail: "broken", None: "open"}[r.Verdict],
			History:  h, Topics: map[history.TopicID]string{}, Brokers: s.Listed, Leaders: s.Leaders, Outages: s.Outages, Lost: fates.Missing, Charts: charts,
			Clients: xslices.Filter(s.Clients, func(c timeline.Client) bool { return c.Name != probeName && c.Name != readerName && c.Role != "lister" }),
		}
		if r.Verdict == Fail {
			o.Violations = shown
		}
		for _, t := range s.Topics {
			o.Topics[history.TopicID(t.ID)] = t.Name
		}
		return timeline.Write(w, timeline.OfOutside(o))
	})
	return r, err
}

// checked returns the history for the checkers, without the final reads that may be out of date.
func (s *Saved) checked(reader int32, counts bool) *history.History {
	return s.History.Edited(func(e *history.Event) {
		switch e.Kind {
		case history.Dumped, history.DumpEnd, history.CommittedDump, history.CommittedDumpEnd, history.GroupOffset:
			if !counts || e.Client != reader {
				e.Kind = history.AdminDone // which no rule reads
			}
		case history.SendDone:
			e.LeaderEpoch = max(e.LeaderEpoch, 0) // without epochs, each record may be from before a loss
		}
	})
}

func failures(r *all.Report) (n int64) {
	for _, e := range r.Evaluations {
		n += e.Failed
	}
	return n
}

// decide sets the verdict, and returns the violations that the report shows. strict is the result without excuses.
func (r *Report) decide(doubt string, strict, result *all.Report) []checks.Violation {
	excused := len(r.Allowed) > 0
	for _, a := range result.Allowed {
		if a.Case != checks.CaseMetadata { // the excuse has said it
			r.Allowed = append(r.Allowed, fmt.Sprintf("%s %s (case %s): %s.", phrase.Count(a.Count, "record"), a.What, a.Case, a.Sentence))
		}
	}
	lost := fmt.Sprintf("%d of %d acknowledged records are lost", r.Lost, r.Acked)
	switch {
	case doubt != "":
		r.Verdict, r.Reason = None, doubt
	case len(result.Violations) > 0:
		r.Verdict, r.Reason = Fail, checks.RuleTitle(mostTelling(result.Violations)[0].Rule)
		if r.Lost > 0 {
			r.Reason += "; " + lost
		}
	case r.Lost > 0:
		r.Verdict, r.Reason, result = Loses, lost+", which the configuration allows", strict
	case excused:
		r.Verdict, r.Reason, result = Loses, checks.RuleTitle(mostTelling(strict.Violations)[0].Rule)+", which Kafka allows here", strict
	default:
		r.Verdict, r.Reason = Pass, fmt.Sprintf("no rule is violated, and none of %d acknowledged records is lost", r.Acked)
	}
	shown := mostTelling(result.Violations)
	for _, e := range result.Evaluations {
		if e.Evaluated == 0 && e.Failed == 0 || e.Rule == "G3" {
			continue
		}
		rule := Rule{Code: e.Rule, Title: checks.RuleTitle(e.Rule), Evaluated: e.Evaluated, Violated: e.Failed}
		if v := xslices.Find(shown, func(v *checks.Violation) bool { return v.Rule == e.Rule }); v != nil {
			rule.First = v.String()
		}
		r.Rules = append(r.Rules, rule)
	}
	return shown
}

// mostTelling puts lost records first: the other violations often follow from them.
func mostTelling(list []checks.Violation) []checks.Violation {
	lost := func(v checks.Violation) bool { return v.Rule == "L3" }
	return append(xslices.Filter(list, lost), slices.DeleteFunc(slices.Clone(list), lost)...)
}

// uncheckedRules returns the rules that no check of a running cluster has, and those that this one could not finish.
func (s *Saved) uncheckedRules(r *all.Report) []LeftOut {
	list := []LeftOut{
		{"progress", "G3, V1 to V6", "the end of your faults is unknown"},
		{"deleted records", "L11", "the check deletes none"},
		{"the state of brokers", "W, C and others", "clients cannot see it"},
	}
	if n := r.Search.Exhausted; n > 0 {
		list = append(list, LeftOut{"the search in " + phrase.Count(n, "slice") + " of the history", "P1", "it has reached its limit; LIN has checked them"})
	}
	if len(r.Allowances.Ends)+len(r.Allowances.Unmarked)+len(r.Allowances.Weaknesses) > 0 {
		list = append(list, LeftOut{"rules that need every earlier record", "most of L, T and G", "they do not hold after an allowed loss"})
	}
	return list
}
