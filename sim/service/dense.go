package service

import (
	"cmp"
	"slices"
	"strings"

	"trial/clock"
	"trial/engine"
	"trial/faults"
	"trial/internal/data/xslices"
	"trial/sim/service/internal/covering"
)

// Many mistakes need two or three ordinary things at once. A dense round has values of several dimensions, so few rounds have all
// pairs of values. All services of a trial share these rounds.

// Ingredient is the value of a dimension in a dense round.
type Ingredient struct {
	Dimension string `json:"dimension"`
	Value     string `json:"value,omitempty"` // "" if nothing of this dimension happens
}

// The name of a dense round lists its values.
const densePrefix, denseSeparator = "together: ", " + "

// space has the dimensions and values that are possible for a map.
type space []axis

// axis is a dimension of a space. Its first option stands for no value.
type axis struct {
	name    string
	options []option
}

type option struct {
	value
	possible []way
}

type way struct {
	of     *Service
	faults string
}

// spaceOf returns the values up to a rank, without odd records.
func (s *Setting) spaceOf(m *Map, most rank) (all space) {
	for _, d := range dimensions {
		a := axis{d.name, []option{{}}}
		for _, v := range xslices.Filter(d.values, func(v value) bool { return v.rank.level <= most.level && v.ways != nil }) {
			if ways := s.waysOf(m, v); len(ways) > 0 {
				a.options = append(a.options, option{v, ways})
			}
		}
		if len(a.options) > 1 {
			all = append(all, a)
		}
	}
	return all
}

func (s *Setting) waysOf(m *Map, v value) (ways []way) {
	for _, of := range m.Services {
		if l := (&lister{Setting: s, Map: m, of: &of}); slices.Contains(s.Machines, of.Machines[0]) {
			ways = append(ways, xslices.Map(xslices.Filter(v.ways(l), l.combines), func(text string) way { return way{&of, text} })...)
		}
	}
	return ways
}

// combines reports whether some faults may be in a dense round. One that suspends all promises would waste the others.
func (l *lister) combines(text string) bool {
	round := l.of.roundOf(text, 0)
	return !l.suspends(round) && l.survivable(round)
}

func (p space) withOddRecords() space {
	d := dimensions[len(dimensions)-1]
	return append(slices.Clone(p), axis{d.name, []option{{}, {value: d.values[0]}}})
}

// array returns a covering array with some rows.
func (p space) array(strength int, rows ...covering.Row) *covering.Array {
	array := covering.New(xslices.Map(p, func(a axis) int { return len(a.options) }), strength, func(a, b covering.Value) bool {
		return slices.Contains(p[a.Dimension].options[a.Index].excludes, p[b.Dimension].name)
	})
	for _, r := range rows {
		array.Add(r)
	}
	return array
}

// pairs returns the fewest rows that it finds for the pairs that some rows lack. They are the same for each seed.
func (p space) pairs(known []covering.Row) (best []covering.Row) {
	const attempts = 16
	random := engine.NewStream(1, "service/dense")
	for range attempts {
		rows := p.array(2, known...).Complete(random)
		if best == nil || len(rows) < len(best) {
			best = rows
		}
	}
	for _, r := range best {
		p.shorten(r, slices.Concat(known, best))
	}
	return best
}

// shorten takes the history out of one of some rows, if they have all pairs without it. A history nearly doubles the cost of a round.
func (p space) shorten(r covering.Row, all []covering.Row) {
	for d, index := range r {
		if p[d].options[index].lead == 0 {
			continue
		}
		r[d] = 0
		if p.array(2, all...).Missing() > 0 || slices.Max(r) == 0 {
			r[d] = index
		}
	}
}

// rowOf returns the row with some values, or false if it is not possible.
func (p space) rowOf(names ...string) (covering.Row, bool) {
	r := xslices.Map(p, func(a axis) int {
		return 1 + slices.IndexFunc(a.options[1:], func(o option) bool { return slices.Contains(names, o.name) })
	})
	return r, xslices.Count(r, func(index int) bool { return index > 0 }) == len(names) && p.array(1).Allows(r)
}

// situation returns the round of a row. The seed chooses the time, the ways, the service and replica that most faults hit, and a
// record of each of the odd situations.
func (p space) situation(r covering.Row, seed uint64, odd []Situation) Situation {
	x := Situation{Family: Dense}
	var chosen []option
	var lead clock.Duration
	for d, a := range p {
		o := a.options[r[d]]
		x.ingredients, lead = append(x.ingredients, Ingredient{a.name, o.name}), max(lead, o.lead)
		if r[d] > 0 {
			chosen = append(chosen, o)
		}
	}
	x.Name, x.rank = denseName(x.ingredients), rankOfDense(valuesOf(x.ingredients))
	random := engine.NewStream(seed, "service/situations/"+x.Name)
	replica, from := random.Pick(1<<20), lead+clock.Ms(random.Between(500, 1400))
	var target *Service
	for _, o := range chosen {
		if o.name == oddValue {
			x.Family, x.Advisory = OddInput, true
			x.Round = append(x.Round, oneOfEach(odd, random).Shifted(from+oddAt)...)
			continue
		}
		ways := xslices.Filter(o.possible, func(w way) bool { return target != nil && w.of.Name == target.Name })
		if len(ways) == 0 {
			ways = o.possible
		}
		w := ways[random.Pick(len(ways))]
		target, x.Round = w.of, append(x.Round, w.of.roundOf(w.faults, replica).Shifted(from-o.lead)...)
	}
	x.Round, x.paced = target.Paced(x.Round.sorted()), target != nil && target.Pace != Pace{}
	return x
}

