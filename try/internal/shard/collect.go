package shard

import (
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"trial/internal/data/xslices"
	"trial/internal/text/phrase"
	"trial/sim/service"
	"trial/sim/verdict"
	"trial/try/internal/report"
)

// Collection has the reports of shards.
type Collection struct {
	groups []group
	// places has the index of the group for each digest so far. Most shards have the same one, and need no comparison with all others.
	places map[[sha256.Size]byte]int
	// Each file with the name of a report is expected to have one. So is an input with a voided report, or with a shard's error.
	expected []source
}

// source is a shard in an input.
type source struct {
	file string
	service.Shard
	why string // a sentence with its error, if that is known
}

// group has the reports of one trial. A shard may have several.
type group []*report.Report

// Open announces a file, and reports whether it has the name of a shard's report.
func (c *Collection) Open(file string) bool {
	s, isReport := ofFile(file)
	if isReport {
		c.expected = xslices.AppendNew(c.expected, source{file: file, Shard: s})
	}
	return isReport
}

// takeLog reads a line from a shard's standard error.
func (c *Collection) takeLog(file, line string) bool {
	var l struct{ Type, Command, Shard, Text string }
	_, object, _ := strings.Cut(line, "{")
	if json.Unmarshal([]byte("{"+object), &l) != nil || l.Command != "try" {
		return false
	}
	if l.Type == "error" {
		s, _ := service.ParseShard(l.Shard) // a wrong value matches no shard, and still fails the test
		c.expected = xslices.AppendNew(c.expected, source{file, s, fmt.Sprintf("shard %s exited with an error: %s", l.Shard, l.Text)})
	}
	return true
}

// Take adds a line of a file if it comes from a shard.
func (c *Collection) Take(file, line string) bool {
	start := strings.Index(line, `{"verdict":`)
	if start < 0 {
		return c.takeLog(file, line)
	}
	r := new(report.Report)
	err := json.Unmarshal([]byte(line[start:]), r)
	if err != nil || r.Part == nil || slices.Contains(r.Others, nil) {
		return false
	}
	r.Part.Shard, err = service.ParseShard(r.Part.String())
	if err != nil {
		return false
	}
	if r.Part.Checksum == "" {
		c.expected = xslices.AppendNew(c.expected, source{file: file, Shard: r.Part.Shard})
		return true
	}
	if s, isReport := ofFile(file); isReport {
		c.expected = slices.DeleteFunc(c.expected, func(x source) bool { return x == source{file: file, Shard: s} })
		findArtifacts(r, file)
	}
	r.Upgrade()
	c.add(r)
	return true
}

// add puts a report into the first group from which it does not differ.
func (c *Collection) add(r *report.Report) {
	compared, _ := json.Marshal([]any{r.Part.Digest, r.Part.Trial, r.Part.Of}) // they have come from JSON
	key := sha256.Sum256(compared)
	i, isKnown := c.places[key]
	if !isKnown {
		i = slices.IndexFunc(c.groups, func(g group) bool { return len(g.differences(group{r})) == 0 })
	}
	if i < 0 {
		i, c.groups = len(c.groups), append(c.groups, nil)
	}
	if c.places == nil {
		c.places = map[[sha256.Size]byte]int{}
	}
	c.places[key], c.groups[i] = i, append(c.groups[i], r)
}

// IsEmpty reports whether the inputs contain no shard's error or report, not even a voided one.
func (c *Collection) IsEmpty() bool { return len(c.groups)+len(c.expected) == 0 }

func (g group) differences(other group) (names []string) {
	for _, a := range g {
		for _, b := range other {
			names = xslices.Union(names, a.Part.Differences(b.Part))
		}
	}
	return names
}

// chosen returns the worst report of each shard, and the shards without any.
func (g group) chosen() (reports group, missing []string) {
	for i := range g[0].Part.Of {
		s := service.Shard{Number: i + 1, Of: g[0].Part.Of}
		own := xslices.Filter(g, func(r *report.Report) bool { return r.Part.Shard == s })
		if len(own) == 0 {
			missing = append(missing, s.String())
			continue
		}
		reports = append(reports, slices.MaxFunc(own, func(a, b *report.Report) int { return cmp.Compare(badness(a), badness(b)) }))
	}
	return reports, missing
}

func badness(r *report.Report) int {
	signs := []bool{r.Part.Strict, len(r.Shortfalls) > 0, r.Strict, len(r.Undone) > 0, !r.HasPassedRuns(), r.Facts().Failed}
	for i, shows := range slices.Backward(signs) {
		if shows {
			return i + 1
		}
	}
	return 0
}

func (g group) names() []string {
	return xslices.Map(g, func(r *report.Report) string { return r.Part.String() })
}

// Trial is the merged report of one trial.
type Trial struct {
	Trial   string         `json:"trial"`
	Verdict report.Verdict `json:"verdict"` // Pass, Fail or Stuck
	Shards  int            `json:"shards"`
	// Missing are the shards without a report, and Failed those whose report is no pass.
	Missing []string `json:"missing,omitempty"`
	Failed  []string `json:"failed,omitempty"`
	// Differences name what other shards have in place of this trial's.
	Differences []string `json:"differences,omitempty"`
	// BudgetEnded are the shards that have not tried all their situations.
	BudgetEnded []string `json:"budgetEnded,omitempty"`
	*report.Report
}

// unfinished is what a report says from the start of its shard to the end.
const unfinished = "the shard exited with an error, was killed, or is still running"

