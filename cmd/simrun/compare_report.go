package main

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"trial/checks"
	"trial/internal/cli"
	"trial/internal/data/xslices"
	"trial/sim/brokers"
	"trial/sim/cluster/compare"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
)

// The output of compare. The JSON keys must not change, because users parse them.
type (
	comparison struct {
		Agree       bool     `json:"agree"`
		Differences []string `json:"differences"`
		// Partitions and Clients are the differences between the first run and each other one, if their engines have a metadata log.
		Partitions []compare.Difference `json:"partitions"`
		Clients    []compare.Difference `json:"clients"` // in groups and transactions
		Sides      []*side              `json:"runs"`
	}
	// side is the run on one engine.
	side struct {
		seedJSON
		Cases    map[string]int64     `json:"cases"`    // records that are allowed, as in "lost, case B"
		NoWrites map[string]stallJSON `json:"noWrites"` // the longest time, by partition
		Skipped  []string             `json:"skipped"`  // faults, with the reason
		Plan     string               `json:"plan"`
		Metadata compare.Observed     `json:"metadata,omitzero"`

		result run.Result
	}
	stallJSON struct {
		Ms   int64 `json:"ms"`
		Open bool  `json:"open,omitempty"` // it had not ended at the end of the run
	}
)

func hasMetadataLog(p *plan.Plan) bool { return p.Engine == nil || p.Engine.Metadata == plan.FromKRaft }

func runSide(p plan.Plan) *side {
	s := &side{Cases: map[string]int64{}, NoWrites: map[string]stallJSON{}, Skipped: []string{}, Plan: p.String()}
	start := time.Now()
	var options run.RunOptions
	if hasMetadataLog(&p) {
		options = s.Metadata.Watch(&p)
	}
	options.OnFault = func(x run.Struck) {
		if x.Skipped != "" {
			s.Skipped = append(s.Skipped, fmt.Sprintf("%s %v: %s", x.Fault.When(), x.Fault, x.Skipped))
		}
	}
	s.result = run.Run(p, options)
	s.seedJSON = newSeedJSON(&timed{Result: s.result, wall: time.Since(start)})
	for _, a := range s.result.Allowed {
		if a.Count > 0 {
			s.Cases[caseName(a)] += a.Count
		}
	}
	for _, o := range s.result.Outages {
		if name, ms := plan.PartitionName(o.Topic, o.Partition), o.Write.Length().Ms(); ms > s.NoWrites[name].Ms {
			s.NoWrites[name] = stallJSON{ms, o.Write.Open}
		}
	}
	if p.Engine == nil {
		s.Engine = brokers.Own
	} else if dir, err := saveLogs(defaultLogs, &s.result); err != nil {
		s.Notes = append(s.Notes, err.Error())
	} else {
		s.Logs = dir
	}
	return s
}

func compareSides(sides []*side) *comparison {
	c := &comparison{Sides: sides, Differences: []string{}, Partitions: []compare.Difference{}, Clients: []compare.Difference{}}
	if slices.ContainsFunc(sides, func(s *side) bool { return s.result.First() != sides[0].result.First() }) {
		c.Differences = append(c.Differences, "verdict: "+strings.Join(xslices.Map(sides, func(s *side) string { return s.result.First() + " on " + s.Engine }), ", "))
	}
	for _, a := range c.cases() {
		name := caseName(a)
		if with := xslices.Filter(sides, func(s *side) bool { return s.Cases[name] > 0 }); len(with) < len(sides) && !c.byChance(a) {
			c.Differences = append(c.Differences, name+": only on "+strings.Join(xslices.Map(with, func(s *side) string { return s.Engine }), " and "))
		}
	}
	p := &sides[0].result.Plan
	c.Agree = len(c.Differences) == 0
	for _, s := range sides[1:] {
		if sides[0].Metadata.Partitions == nil || s.Metadata.Partitions == nil {
			continue
		}
		for _, d := range compare.Differences(p, sides[0].run(), s.run()) {
			if c.Agree = c.Agree && !d.Decides(p); d.Partition != "" {
				c.Partitions = append(c.Partitions, d)
			} else {
				c.Clients = append(c.Clients, d)
			}
		}
	}
	return c
}

func (s *side) run() compare.Run { return compare.Run{Engine: s.Engine, Observed: &s.Metadata} }

// byChance reports whether a case comes from retries, which depend on the timing of each request. In the scenario
// comparable, so is the loss of records that were at risk on all engines.
func (c *comparison) byChance(a checks.Allowed) bool {
	p := &c.Sides[0].result.Plan
	atRisk := a.Case == checks.CaseAcksOne || !slices.ContainsFunc(c.Sides, func(s *side) bool { return len(s.Metadata.AtRisk(p)) == 0 })
	return a.What == "duplicated" || a.What == "reordered" || p.Scenario == plan.Comparable && atRisk
}

// cases returns the cases that any engine has shown.
func caseName(a checks.Allowed) string { return a.What + ", case " + a.Case }

// cases returns one outcome for each name in the Cases of the sides.
func (c *comparison) cases() []checks.Allowed {
	all := map[string]checks.Allowed{}
	for _, s := range c.Sides {
		for _, a := range s.result.Allowed {
			if _, counts := s.Cases[caseName(a)]; counts {
				all[caseName(a)] = a
			}
		}
	}
	return xslices.Map(slices.Sorted(maps.Keys(all)), func(name string) checks.Allowed { return all[name] })
}