// rankOfDense leaves out the rounds that add little to the others. Beside a fault, odd records can only cause a warning, and a backlog
// already puts them among ordinary ones. A long downtime does most harm to the records that arrive during it.
func rankOfDense(values []string) rank {
	if slices.Contains(values, oddValue) {
		return rankIf(slices.Equal(values, oddInBatch))
	}
	return rankIf(!slices.Contains(values, downtimeValue) || !slices.Contains(values, endValue))
}

func valuesOf(ingredients []Ingredient) []string {
	return xslices.Map(xslices.Filter(ingredients, func(c Ingredient) bool { return c.Value != "" }), func(c Ingredient) string { return c.Value })
}

func denseName(ingredients []Ingredient) string {
	return densePrefix + strings.Join(valuesOf(ingredients), denseSeparator)
}

func oneOfEach(list []Situation, random *engine.Stream) Round {
	return xslices.Map(list, func(x Situation) faults.Fault {
		f := x.Round[random.Pick(len(x.Round))]
		f.At = 0
		return f
	})
}

func isOddRecord(f faults.Fault) bool {
	return f.Action == VariedRecord || slices.Contains(oddRecords, f.Action)
}

// isOddAlone reports whether a situation gives its odd records to dense rounds.
func (s Situation) isOddAlone() bool {
	return s.Likely() && s.ingredients == nil && xslices.Count(s.Round, isOddRecord) == len(s.Round)
}

// IsOddAmongOthers reports whether a situation is a dense round with odd records.
func (s Situation) IsOddAmongOthers() bool { return s.ingredients != nil && s.Family == OddInput }

// isOddInBatch reports whether a dense round does no more than put odd records into a batch of ordinary ones.
func (s Situation) isOddInBatch() bool { return slices.Equal(valuesOf(s.ingredients), oddInBatch) }

var oddInBatch = []string{backlogValue, oddValue}

// RequiredPart returns the situation that is left of some faults of a dense round without its odd records. It returns false for
// other situations, and if nothing is left.
func (s Situation) RequiredPart(round Round) (Situation, bool) {
	x := Situation{Family: Dense, Name: s.Name + ", but without these", Round: slices.DeleteFunc(slices.Clone(round), isOddRecord), Further: true, rank: rare}
	return x, s.IsOddAmongOthers() && len(x.Round) > 0
}

// denseRounds are those of a search. They follow from its first map, because one more value would change all rows.
type denseRounds struct {
	whole  space       // with the rare values
	odd    []Situation // see isOddAlone
	listed []Situation
}

func (s *Search) dense() *denseRounds {
	if s.rounds != nil {
		return s.rounds
	}
	return s.denseFor(s.Setting.Situations(s.Map, s.Seed, false))
}

// denseFor is dense for a caller that already has the rows of the present map.
func (s *Search) denseFor(table []Situation) *denseRounds {
	if s.rounds != nil {
		return s.rounds
	}
	d := &denseRounds{whole: s.Setting.spaceOf(s.Map, rare), odd: xslices.Filter(table, Situation.isOddAlone)}
	s.rounds = d
	p := s.Setting.spaceOf(s.Map, likely)
	if len(p) < 2 || s.Setting.hasOnlyClusters() { // the scenarios of a cluster already combine faults
		return d
	}
	rows := p.pairs(nil)
	if len(d.odd) > 0 { // they get rows of their own, so that each other pair is in a required round
		p, rows = p.withOddRecords(), xslices.Map(rows, func(r covering.Row) covering.Row { return append(r, 0) })
		if r, ok := p.rowOf(oddInBatch...); ok {
			rows = append(rows, r)
		}
		rows = append(rows, p.pairs(rows)...)
	}
	d.listed = xslices.Map(rows, func(r covering.Row) Situation { return p.situation(r, s.Seed, d.odd) })
	return d
}

// listedIngredients returns nil unless a situation is a listed dense round. Other ones have values whose pairs no list covers.
func (s *Search) listedIngredients(x Situation) []Ingredient {
	if x.ingredients == nil {
		return nil
	}
	return cmp.Or(xslices.Find(s.dense().listed, func(y *Situation) bool { return y.Name == x.Name }), &Situation{}).ingredients
}

// named returns the round with a name, also if no list has it.
func (d *denseRounds) named(name string, seed uint64, odd []Situation) []Situation {
	values, isDense := strings.CutPrefix(name, densePrefix)
	p := d.whole
	if len(odd) > 0 {
		p = p.withOddRecords()
	}
	r, ok := p.rowOf(strings.Split(values, denseSeparator)...)
	if !isDense || !ok {
		return nil
	}
	return []Situation{p.situation(r, seed, odd)}
}

// withSurvivedRecords leaves in some dense rounds the odd records that the services have survived so far. The others would only
// repeat their warnings. A round without any leaves the coverage.
func (s *Search) withSurvivedRecords(list []Situation) (left []Situation) {
	hasFailed := func(x Situation) bool {
		r := s.Coverage.Of(x)
		return r != nil && (r.Result == Failed || r.Result == Accepted)
	}
	d := s.dense()
	survived := slices.DeleteFunc(slices.Clone(d.odd), hasFailed)
	if slices.ContainsFunc(xslices.Filter(d.listed, Situation.isOddInBatch), hasFailed) {
		survived = nil
	}
	for _, x := range list {
		if len(survived) == 0 {
			s.Coverage = slices.DeleteFunc(s.Coverage, func(r Result) bool { return r.Name == x.Name })
		}
		left = append(left, d.named(x.Name, s.Seed, survived)...)
	}
	return left
}
