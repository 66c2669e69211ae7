package checker

import (
	"cmp"
	"fmt"
	"maps"
	"math/big"
	"regexp"
	"slices"
	"strings"

	"trial/internal/data/xslices"
	"trial/internal/text/phrase"
	"trial/sim/service/compare"
	"trial/sim/service/coverage"
	"trial/sim/service/formula"
	"trial/sim/service/identity"
	"trial/sim/service/promise"
	"trial/sim/service/spec"
	"trial/sim/verdict"
	"trial/try/internal/ruling"
)

// Result has the inputs of a run, and all that its services have produced.
type Result struct {
	Inputs         promise.Records            // that were acknowledged
	Acked          map[string]promise.Records // by source
	Unacknowledged func(source string) promise.Records
	HasExpired     func(promise.Record) bool // retention has deleted it during faults
	// HasVaried says that an input was varied, so expressions may fail. HasOptional says that the services may skip one.
	HasVaried, HasOptional bool

	Topics  []string
	Records map[string]promise.Records // by topic
	Calls   promise.Records
	// Tables returns the rows by table, and Judge the answer of the user's command. Both cost a process, so they are asked only if needed.
	Tables func() map[string]promise.Records
	Judge  func(*spec.Promise) (*Objection, error)
}

// statement is the check of one promise.
type statement struct {
	Result
	spec   *spec.Spec
	p      *spec.Promise
	used   bool   // it has had something to check
	why    string // it has not
	partly bool   // an expression has failed for an item
	ruling ruling.Ruling
}

// Statement checks a promise such as sum, always or judge. An objection may still vanish, so only Objection.Failure makes a story.
func Statement(r Run, p *spec.Promise, seen Result) (ruling.Ruling, *Objection) {
	s := &statement{Result: seen, spec: r.Spec, p: p}
	found, status := s.object(), coverage.Empty
	if s.used && s.partly {
		status = coverage.Partly
	} else if s.used {
		status = coverage.Checked
	}
	if found != nil && !slices.Contains(s.Topics, p.In) && !strings.HasPrefix(p.In, "/") {
		found.table = tableName(p.In)
	}
	if found == nil && s.ruling.Err == nil {
		s.ruling.Account = []coverage.Round{r.Book(p, r.Round(), seen.Inputs, status, s.why)}
	}
	return s.ruling, found
}

// tableName returns the name of a table without its service, database and schema.
func tableName(full string) string { return full[strings.LastIndex(full, ".")+1:] }

// Failure returns the failure of a promise whose objection has lasted.
func (o *Objection) Failure(r Run, p *spec.Promise, inputs promise.Records) *ruling.Failure {
	b := r.resultCheck(p.Kind, inputs)
	b.Excess, b.Table = o.Excess, o.table
	f := b.ExplainResult(r.Witness, r.Faults, o.Text, o.Words, false)
	f.Expected, f.Actual = o.Expected, o.Actual
	f.Observe(o.signs...)
	return ruling.OfPromise(p, f)
}

// resultCheck returns a check that is ready for ExplainResult.
func (r Run) resultCheck(kind promise.Kind, inputs promise.Records) *promise.Check {
	b := r.Surroundings
	b.Name, b.Kind, b.Title, b.Records, b.Untimed = "the result", kind, spec.Name(kind), inputs, true
	return &b
}

// abort keeps the first error of an expression or a judge, unless a varied record may be its reason.
func (s *statement) abort(err error) {
	s.partly = s.partly || err != nil
	if !s.HasVaried {
		s.ruling.Err = cmp.Or(s.ruling.Err, err)
	}
}

func (s *statement) meets(x promise.Record) bool {
	holds, err := Meets(s.spec, s.p, s.p.Where, x)
	s.abort(err)
	return holds
}

var inputsWord = regexp.MustCompile(`\binputs\b`)

// Objection says why a statement does not hold.
type Objection struct {
	Text   string
	Words  []string // by which its record can be found
	Excess *big.Rat // by how much a total is too high; nil for other objections
	// Expected and Actual are the values that were compared, or "".
	Expected, Actual string

	signs []promise.Sign // of all wrong values, and not only the first
	table string         // that has the wrong row, or ""
}

