package shard

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"trial/internal/phrase"
	"trial/internal/xslices"
	"trial/sim/service"
	"trial/try/internal/report"
)

// output is what simrun try --json prints.
type output struct {
	report.Report
	Text string `json:"text"`
}

// Collection has the reports of shards.
type Collection struct{ trials [][]*output }

// Take adds a line if it is the report of a shard.
func (c *Collection) Take(line string) bool {
	start := strings.Index(line, `{"verdict":`)
	if start < 0 {
		return false
	}
	o := new(output)
	err := json.Unmarshal([]byte(line[start:]), o)
	if err != nil || o.Part == nil {
		return false
	}
	o.Part.Shard, err = service.ParseShard(o.Part.String())
	if err != nil {
		return false
	}
	own := xslices.FindOrAdd(&c.trials, nil, func(t *[]*output) bool {
		p := (*t)[0].Part
		return p.Trial == o.Part.Trial && p.Checksum == o.Part.Checksum && p.Of == o.Part.Of
	})
	*own = append(*own, o)
	return true
}

// IsEmpty reports whether no line was taken.
func (c *Collection) IsEmpty() bool { return len(c.trials) == 0 }

// Result is the verdict of all trials, as JSON has it.
type Result struct {
	Verdict report.Verdict `json:"verdict"`
	Trials  []Trial        `json:"trials"`
	Text    string         `json:"text"`
}

// Trial is the merged report of one trial.
type Trial struct {
	Trial   string         `json:"trial"`
	Verdict report.Verdict `json:"verdict"`
	Shards  int            `json:"shards"`
	// Missing are the shards without a report, and Failed those whose report is no pass.
	Missing    []string          `json:"missing,omitempty"`
	Failed     []string          `json:"failed,omitempty"`
	Shortfalls []string          `json:"shortfalls,omitempty"`
	Warnings   []string          `json:"warnings,omitempty"`
	Situations service.Coverage  `json:"situations"`
	Pairs      *service.Tuples   `json:"pairs,omitempty"`
	Kept       []report.Kept     `json:"kept,omitempty"`
	Accepted   []report.Accepted `json:"accepted,omitempty"`
	// BudgetEnded are the shards that have not tried all their situations.
	BudgetEnded []string `json:"budgetEnded,omitempty"`

	promises []string
	failures []*output // with different mistakes
}

// Result merges the reports.
func (c *Collection) Result() Result {
	r := Result{Verdict: report.Pass, Trials: xslices.Map(c.trials, merge)}
	tried, loss := 0, ""
	for _, o := range slices.Concat(c.trials...) {
		loss = cmp.Or(loss, o.SilentLoss())
	}
	for _, t := range r.Trials {
		r.Text, tried = r.Text+t.text(), tried+t.Situations.Tried()
		if t.Verdict != report.Pass {
			r.Verdict = report.Fail
		}
	}
	if xslices.Count(r.Trials, func(t Trial) bool { return t.Missing != nil }) > 1 {
		r.Text += "note:     shards belong to one trial only if they have the same flags, files and situations\n"
	}
	r.Text += fmt.Sprintf("result:   %s%s; %s in %s\n", strings.ToUpper(string(r.Verdict)), loss, phrase.Count(tried, "situation"), phrase.Count(len(r.Trials), "trial"))
	return r
}

func merge(all []*output) Trial {
	t := Trial{Trial: all[0].Part.Trial, Verdict: report.Pass, Shards: all[0].Part.Of, promises: all[0].Promises}
	for i := range t.Shards {
		shard := service.Shard{Number: i + 1, Of: t.Shards}
		own := xslices.Filter(all, func(o *output) bool { return o.Part.Shard == shard })
		if len(own) == 0 {
			t.Missing = append(t.Missing, shard.String())
			continue
		}
		worst := slices.IndexFunc(own, func(o *output) bool { return o.Verdict != report.Pass }) // of several reports of one shard
		t.add(own[max(worst, 0)])
	}
	t.Pairs = t.Situations.Pairs()
	gap := t.Situations.Gap()
	if gap != "" {
		t.Shortfalls = xslices.AppendNew(t.Shortfalls, gap)
	}
	if t.Missing != nil || t.Failed != nil || gap != "" && all[0].Part.Strict {
		t.Verdict = report.Fail
	}
	return t
}

// weights orders the results of one situation in several shards.
var weights = []string{service.NotTried, service.NotReached, service.Unchecked, service.Occurred, service.Accepted, service.Failed}

func (t *Trial) add(o *output) {
	if o.Verdict != report.Pass {
		t.Failed = append(t.Failed, o.Part.String())
		if !slices.ContainsFunc(t.failures, o.failsLike) {
			t.failures = append(t.failures, o)
		}
	}
	if o.BudgetEnded {
		t.BudgetEnded = append(t.BudgetEnded, o.Part.String())
	}
	t.Shortfalls, t.Warnings, t.Kept = xslices.Union(t.Shortfalls, o.Shortfalls), xslices.Union(t.Warnings, o.Warnings), append(t.Kept, o.Kept...)
	for _, x := range o.Situations {
		sum := xslices.FindOrAdd((*[]service.Result)(&t.Situations), x, func(old *service.Result) bool { return old.Name == x.Name })
		if slices.Index(weights, x.Result) > slices.Index(weights, sum.Result) {
			*sum = x
		}
	}
	for _, a := range o.Accepted {
		sum := xslices.FindOrAdd(&t.Accepted, report.Accepted{ID: a.ID, Mistake: a.Mistake, Reason: a.Reason}, func(old *report.Accepted) bool { return old.ID == a.ID })
		sum.Runs, sum.Passed = sum.Runs+a.Runs, sum.Passed || a.Passed
	}
}

func (o *output) failsLike(other *output) bool {
	same := slices.EqualFunc(o.Offers, other.Offers, func(a, b report.Offer) bool { return a.Mistake == b.Mistake })
	return same && len(o.Offers) > 0 && len(o.Others) == 0 && !o.Strict
}

func (t *Trial) text() string {
	var b strings.Builder
	line := func(format string, args ...any) { fmt.Fprintf(&b, format+"\n", args...) }
	for _, o := range t.failures {
		line("Shard %v of %s:\n%s", o.Part.Shard, t.Trial, o.Text)
	}
	if t.Failed != nil {
		line("FAIL: %s: no pass in shard %s", t.Trial, phrase.List(t.Failed, "and"))
	}
	if t.Missing != nil {
		line("FAIL: %s: the report of shard %s is missing", t.Trial, phrase.List(t.Missing, "and"))
	}
	if t.Failed != nil || t.Missing != nil {
		return b.String()
	}
	but := ""
	if len(t.Shortfalls) > 0 {
		but = " (INCOMPLETE: " + strings.Join(t.Shortfalls, "; ") + ")"
	}
	line("%s: %s%s", strings.ToUpper(string(t.Verdict)), strings.Join(t.promises, "; "), but)
	if t.BudgetEnded != nil {
		line("tried:    until the budget ended, in shard %s", phrase.List(t.BudgetEnded, "and"))
	}
	if text := report.KeptText(t.Kept); text != "" {
		line("kept:     %s", text)
	}
	for _, a := range t.Accepted {
		line("accepted: %v", a)
	}
	for _, x := range xslices.Filter(t.Situations, service.Result.Apart) {
		line("warning:  %s: %s", x.Name, x.Why)
	}
	for _, text := range t.Warnings {
		line("warning:  %s", text)
	}
	return b.String()
}