// mostStalled is the number of partitions in the table. --json has all of them.
const mostStalled = 6

// stalled returns the partitions with the longest times without writes.
func (c *comparison) stalled() []string {
	longest := map[string]int64{}
	for _, s := range c.Sides {
		for name, x := range s.NoWrites { // unordered: it fills a map
			longest[name] = max(longest[name], x.Ms)
		}
	}
	names := slices.Sorted(maps.Keys(longest))
	slices.SortStableFunc(names, func(a, b string) int { return int(longest[b] - longest[a]) })
	return names[:min(len(names), mostStalled)]
}

func (s stallJSON) String() string {
	text := fmt.Sprintf("%.2fs", float64(s.Ms)/1000)
	switch {
	case s.Ms == 0:
		return "-"
	case s.Open:
		return text + ", until the end"
	}
	return text
}

func (c *comparison) table(out *cli.Screen) (rows [][]string) {
	row := func(title string, cell func(*side) string) {
		rows = append(rows, append([]string{title}, xslices.Map(c.Sides, cell)...))
	}
	row("", func(s *side) string { return s.Engine })
	row("verdict", func(s *side) string { return out.Verdict(s.Verdict) + " " + strings.Join(s.Rules, ", ") })
	row("records acknowledged", func(s *side) string { return group(s.Acked) })
	row("allowed losses", func(s *side) string { return group(s.Lost) })
	row("allowed duplicates", func(s *side) string { return group(s.Duplicated) })
	for _, name := range xslices.Map(c.cases(), caseName) {
		row("  "+name, func(s *side) string { return group(s.Cases[name]) })
	}
	for _, name := range c.stalled() {
		row("longest without writes, "+name, func(s *side) string { return s.NoWrites[name].String() })
	}
	if !slices.ContainsFunc(c.Sides, func(s *side) bool { return s.Metadata.Partitions == nil }) {
		row("elections (unclean)", func(s *side) string {
			all, unclean := s.Metadata.Elections(&s.result.Plan)
			return fmt.Sprintf("%d (%d)", all, unclean)
		})
		row("partitions with records at risk", func(s *side) string { return fmt.Sprint(len(s.Metadata.AtRisk(&s.result.Plan))) })
	}
	row("faults injected", func(s *side) string { return group(s.Faults) })
	row("faults skipped", func(s *side) string { return group(s.result.Skipped) })
	return rows
}

func (c *comparison) print(out *cli.Screen) {
	out.Table(c.table(out))
	for _, s := range c.Sides {
		out.Say(4, "\n"+s.Engine+": "+out.Verdict(s.result.Sentence()))
		for _, a := range s.result.Allowed {
			out.Say(8, fmt.Sprintf("%d %s, case %s: %s", a.Count, a.What, a.Case, a.Sentence))
		}
		for _, f := range s.Skipped {
			out.Say(8, "skipped: "+f)
		}
		if only := c.onlyErrors(s); len(only) > 0 {
			out.Say(8, "errors that only this engine returned, which can be chance: "+strings.Join(only, ", "))
		}
		if show(out, 0, limitLines(s.Notes, s.Unchecked)); s.Logs != "" {
			out.Say(8, "logs: "+s.Logs)
		}
	}
	c.printDifferences(out, "Partitions", c.Partitions)
	c.printDifferences(out, "Groups or transactions", c.Clients)
	if c.Agree && c.Sides[0].result.Plan.Scenario == plan.Comparable {
		out.Say(0, "\nThe engines agree on the verdict, the partitions and the groups.")
		return
	}
	if c.Agree {
		out.Say(0, "\nThe engines agree on the verdict and the loss cases.")
		return
	}
	out.Say(0, "\nThe engines differ in this run:")
	for _, d := range c.Differences {
		out.Say(4, "  "+d)
	}
	if len(c.Differences) == 0 {
		out.Say(4, "  as listed above")
	}
}

// onlyErrors returns the request types and errors that the clients got only on one engine.
func (c *comparison) onlyErrors(of *side) []string {
	others := map[string]int{}
	for _, s := range c.Sides {
		if s.Metadata.Errors == nil { // it wasn't watched
			return nil
		}
		if s != of {
			maps.Copy(others, s.Metadata.Errors)
		}
	}
	return compare.OnlyErrors(of.Metadata.Errors, others)
}

// mostDifferences is the number of differences in a list that are printed. --json has all of them.
const mostDifferences = 8

func (c *comparison) printDifferences(out *cli.Screen, what string, list []compare.Difference) {
	switch {
	case len(list) == 0:
		return
	case list[0].Decides(&c.Sides[0].result.Plan):
		out.Say(0, "\n"+what+" differ:")
	default:
		out.Say(0, "\n"+what+" differ, which can be chance if a fault races with a timeout or hits the controller:")
	}
	for _, d := range list[:min(len(list), mostDifferences)] {
		out.Say(4, "  "+d.String())
	}
	if more := len(list) - mostDifferences; more > 0 {
		out.Say(4, fmt.Sprintf("  and %d more; see --json", more))
	}
}
