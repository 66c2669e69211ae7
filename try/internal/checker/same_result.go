package checker

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"trial/internal/data/xslices"
	"trial/internal/text/phrase"
	"trial/sim/service/compare"
	"trial/sim/service/coverage"
	"trial/sim/service/identity"
	"trial/sim/service/promise"
	"trial/sim/service/spec"
	"trial/sim/verdict"
	"trial/try/internal/ruling"
)

// Units is a set of the records, requests or executions of a load, by their numbers.
type Units = map[int]bool

// Reference is what a run without faults has made of the load of another run.
type Reference struct {
	Result compare.Result
	Sent   int // units
	// Doubtful returns the units that may have had all of their effects in the other run, some, or none.
	Doubtful func() Units
	Err      error // why it has failed
}

// Results has the result of a run with faults, and those without faults.
type Results struct {
	Model *compare.Model
	Got   compare.Result
	// Without returns the reference that lacks some units.
	Without func(...Units) Reference
	// Loose are the units that events have changed, and LooseWords their ids and keys. A reference that got a varied record would make
	// the same mistake as the run, so it gets an ordinary one in its place, or none.
	Loose      Units
	LooseWords []string
	// HasOddInput says that a record may change or delete others. HasOptional says that the services may skip a unit.
	HasOddInput, HasOptional bool
}

// Compared says how two results differ, and how far they could be compared.
type Compared struct {
	Differences []compare.Difference
	Status      coverage.Status
	Why         string
	Doubts      []string // see compare.Model.Doubts
}

// Uncompared returns the result of a comparison whose reference has failed.
func Uncompared(err error) Compared {
	return Compared{Status: coverage.Unreadable, Why: fmt.Sprintf("a result was not compared, because its load fails without faults (%v)", err)}
}

func partly(list []compare.Difference) Compared {
	return Compared{Differences: list, Status: coverage.Partly}
}

// SameResult compares a result with those without faults.
func SameResult(x Results) Compared {
	most := x.Without(x.Loose)
	if most.Err != nil {
		return Uncompared(most.Err)
	} else if len(x.Loose) > 0 && !x.HasOddInput {
		return x.compareOthers(most)
	}
	differences := x.Model.Compare(x.Got, most.Result)
	if len(differences) == 0 {
		return x.equalTo(most)
	} else if x.HasOddInput {
		return partly(xslices.Filter(differences, func(d compare.Difference) bool { return d.How == compare.Missing && d.Part.Kind != compare.Table }))
	}
	doubtful := most.Doubtful()
	if len(doubtful) == 0 {
		return Compared{Differences: differences, Status: coverage.Checked}
	}
	least := x.Without(doubtful)
	if least.Err != nil {
		return Uncompared(least.Err)
	} else if len(x.Model.Compare(x.Got, least.Result)) == 0 && least.Sent > 0 {
		return x.equalTo(least)
	}
	return partly(x.Model.CompareBetween(x.Got, least.Result, most.Result))
}

func (x Results) equalTo(ref Reference) Compared {
	if x.HasOddInput {
		return Compared{Status: coverage.Checked}
	}
	return Compared{Status: coverage.Checked, Doubts: x.Model.Doubts(x.Got, ref.Result)}
}

// compareOthers compares the effects of the units that are not loose. least is the reference without the loose ones.
func (x Results) compareOthers(least Reference) Compared {
	if doubtful := least.Doubtful(); len(doubtful) > 0 {
		least = x.Without(x.Loose, doubtful)
	}
	if least.Err != nil {
		return Uncompared(least.Err)
	} else if len(x.Model.CompareOthers(x.Got, least.Result, least.Result, x.LooseWords)) == 0 {
		return partly(nil)
	}
	most := x.Without()
	if most.Err != nil {
		return Uncompared(most.Err)
	}
	differences := x.Model.CompareOthers(x.Got, least.Result, most.Result, x.LooseWords)
	if x.HasOptional {
		return partly(differences)
	}
	return partly(xslices.Filter(differences, func(d compare.Difference) bool { return d.How == compare.Missing })) // the situation may be required
}

// Ruling returns the failure for the difference that tells most, or else the account of all rounds. stores has the machines with
// databases, by service. The other differences mostly follow from that one, so they are no failures of their own, even if it is accepted.
func (c Compared) Ruling(r Run, p *spec.Promise, inputs promise.Records, stores map[string][]string) (v ruling.Ruling) {
	if len(c.Differences) > 0 {
		return c.failure(r, p, inputs, stores)
	}
	for round := min(r.Round(), 1); round <= r.Round(); round++ {
		v.Account = append(v.Account, r.Book(p, round, inputs, c.Status, c.Why))
	}
	for _, name := range c.Doubts {
		v.Gaps = append(v.Gaps, verdict.Shortfall{Code: "not-compared", Subject: "comparison of " + name,
			Text: fmt.Sprintf("%s differs under faults, but may be generated or count the work; if so, write %s", name, ignoring([]string{name}))})
	}
	return v
}