// Trials merges the reports.
func (c *Collection) Trials(verbose bool) (list []Trial) {
	voids := slices.SortedFunc(slices.Values(c.expected), func(a, b source) int { return cmp.Or(cmp.Compare(a.file, b.file), a.Number-b.Number) })
	left := slices.Clone(c.groups)
	slices.SortStableFunc(left, func(a, b group) int { return len(b) - len(a) }) // the majority stands for a trial
	for len(left) > 0 {
		reports, missing := left[0].chosen()
		left = left[1:]
		t := Trial{Trial: reports[0].Part.Trial, Shards: reports[0].Part.Of, Missing: missing}
		problems, failed := t.explainByOthers(reports, &left)
		if len(t.Missing) > 0 {
			problems = append(problems, fmt.Sprintf("the report of shard %s is missing", phrase.List(t.Missing, "and")))
			problems = append(problems, t.explainByComplete(reports, c.groups)...)
		}
		isOwn := func(s source) bool { return slices.Contains(t.Missing, s.String()) }
		problems = append(problems, xslices.Map(xslices.Filter(voids, isOwn), source.problem)...)
		voids = slices.DeleteFunc(voids, isOwn)
		t.merge(append(reports, failed...), problems, verbose)
		list = append(list, t)
	}
	if len(voids) > 0 {
		t := Trial{Shards: voids[0].Of, Missing: xslices.Union(xslices.Map(xslices.Filter(voids, func(s source) bool { return s.Of > 0 }), source.String))}
		t.merge(nil, xslices.Map(voids, source.problem), verbose)
		list = append(list, t)
	}
	return list
}

func (s source) problem() string {
	return cmp.Or(s.why, fmt.Sprintf("%s has no result for shard %v: %s", s.file, s.Shard, unfinished))
}

// explainByOthers looks for the missing shards in other groups that are not complete either, the most similar first. It removes
// these groups, and returns their reports with failures.
func (t *Trial) explainByOthers(own group, others *[]group) (problems []string, failed group) {
	for len(t.Missing) > 0 {
		fitting := xslices.Filter(*others, func(g group) bool {
			_, missing := g.chosen()
			fills := !slices.ContainsFunc(g.names(), func(name string) bool { return !slices.Contains(t.Missing, name) })
			return len(missing) > 0 && (fills || g[0].Part.Of != t.Shards && g[0].Part.Trial == t.Trial)
		})
		if len(fitting) == 0 {
			break
		}
		g := own.nearest(fitting)
		*others = slices.DeleteFunc(*others, func(x group) bool { return x[0] == g[0] })
		t.Missing = xslices.Filter(t.Missing, func(name string) bool { return !slices.Contains(g.names(), name) })
		problems = append(problems, t.differ(own, g))
		failed = append(failed, xslices.Filter(g, func(r *report.Report) bool { return !r.HasPassedRuns() })...)
	}
	if len(problems) > 0 {
		problems = append(problems, "run all shards again, with the same commit, build and flags")
	}
	return problems, failed
}

// explainByComplete compares some shards with the complete trial of the same name, from which they may be left over.
func (t *Trial) explainByComplete(own group, all []group) []string {
	complete := xslices.Filter(all, func(g group) bool {
		_, missing := g.chosen()
		return len(missing) == 0 && g[0].Part.Trial == t.Trial
	})
	if len(complete) == 0 {
		return nil
	}
	return []string{t.differ(own.nearest(complete), own) + "; if its report is from an earlier run, remove it"}
}

func (g group) nearest(others []group) group {
	return slices.MinFunc(others, func(a, b group) int { return len(g.differences(a)) - len(g.differences(b)) })
}

// differ notes the differences of two groups, and returns a sentence with the first ones.
func (t *Trial) differ(a, b group) string {
	const mostNames = 8
	names := a.differences(b)
	t.Differences = xslices.Union(t.Differences, names)
	if n := len(names); n > mostNames {
		names = append(names[:mostNames], fmt.Sprint(n-mostNames, " more"))
	}
	return fmt.Sprintf("shard %s differs from shard %s in %s", phrase.List(xslices.Union(b.names()), "and"), phrase.List(xslices.Union(a.names()), "and"), phrase.List(names, "and"))
}

func (t *Trial) merge(reports group, problems []string, verbose bool) {
	t.BudgetEnded = group(xslices.Filter(reports, func(r *report.Report) bool { return r.BudgetEnded })).names()
	t.Report = report.Merge(reports, problems, verbose)
	t.Verdict = VerdictOf(*t)
	if t.Verdict != report.Pass {
		t.Failed = group(xslices.Filter(reports, func(r *report.Report) bool { return r.Verdict != report.Pass || len(r.Undone) > 0 })).names()
	}
}

// Decide returns the verdict of several trials. Each has its own --strict, so only its verdict counts.
func Decide(trials ...Trial) verdict.Verdict {
	var all verdict.Facts
	for _, t := range trials {
		f := t.Facts()
		all.Join(verdict.Facts{Failed: f.Failed || verdict.Decide(f) == verdict.FailStrict, Undone: f.Undone, Shortfalls: f.Shortfalls})
	}
	return verdict.Decide(all)
}

// VerdictOf returns that verdict as JSON has it.
func VerdictOf(trials ...Trial) report.Verdict {
	switch v := Decide(trials...); {
	case v.IsGreen():
		return report.Pass
	case v == verdict.None:
		return report.Stuck
	}
	return report.Fail
}
