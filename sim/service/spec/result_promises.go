package spec

import (
	"cmp"
	"fmt"
	"slices"

	"trial/internal/data/xslices"
	"trial/sim/service/formula"
	"trial/sim/service/promise"
)

// The kinds of promises that only simrun try has.
const (
	SameResult promise.Kind = "SameResult" // a load gives the same result with faults as without them
	Sum        promise.Kind = "Sum"        // each key has the sum of its inputs
	Count      promise.Kind = "Count"      // or their number
	Invariant  promise.Kind = "Always"     // a condition holds
	Judge      promise.Kind = "Judge"      // a command of the user accepts the result
)

// ResultKinds are the promises about all that the services have produced, and not about the effects of single records.
var ResultKinds = []promise.Kind{SameResult, Sum, Count, Invariant, Judge}

// IsAboutResult reports whether a kind is such a promise.
func IsAboutResult(k promise.Kind) bool { return slices.Contains(ResultKinds, k) }

// addDefaultPromise adds SameResult to a trial that promises nothing about effects. A file with only no-crash-loop has always
// meant just that, so it stays so without images and load commands.
func (s *Spec) addDefaultPromise() {
	named := slices.ContainsFunc(s.Promises, func(p *Promise) bool { return HasEffects(p.Kind) || isMain(p.Kind) })
	isProject := slices.ContainsFunc(s.Loads, (*Load).IsCommand) || slices.ContainsFunc(s.Services, func(v *Service) bool { return v.Container != nil })
	if len(s.Promises) == 0 && len(s.Loads) > 0 || !named && isProject {
		s.Promises = append(s.Promises, &Promise{Place: "the default guarantee", Kind: SameResult})
	}
}

func (s *Spec) completeResultPromise(p *Promise) error {
	switch {
	case p.Kind == SameResult && p != s.SameResult():
		return p.Errorf("same-result appears twice; put all its keys in one entry")
	case p.Kind == Judge && p.Command == nil:
		return p.Errorf("judge needs a command in a file, as in: promises: [judge: python3 check.py]")
	case p.Kind == Invariant && p.Whole == nil && (p.Each == nil || p.In == ""):
		return p.Errorf("always needs a condition in a file, as in: promises: [always: {in: accounts, that: value.cents >= 0}]")
	case p.Kind == Sum && (p.Amount == nil || p.In == ""):
		return p.Errorf("sum needs of: and in: in a file, as in: promises: [sum: {of: value.amount, in: totals}]")
	case p.Kind == Count && p.In == "":
		return p.Errorf("count needs in: in a file, as in: promises: [count: {in: totals}]")
	case p.Kind == Sum || p.Kind == Count:
		return s.completeTotals(p)
	case (p.Rows == nil) != (p.On == ""):
		return p.Errorf("rows: and on: belong together: a command, and the service on whose machines it runs")
	case p.Rows != nil:
		return cmp.Or(s.needService(p.Place, p.On), s.CheckPlaceholders(p.Place, p.Rows...), p.checkUnless())
	}
	return p.checkUnless()
}

func (s *Spec) completeTotals(p *Promise) error {
	if sources := xslices.Union(xslices.Map(s.Loads, (*Load).Source)); p.From == "" && len(sources) == 1 {
		p.From = sources[0]
	} else if p.From == "" {
		return p.Errorf("%s needs from: with a topic or %s", Name(p.Kind), Requests)
	}
	for to, text := range map[**ItemFormula]string{&p.Group: "key", &p.Amount: "1", &p.Key: "key", &p.Total: "value"} {
		if *to == nil {
			*to, _ = formula.Compile[formula.Item](text)
		}
	}
	return nil
}

// aboutResult is String for these promises.
func (p *Promise) aboutResult() string {
	switch name := Name(p.Kind); {
	case p.Whole != nil:
		return name + " " + p.Whole.Text
	case p.Each != nil:
		return fmt.Sprintf("%s %s in %s", name, p.Each.Text, p.In)
	case p.In != "":
		return fmt.Sprintf("%s from %s in %s", name, p.From, p.In)
	case p.Rules.Once:
		return name + " once"
	default:
		return name
	}
}

// checkResultsInRealTime refuses these promises: the programs of two runs would need the same ports, and a client could reach
// a real database.
func (s *Spec) checkResultsInRealTime() error {
	for _, p := range s.Promises {
		if IsAboutResult(p.Kind) || p.Kind == Linearizable {
			return p.Errorf("%s needs virtual time; in real time name an output, as in: promises: [at-least-once: {topic: invoices}]", Name(p.Kind))
		}
	}
	return nil
}

// Statement has the keys of the promises sum, count, always and judge.
type Statement struct {
	In string // a topic, a table, or the beginning of the path of calls
	// Group and Amount are about an input, and Key and Total about an item of In.
	Group, Amount, Key, Total *ItemFormula
	// Each holds for each item of In, and Whole for the run.
	Each    *ItemFormula
	Whole   *formula.Formula[formula.World]
	Command []string
}

// SameResult returns that promise, or nil.
func (s *Spec) SameResult() *Promise {
	if i := slices.IndexFunc(s.Promises, func(p *Promise) bool { return p.Kind == SameResult }); i >= 0 {
		return s.Promises[i]
	}
	return nil
}