func ignoring(names []string) string {
	return fmt.Sprintf("promises: [same-result: {ignore: [%s]}]", strings.Join(xslices.Map(xslices.Union(names), strconv.Quote), ", "))
}

func (c Compared) failure(r Run, p *spec.Promise, inputs promise.Records, stores map[string][]string) ruling.Ruling {
	const mostOthers = 3
	first := max(slices.IndexFunc(c.Differences, func(d compare.Difference) bool { return d.How == compare.Changed }), 0)
	d, b := c.Differences[first], r.resultCheck(p.Kind, inputs)
	var ignore, also []string
	for i, x := range c.Differences {
		ignore = append(ignore, x.Ignore()...)
		if x.Part.Kind == compare.Topic && x.How == compare.Missing {
			b.Lacking = append(b.Lacking, x.Part.Name)
		}
		if i != first && len(also) < mostOthers {
			also = append(also, x.Text(r.Spec.Hide))
		}
	}
	if d.Part.Kind == compare.Topic {
		b.Output = d.Part.Name
	}
	for _, name := range slices.Sorted(maps.Keys(stores)) {
		if d.Part.Kind == compare.Table && strings.HasPrefix(d.Part.Name, name+".") {
			b.Stores = append(b.Stores, stores[name]...)
		}
	}
	b.Excess = d.Excess()
	b.Got, b.Want = d.Changes()
	if d.Part.Kind == compare.Table {
		b.Table = tableName(d.Part.Name)
	}
	if now, isReplaced := d.Replaced(); isReplaced {
		b.RowKey = now.Words()
		b.Got, b.Want = now.Changes()
	}
	f := b.ExplainResult(r.Witness, r.Faults, d.Text(r.Spec.Hide), d.Words(), d.How == compare.Missing)
	f.Subject, f.Also = fmt.Sprint(d.Part, " ", d.How), append(f.Also, also...)
	f.Expected, f.Actual = d.Values(r.Spec.Hide)
	for _, x := range c.Differences {
		f.Observe(signsOf(x)...)
	}
	note := verdict.Notef("may-ignore", "if this value is allowed to depend on ordering or timeouts, write %s", ignoring(ignore))
	note.Verbose = f.Advice.Cause != "" // the run proves a bug, which this would hide
	return ruling.Ruling{Failure: ruling.OfPromise(p, f), Notes: []verdict.Note{note}}
}

// signsOf returns the direction of a difference.
func signsOf(d compare.Difference) []promise.Sign {
	switch d, _ = d.Replaced(); d.How {
	case compare.Changed:
		return identity.Direction(d.Excess())
	case compare.Missing:
		return []promise.Sign{identity.MissingRows}
	}
	return []promise.Sign{identity.ExtraRows}
}

// Sample is a run without faults that has sent a load of its own.
type Sample struct {
	Model         *compare.Model
	Before, After compare.Result      // that load
	Answers       map[int]string      // by unit: why it was no success, or ""
	Unread        []string            // a sentence for each database that was not read
	Standstill    []verdict.Shortfall // the signs that the services have stopped to work
}

// Comparable requires that the load has a result, and says what a comparison of it cannot show.
func Comparable(r Run, p *spec.Promise, s Sample) (v ruling.Ruling) {
	switch {
	case len(s.Answers) > 0 && !slices.Contains(slices.Collect(maps.Values(s.Answers)), ""):
		v = notWorking(ruling.NoInputAccepted, r.OnTrial, "nothing of the load was accepted. The first result: %s", s.Answers[1])
	case len(s.After) == 0 && len(s.Unread) > 0:
		v = notWorking(ruling.NoResult, r.OnTrial, "there is no result to compare: %s. Give same-result a command that prints the rows, with rows: and on:", strings.Join(s.Unread, "; "))
	case len(s.After) == 0:
		v = notWorking(ruling.NoResult, r.OnTrial, "there is no result to compare: no record in a topic, no call of the endpoint, and no row in a database. %s",
			r.Activity(&spec.Promise{From: r.Spec.Loads[0].Source()}))
	case len(s.Model.Compare(s.Before, s.After)) == 0:
		v.Gaps = []verdict.Shortfall{{Code: "input-changes-nothing", Subject: "effect of the load", Text: "after its first records the load changes nothing that is compared"}}
	default:
		v.Gaps = s.Standstill
	}
	for _, name := range p.Rules.Ignore {
		scopes := s.Model.Scopes(s.After)
		means := func(s compare.Scope) bool {
			return slices.ContainsFunc(append([]string{""}, s.LeftOut...), func(field string) bool { return compare.Names(name, s.Part, field) })
		}
		if !slices.ContainsFunc(scopes, means) && r.Spec.Service(name) == nil {
			parts := xslices.Union(xslices.Map(scopes, func(s compare.Scope) string { return s.Part.Name }))
			v.Notes = append(v.Notes, verdict.Notef("ignore-unmatched", "%s: ignore: %s matches nothing in the fault-free result, which consists of %s", p.Place, name, phrase.List(parts, "and")))
		}
	}
	return v
}