// object returns nil if a statement holds now.
func (s *statement) object() *Objection {
	switch {
	case (s.p.Kind == spec.Judge || s.p.Whole != nil) && slices.ContainsFunc(s.Inputs, s.HasExpired):
		s.why = "retention had deleted inputs"
		s.ruling.Notes = []verdict.Note{verdict.Notef("expression-skipped", "%v was not checked where %s", s.p, s.why)}
		return nil
	case s.p.Whole != nil && s.HasOptional && inputsWord.MatchString(s.p.Whole.Text):
		s.why = "the services may skip some inputs"
		return nil
	case s.p.Kind == spec.Judge:
		found, err := s.Judge(s.p)
		s.used = err == nil
		s.abort(err)
		return found
	case s.p.Whole != nil:
		return s.objectToWhole()
	case s.p.Each == nil:
		return s.objectToTotals()
	}
	items := xslices.Filter(s.items(s.p.In), func(x promise.Record) bool { return s.meets(x) })
	s.used = s.used || len(items) > 0
	s.ruling.Gaps = slices.Concat(FieldGaps(s.p.In, s.items(s.p.In), s.p.Where), FieldGaps(s.p.In, items, s.p.Each))
	for _, x := range items {
		holds, err := s.p.Each.Holds(itemOf(x))
		s.abort(wrongFormula(s.spec, s.p, x, err))
		if !holds && err == nil {
			content := s.spec.Hide(strings.TrimSpace(x.Key + " " + x.Value))
			return s.withOperands(&Objection{Text: fmt.Sprintf("%s is false in %s for %.300s", s.p.Each.Text, s.p.In, content), Words: compare.Words(content)},
				s.p.Each.Text, s.p.Each.Operands(itemOf(x)))
		}
	}
	return nil
}

func (s *statement) objectToWhole() *Objection {
	read, items := map[string][]formula.Item{}, 0
	s.used = len(s.Inputs) > 0
	world := formula.World{Inputs: xslices.Map(s.Inputs, itemOf), Items: func(name string) []formula.Item {
		if _, known := read[name]; !known {
			read[name] = xslices.Map(s.items(name), itemOf)
			items += len(read[name])
			s.used = items > 0
		}
		return read[name]
	}}
	holds, err := s.p.Whole.Holds(world)
	if err != nil {
		s.used = false
		s.abort(s.p.Errorf("%s", s.spec.Hide(err.Error())))
	}
	for _, field := range s.p.Whole.Fields() {
		if field.Source == "" {
			s.ruling.Gaps = append(s.ruling.Gaps, fieldGap("the inputs", s.Inputs, field, s.p.Whole.Text)...)
		} else if len(read[field.Source]) > 0 {
			s.ruling.Gaps = append(s.ruling.Gaps, fieldGap(field.Source, s.items(field.Source), field, s.p.Whole.Text)...)
		}
	}
	if holds || err != nil {
		return nil
	}
	sizes := []string{phrase.Count(len(s.Inputs), "input")}
	for _, name := range slices.Sorted(maps.Keys(read)) {
		sizes = append(sizes, phrase.Count(len(read[name]), "item")+" in "+name)
	}
	return s.withOperands(&Objection{Text: fmt.Sprintf("%s is false, with %s", s.p.Whole.Text, phrase.List(sizes, "and"))}, s.p.Whole.Text, s.p.Whole.Operands(world))
}

// withOperands adds the values that made an expression false.
func (s *statement) withOperands(o *Objection, expression string, operands []formula.Operand) *Objection {
	if len(operands) > 0 {
		o.Expected = expression
		o.Actual = strings.Join(xslices.Map(operands, func(x formula.Operand) string { return fmt.Sprintf("%s = %.200s", x.Text, s.spec.Hide(x.Value)) }), ", ")
	}
	if len(operands) == 2 { // as in len(items("invoices")) == len(inputs)
		left, isNumber := compare.Number(operands[0].Value)
		if right, isOther := compare.Number(operands[1].Value); isNumber && isOther {
			o.signs = identity.Direction(left.Sub(left, right))
		}
	}
	return o
}

