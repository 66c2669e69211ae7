package blame

import (
	"cmp"
	"fmt"
	"slices"

	"trial/internal/data/xslices"
	"trial/sim/linux"
	"trial/sim/service/identity"
	"trial/sim/service/promise"
)

// fewestHealthy is the number of healthy records that show a usual path, and mostUnusual that of the lines that a finding names.
const fewestHealthy, mostUnusual = 3, 4

// comparison compares the lines of a record with those of the healthy records.
type comparison struct {
	*inquiry
	healthy []identity.Healthy
	usual   map[*linux.FollowedLine]bool
	// byDelivery compares only the delivery that lost the record with those that gave the healthy records their effects.
	byDelivery bool
}

// withPath adds where the record has left the usual path. That comes first if the variables of the line have the record. A line
// that has only run during the work on the record comes last.
func (x *inquiry) withPath(all []Finding) []Finding {
	if x.Healthy == nil || len(x.Steps) == 0 {
		return all
	}
	c := &comparison{inquiry: x, healthy: x.Healthy(), usual: map[*linux.FollowedLine]bool{}}
	if len(c.healthy) < fewestHealthy {
		return all
	}
	return c.withLastDelivery(c.withUnusual(all))
}

// withLastDelivery corrects the path of a lost record if records were delivered twice. A line that skips old records also runs for
// redelivered ones that already have their effects, and the lines of an earlier shutdown have not lost the record.
func (c *comparison) withLastDelivery(all []Finding) []Finding {
	if c.Release == nil || slices.ContainsFunc(all, func(f Finding) bool { return f.Dropped }) {
		return all
	}
	old := xslices.Find(all, func(f *Finding) bool { return f.ForRecord })
	if old != nil && !c.isOfEarlierDelivery(c.unusual(c.isForRecord)[0]) {
		return all
	} else if old != nil {
		old.Weak = true
	}
	c.byDelivery, c.usual = true, map[*linux.FollowedLine]bool{}
	found := c.withUnusual(nil)
	if len(found) == 0 || !found[0].ForRecord || c.Marked {
		return all
	}
	found[0].OnlyShown = true
	return append(found, all...)
}

func (c *comparison) isOfEarlierDelivery(s *linux.CodeStep) bool {
	return s.At < c.From && promise.ServiceOf(s.Machine) == promise.ServiceOf(c.Machine)
}

// withUnusual adds the lines that have run for the record, and for no healthy one.
func (c *comparison) withUnusual(all []Finding) []Finding {
	isExplained := slices.ContainsFunc(all, func(f Finding) bool { return f.Dropped })
	if steps := c.unusual(c.isForRecord); steps != nil {
		first := steps[0]
		others := "and never for a record that succeeded"
		if first.Of.Cut || slices.ContainsFunc(first.Of.Steps, isAnonymous) {
			others = "and was not seen to run it for a successful one"
		}
		f := pathFinding(steps, "line-for-record", who(&first.CodeEvent)+" ran this line for the failing record, "+others)
		f.ForRecord = true
		// The record went on to an attempt that failed, so these lines did not keep it from its work.
		f.Weak = slices.ContainsFunc(c.Acts, func(a identity.Act) bool { return a.Refused && a.At > steps[len(steps)-1].At })
		if isExplained {
			f.Weak = f.Weak || all[0].Weak // these are the lines of its handler
			return append(all, f)
		}
		return slices.Insert(all, 0, f)
	}
	steps, others := c.unusual(c.isMeanwhile), ""
	if steps == nil && len(all) == 0 { // the line may do harm only together with a fault that the healthy records have escaped
		steps, others = briefly(xslices.Filter(c.Steps, c.isMeanwhile)), ", but it did for others"
	}
	if steps == nil || isExplained {
		return all
	}
	const format = "%s ran this line while it held the record. The line did not run for the first %d successful records%s"
	f := pathFinding(steps, "line-during-record", fmt.Sprintf(format, who(&steps[0].CodeEvent), c.finishedBefore(steps[0].Of), others))
	f.Weak = others != "" || steps[0].Of.Steps[0].At < c.CalmTo
	return append(all, f)
}

func isAnonymous(s *linux.CodeStep) bool { return s.Record == nil && s.Values == "" }

func pathFinding(steps []*linux.CodeStep, code, text string) Finding {
	f, role := Finding{Machine: steps[0].Machine, Code: code, Text: text}, Unusual
	for _, s := range steps {
		f.Places, role = append(f.Places, Place{s.Place, role}), Further
	}
	return f
}

// unusual returns steps that match, and whose lines have run for no healthy record.
func (c *comparison) unusual(matches func(*linux.CodeStep) bool) []*linux.CodeStep {
	return briefly(xslices.Filter(c.Steps, func(s *linux.CodeStep) bool { return matches(s) && !c.isUsual(s.Of) }))
}

