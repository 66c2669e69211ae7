package result

import (
	"cmp"
	"fmt"
	"maps"
	"math/big"
	"slices"
	"strings"

	"trial/internal/phrase"
	"trial/internal/xslices"
	"trial/sim/service/promise"
	"trial/try/internal/effect"
	"trial/try/internal/formula"
	"trial/try/internal/result/compare"
	"trial/try/internal/spec"
)

// objection says why a statement does not hold.
type objection struct {
	text   string
	words  []string // by which its record can be found
	excess *big.Rat // by how much a total is too high; nil for other objections
}

// CheckStatements checks the statements when the services have come to rest. One may hold only later, as a sum does.
func (c *Checker) CheckStatements() {
	list := xslices.Filter(c.Spec.Promises, func(p *spec.Promise) bool { return spec.IsAboutResult(p.Kind) && p.Kind != spec.SameResult })
	if len(list) == 0 || c.Over() {
		return
	}
	c.effects.Watch(effect.Silence)
	var broken *spec.Promise
	var found *objection
	c.awaitResult(func() bool {
		c.tables, c.unread = nil, nil // tablesNow reads them if a statement needs them
		for _, broken = range list {
			found = c.object(broken)
			if found != nil {
				return false
			}
		}
		return true
	})
	if found == nil || c.Over() {
		if judge := xslices.Find(list, func(p **spec.Promise) bool { return (*p).Kind == spec.Judge }); judge != nil {
			c.noteUnknownStores(*judge)
		}
		c.Comparison.noteUnread(broken, reading{unread: c.unread})
		return
	}
	if unread := slices.Sorted(maps.Keys(c.unread)); len(unread) > 0 {
		c.Err = fmt.Errorf("%v cannot be checked, because the database of %s was not read: %w", broken, unread[0], c.unread[unread[0]])
		return
	}
	b := c.resultCheck(broken.Kind)
	b.Excess = found.excess
	c.FailWith(broken, b.ExplainResult(c.Witness, c.Faults, found.text, found.words, false))
}

// object returns nil if a statement holds now.
func (c *Checker) object(p *spec.Promise) *objection {
	switch {
	case (p.Kind == spec.Judge || p.Whole != nil) && slices.ContainsFunc(c.traffic.Inputs(), c.effects.HasExpired):
		c.Note(fmt.Sprintf("%v was not checked where retention had deleted inputs", p))
		return nil
	case c.isUndecided(p):
		return nil
	case p.Kind == spec.Judge:
		return c.askJudge(p)
	case p.Whole != nil:
		return c.objectToWhole(p)
	case p.Each == nil:
		return c.objectToTotals(p)
	}
	items := xslices.Filter(c.items(p, p.In), func(x promise.Record) bool { return c.effects.Meets(p, p.Where, x) })
	c.effects.Uses.Note(p, len(items) > 0)
	for _, x := range items {
		holds, err := p.Each.Holds(effect.ItemOf(x))
		c.effects.WrongFormula(p, x, err)
		if !holds && err == nil {
			content := c.Spec.Hide(strings.TrimSpace(x.Key + " " + x.Value))
			return &objection{fmt.Sprintf("%s is false in %s for %.300s", p.Each.Text, p.In, content), compare.Words(content), nil}
		}
	}
	return nil
}

func (c *Checker) objectToWhole(p *spec.Promise) *objection {
	read := map[string][]formula.Item{}
	holds, err := p.Whole.Holds(formula.World{Inputs: xslices.Map(c.traffic.Inputs(), effect.ItemOf), Items: func(name string) []formula.Item {
		if _, known := read[name]; !known {
			read[name] = xslices.Map(c.items(p, name), effect.ItemOf)
			c.effects.Uses.Note(p, len(read[name]) > 0)
		}
		return read[name]
	}})
	if err != nil && !c.traffic.HasVaried() {
		c.Abort(p.Errorf("%s", c.Spec.Hide(err.Error())))
	}
	if holds || err != nil {
		return nil
	}
	sizes := []string{phrase.Count(len(c.traffic.Inputs()), "input")}
	for _, name := range slices.Sorted(maps.Keys(read)) {
		sizes = append(sizes, phrase.Count(len(read[name]), "item")+" in "+name)
	}
	return &objection{text: fmt.Sprintf("%s is false, with %s", p.Whole.Text, phrase.List(sizes, "and"))}
}

