package check

import (
	"fmt"
	"io"
	"strconv"
	"strings"

	"trial/internal/cli"
	"trial/internal/data/xslices"
	"trial/internal/text/phrase"
	"trial/sim/report"
)

// Verdict is the result of a check.
type Verdict string

// The verdicts.
const (
	Pass  Verdict = "pass"
	Loses Verdict = "loses" // a guarantee is broken in a way that the configuration allows
	Fail  Verdict = "fail"
	None  Verdict = "no verdict"
)

// Report is the result of a check. Its JSON keys must not change, because users parse them.
type Report struct {
	Format    int      `json:"format"`
	Verdict   Verdict  `json:"verdict"`
	Reason    string   `json:"reason"`
	Cluster   string   `json:"cluster"`
	Brokers   int      `json:"brokers"`
	Prefix    string   `json:"prefix"`
	Topics    []Topic  `json:"topics"`
	Acks      string   `json:"acks"`
	Workloads []string `json:"workloads"`
	Seconds   float64  `json:"seconds"`
	Counts
	Rules       []Rule              `json:"rules"`
	Allowed     []string            `json:"allowed,omitempty"`
	LeftOut     []LeftOut           `json:"leftOut"`
	Assumptions []report.Assumption `json:"assumptions"`
	Leftovers   []string            `json:"leftovers,omitempty"` // what could not be removed
	History     string              `json:"history,omitempty"`
	Timeline    string              `json:"timeline,omitempty"`
	Interrupted bool                `json:"interrupted,omitempty"`
}

// Unjudged returns the report of a check that was interrupted before its verdict. history is the file of its history, or "".
func Unjudged(history string) *Report {
	return &Report{Format: format, Verdict: None, Reason: "the check was interrupted before its verdict", History: history, Interrupted: true,
		Topics: []Topic{}, Workloads: []string{}, Rules: []Rule{}, LeftOut: []LeftOut{}, Assumptions: []report.Assumption{}}
}

// Counts says how much has happened.
type Counts struct {
	Acked            int64 `json:"acked"`
	Lost             int64 `json:"lost"` // 0 without a verdict
	Commits          int64 `json:"commits"`
	Transactions     int64 `json:"transactions"` // committed ones
	Elections        int   `json:"elections"`
	Outages          int   `json:"outages"`
	LongestSilenceMs int64 `json:"longestSilenceMs"` // without an acknowledgement
	LongestLagMs     int64 `json:"longestLagMs"`
}

// Rule is a rule that was evaluated.
type Rule struct {
	Code      string `json:"code"`
	Title     string `json:"title"`
	Evaluated int64  `json:"evaluated"`
	Violated  int64  `json:"violated"`
	First     string `json:"first,omitempty"` // violation
}

// headline returns the verdict with its reason.
func (r *Report) headline() string { return fmt.Sprintf("%s: %s", r.Verdict, r.Reason) }

// Text returns the report without its files and leftovers. Its lines are not wrapped.
func (r *Report) Text() string {
	var b strings.Builder
	list := func(title string, items []string) {
		if len(items) > 0 {
			fmt.Fprintf(&b, "\n%s\n  - %s\n", title, strings.Join(items, "\n  - "))
		}
	}
	fmt.Fprintf(&b, "%s\n", r.headline())
	if len(r.Topics) == 0 { // see Unjudged
		return b.String()
	}
	var violated []string
	for _, rule := range r.Rules {
		if rule.Violated > 0 {
			violated = append(violated, fmt.Sprintf("%s, first: %s", phrase.Count(rule.Violated, "time"), rule.First))
		}
	}
	list(map[Verdict]string{Fail: "Violated:", Loses: "What clients saw:", None: "Seen before the final read:"}[r.Verdict], violated)
	list("Allowed (docs/reference/losses.md):", r.Allowed)
	list("What ran:", []string{
		fmt.Sprintf("%s for %.0f s on %s; acks=%s, %s.", phrase.List(r.Workloads, "and"), r.Seconds, phrase.Count(r.Brokers, "broker"), r.Acks, r.Topics[0].settings()),
		fmt.Sprintf("%s acknowledged, %s and %s committed.", phrase.Count(r.Acked, "record"), phrase.Count(r.Commits, "offset"), phrase.Count(r.Transactions, "transaction")),
		fmt.Sprintf("%s, %s. Longest gap between acknowledgements: %.1f s. Longest lag: %.1f s.",
			phrase.Count(r.Elections, "leader change"), phrase.Count(r.Outages, "metadata outage"), float64(r.LongestSilenceMs)/1000, float64(r.LongestLagMs)/1000),
		"Rules: " + strings.Join(xslices.Map(r.Rules, func(r Rule) string { return r.Code }), " "),
	})
	list("Left out:", xslices.Map(r.LeftOut, LeftOut.String))
	list("Assumed:", xslices.Map(r.Assumptions, func(a report.Assumption) string {
		if len(a.Affects) == 0 {
			return a.Text
		}
		return "[" + strings.Join(a.Affects, ", ") + "] " + a.Text
	}))
	return b.String()
}

// WriteJUnit writes the report as JUnit XML: a case for the verdict, and a skipped one for each part that was left out.
func (r *Report) WriteJUnit(w io.Writer) error {
	suite := cli.JUnitSuite{Name: "simrun check", Time: strconv.FormatFloat(r.Seconds, 'g', -1, 64)}
	c := cli.JUnitCase{Name: "the guarantees of Kafka"}
	if found := cli.NewJUnitProblem(r.headline(), r.Text()); r.Verdict == None {
		c.Error = found
	} else if r.Verdict != Pass {
		c.Failure = found
	}
	suite.Add(c)
	for _, l := range r.LeftOut {
		suite.Add(cli.JUnitCase{Name: l.What, Skipped: cli.NewJUnitProblem(l.Why, "")})
	}
	return suite.Write(w)
}