// briefly returns the first step, and a few with other lines of its machine. It prefers rare lines, and then the ends of blocks.
func briefly(all []*linux.CodeStep) (steps []*linux.CodeStep) {
	for _, s := range all {
		if s.Machine == all[0].Machine && !slices.ContainsFunc(steps, func(other *linux.CodeStep) bool { return sameLine(other.Place, s.Place) }) {
			steps = append(steps, s)
		}
	}
	if len(steps) <= mostUnusual {
		return steps
	}
	successors := map[*linux.CodeStep]int{}
	for _, s := range steps {
		next := linux.CodeFrame{Path: s.Place.Path, Line: s.Place.Line + 1}
		successors[s] = xslices.Count(steps, func(other *linux.CodeStep) bool { return sameLine(other.Place, next) })
	}
	ranked := slices.SortedStableFunc(slices.Values(steps[1:]), func(a, b *linux.CodeStep) int {
		return cmp.Or(len(a.Of.Steps)-len(b.Of.Steps), successors[a]-successors[b])
	})
	return xslices.Filter(steps, func(s *linux.CodeStep) bool { return s == steps[0] || slices.Contains(ranked[:mostUnusual-1], s) })
}

// isUsual reports whether a line has run for a healthy record. A frequent line also is, unless healthy records have done without it.
func (c *comparison) isUsual(line *linux.FollowedLine) bool {
	usual, known := c.usual[line]
	if !known {
		usual = line.Cut && c.finishedBefore(line) < fewestHealthy || slices.ContainsFunc(line.Steps, c.isForHealthy)
		c.usual[line] = usual
	}
	return usual
}

// isForHealthy is false for a step that also has the record of the story, as that of a batch does.
func (c *comparison) isForHealthy(s *linux.CodeStep) bool {
	return evidenceOf(&s.CodeEvent, c.Record, c.ID) < named && c.hasHealthy(s)
}

func (c *comparison) hasHealthy(s *linux.CodeStep) bool {
	return slices.ContainsFunc(c.healthy, func(h identity.Healthy) bool {
		isRepeated := c.byDelivery && h.Again > 0 && s.At >= h.Again
		return !isRepeated && evidenceOf(&s.CodeEvent, h.Record, h.ID) >= named
	})
}

// isForRecord reports whether the variables of a step show the record. They may still do that after the work on it.
func (c *comparison) isForRecord(s *linux.CodeStep) bool {
	goesOn := c.Release != nil && c.Release.Early
	if s.Machine == c.Machine && s.At > c.To && !goesOn || c.byDelivery && c.isOfEarlierDelivery(s) {
		return false
	}
	own := evidenceOf(&s.CodeEvent, c.Record, c.ID)
	return own == position || own == named && !c.hasHealthy(s)
}

// isMeanwhile reports whether a new line has run while its process had the record.
func (c *comparison) isMeanwhile(s *linux.CodeStep) bool {
	isInWork := s.Machine == c.Machine && c.From <= s.At && s.At <= c.To && (c.Ended == 0 || s.At <= c.Ended)
	return isInWork && !s.Of.AtStart && c.finishedBefore(s.Of) >= fewestHealthy
}

// finishedBefore counts the healthy records that had their effects before a line first ran.
func (c *comparison) finishedBefore(line *linux.FollowedLine) int {
	first := line.Steps[0].At
	return xslices.Count(c.healthy, func(h identity.Healthy) bool {
		wasChecked := h.Record.At < c.CalmTo && c.CalmTo <= first // a row has only the time of the latest query
		return wasChecked || h.Finished < first
	})
}

// lastDetour returns the last lines outside the usual path of a process that lives, but has stopped its work.
func (r *Run) lastDetour(machine string) []Finding {
	m := r.Machines[machine]
	steps := xslices.Filter(r.Steps, func(s *linux.CodeStep) bool {
		return s.Machine == machine && s.At >= m.Started && s.Of.Steps[0].At > r.CalmTo && !s.Of.AtStart
	})
	if len(steps) == 0 || r.CalmTo == 0 || m.HasThread == nil {
		return nil
	}
	end := steps[len(steps)-1]
	steps = briefly(xslices.Filter(steps, func(s *linux.CodeStep) bool { return s.Thread == end.Thread && s.At+promptly > end.At }))
	did := "ran this line"
	if end.Of.Cut {
		did = "ran this line repeatedly"
	}
	f := pathFinding(steps, "line-after-faults", who(&steps[0].CodeEvent)+" "+did+". It never ran before the faults")
	f.Aside = true // no proof involves a line only because it is new
	return []Finding{f}
}