func (c *Checker) tablesNow() map[string][]tableRow {
	if c.tables == nil {
		c.readTables()
	}
	return c.tables
}

// items returns the calls with a path, the records that services have written to a topic, or the rows of a table.
func (c *Checker) items(p *spec.Promise, name string) promise.Records {
	if strings.HasPrefix(name, "/") {
		return xslices.Filter(c.effects.Outputs.Calls, func(x promise.Record) bool { return strings.HasPrefix(x.Key, name) })
	} else if slices.Contains(c.effects.Outputs.Topics, name) {
		return c.effects.Outputs.Records[name]
	}
	tables := c.tablesNow()
	named := xslices.Filter(slices.Sorted(maps.Keys(tables)), func(table string) bool { return strings.HasSuffix("."+table, "."+name) })
	if len(named) > 1 {
		c.Abort(p.Errorf("several tables have the name %s; write %s", name, phrase.List(named, "or")))
	}
	return xslices.Map(tables[cmp.Or(named...)], func(x tableRow) promise.Record { return promise.Text(c.Now(), x.key, x.value, nil) })
}

// objectToTotals compares the sums of the inputs with the last item of each key.
func (c *Checker) objectToTotals(p *spec.Promise) *objection {
	want, got := c.totals(p), map[string]*big.Rat{}
	c.effects.Uses.Note(p, len(want) > 0)
	items := c.items(p, p.In)
	for _, x := range items {
		if x.Value == "" { // a tombstone
			delete(got, x.Key)
			continue
		}
		key, total := c.keyed(p, p.Key, p.Total, x)
		got[key] = total
	}
	for _, key := range slices.Sorted(maps.Keys(want)) {
		switch total := got[key]; {
		case want[key].Allows(cmp.Or(total, new(big.Rat))):
		case len(items) == 0:
			have := slices.Concat(c.effects.Outputs.Topics, slices.Sorted(maps.Keys(c.tables)))
			return &objection{text: fmt.Sprintf("%s has nothing. The services have written to %s", p.In, cmp.Or(phrase.List(have, "and"), "no topic or table"))}
		case total == nil:
			return &objection{fmt.Sprintf("%s is not in %s, but its inputs give %v", key, p.In, want[key]), compare.Words(key), want[key].Excess(new(big.Rat))}
		default:
			return &objection{fmt.Sprintf("%s has %s in %s, but its inputs give %v", key, formula.Decimal(total), p.In, want[key]), compare.Words(key), want[key].Excess(total)}
		}
	}
	return nil
}

// totals adds up the inputs by key.
func (c *Checker) totals(p *spec.Promise) map[string]*formula.Total {
	all := map[string]*formula.Total{}
	add := func(key string, amount *big.Rat, sure bool) {
		all[key] = cmp.Or(all[key], &formula.Total{})
		all[key].Add(amount, sure)
	}
	for _, x := range c.traffic.Acked[p.From] {
		if c.effects.Meets(p, p.Where, x) {
			key, amount := c.keyed(p, p.Group, p.Amount, x)
			add(key, amount, !c.effects.HasExpired(x))
		}
	}
	for _, x := range c.traffic.Unacknowledged(p.From) { // it may be malformed, so an error only leaves it out
		item := effect.ItemOf(x)
		meets, _ := p.Where.Holds(item)
		key, _ := p.Group.Name(item)
		amount, err := p.Amount.Number(item)
		if meets && err == nil {
			add(key, amount, false)
		}
	}
	return all
}

func (c *Checker) keyed(p *spec.Promise, key, amount *spec.ItemFormula, x promise.Record) (string, *big.Rat) {
	item := effect.ItemOf(x)
	name, ofKey := key.Name(item)
	n, ofAmount := amount.Number(item)
	c.effects.WrongFormula(p, x, cmp.Or(ofKey, ofAmount))
	return name, cmp.Or(n, new(big.Rat))
}