// items returns the calls with a path, the records that services have written to a topic, or the rows of a table.
func (s *statement) items(name string) promise.Records {
	if strings.HasPrefix(name, "/") {
		return xslices.Filter(s.Calls, func(x promise.Record) bool { return strings.HasPrefix(x.Key, name) })
	} else if slices.Contains(s.Topics, name) {
		return s.Records[name]
	}
	tables := s.Tables()
	named := xslices.Filter(slices.Sorted(maps.Keys(tables)), func(table string) bool { return strings.HasSuffix("."+table, "."+name) })
	if len(named) > 1 {
		s.ruling.Err = s.p.Errorf("several tables have the name %s; write %s", name, phrase.List(named, "or"))
	}
	return tables[cmp.Or(named...)]
}

// objectToTotals compares the sums of the inputs with the last item of each key.
func (s *statement) objectToTotals() *Objection {
	want, got := s.totals(), map[string]*big.Rat{}
	s.used = s.used || len(want) > 0
	items := s.items(s.p.In)
	s.ruling.Gaps = slices.Concat(FieldGaps(s.p.From, s.Acked[s.p.From], s.p.Where, s.p.Group, s.p.Amount),
		FieldGaps(s.p.In, xslices.Filter(items, func(x promise.Record) bool { return x.Value != "" }), s.p.Key, s.p.Total))
	for _, x := range items {
		if x.Value == "" { // a tombstone
			delete(got, x.Key)
			continue
		}
		key, total := s.keyed(s.p.Key, s.p.Total, x)
		got[key] = total
	}
	var signs []promise.Sign
	for _, key := range slices.Sorted(maps.Keys(want)) {
		if total := cmp.Or(got[key], new(big.Rat)); !want[key].Allows(total) {
			signs = xslices.Union(signs, identity.Direction(want[key].Excess(total)))
		}
	}
	for _, key := range slices.Sorted(maps.Keys(want)) {
		switch total := got[key]; {
		case want[key].Allows(cmp.Or(total, new(big.Rat))):
		case len(items) == 0:
			have := slices.Concat(s.Topics, slices.Sorted(maps.Keys(s.Tables())))
			return &Objection{Text: fmt.Sprintf("%s has nothing. The services have written to %s", s.p.In, cmp.Or(phrase.List(have, "and"), "no topic or table")), signs: signs}
		case total == nil:
			return &Objection{Text: fmt.Sprintf("%s is not in %s, but its inputs give %v", key, s.p.In, want[key]), Words: compare.Words(key),
				Excess: want[key].Excess(new(big.Rat)), Expected: fmt.Sprint(want[key]), Actual: "missing", signs: signs}
		default:
			return &Objection{Text: fmt.Sprintf("%s has %s in %s, but its inputs give %v", key, formula.Decimal(total), s.p.In, want[key]), Words: compare.Words(key),
				Excess: want[key].Excess(total), Expected: fmt.Sprint(want[key]), Actual: formula.Decimal(total), signs: signs}
		}
	}
	return nil
}

// totals adds up the inputs by key.
func (s *statement) totals() map[string]*formula.Total {
	all := map[string]*formula.Total{}
	add := func(key string, amount *big.Rat, sure bool) {
		all[key] = cmp.Or(all[key], &formula.Total{})
		all[key].Add(amount, sure)
	}
	for _, x := range s.Acked[s.p.From] {
		if s.meets(x) {
			key, amount := s.keyed(s.p.Group, s.p.Amount, x)
			add(key, amount, !s.HasExpired(x))
		}
	}
	for _, x := range s.Unacknowledged(s.p.From) { // it may be malformed, so an error only leaves it out
		item := itemOf(x)
		meets, _ := s.p.Where.Holds(item)
		key, _ := s.p.Group.Name(item)
		amount, err := s.p.Amount.Number(item)
		if meets && err == nil {
			add(key, amount, false)
		}
	}
	return all
}

func (s *statement) keyed(key, amount *spec.ItemFormula, x promise.Record) (string, *big.Rat) {
	item := itemOf(x)
	name, ofKey := key.Name(item)
	n, ofAmount := amount.Number(item)
	s.abort(wrongFormula(s.spec, s.p, x, cmp.Or(ofKey, ofAmount)))
	return name, cmp.Or(n, new(big.Rat))
}
