package spec

import (
	"cmp"
	"fmt"
	"strings"

	"go.yaml.in/yaml/v3"

	"trial/sim/service/formula"
	"trial/sim/service/promise"
)

func (v value) promise(name string) *Promise {
	kind, err := ParseKind(name)
	v.check(err)
	p := &Promise{Place: v.place(), Kind: kind}
	switch {
	case kind == SameResult && v.Kind != yaml.ScalarNode:
		v.sameResult(p)
		return p
	case IsAboutResult(kind) && kind != SameResult:
		v.statement(p)
		return p
	case !HasEffects(kind):
		if v.Kind != yaml.ScalarNode && len(v.Content) > 0 {
			v.failf("%s takes no settings, so it can't have %s; write only its name", name, cmp.Or(v.Content[0].Value, "any"))
		} else if !v.isNull() && !v.yes() {
			v.failf("omit %s instead of setting it to false", name)
		}
		return p
	case kind == promise.Within && v.Kind == yaml.ScalarNode && !v.isNull():
		p.Within = v.duration()
		return p
	}
	text := func(to *string) func(value) { return func(v value) { *to = v.text() } }
	selector := func(to *Selector) func(value) {
		return func(v value) {
			*to, err = ParseSelector(v.text())
			v.check(err)
		}
	}
	known := fields{
		"from": text(&p.From), "topic": text(&p.Topic), "on": text(&p.On), "dead_letter": text(&p.DeadLetter),
		"by": selector(&p.By), "as": selector(&p.As),
		"unless": func(v value) { v.items(func(v value) { p.Unless = append(p.Unless, v.text()) }) },
		"where":  formulaField(&p.Where),
		"ends":   func(v value) { v.items(func(v value) { p.Ends = append(p.Ends, v.ending()) }) },
		"lines":  func(v value) { p.Lines = v.pattern() },
		"rows":   func(v value) { p.Rows = v.command() },
		"each":   func(v value) { p.EachInstance = v.yes() },
		"calls": func(v value) {
			if p.Calls = new(v.text()); !strings.HasPrefix(*p.Calls, "/") {
				v.failf("calls needs a path prefix, such as /charge, or / for all calls")
			}
		},
	}
	if kind == promise.Within {
		known["time"] = func(v value) { p.Within = v.duration() }
	}
	v.fields(fmt.Sprint("the guarantee ", Name(kind)), known)
	return p
}

func (v value) sameResult(p *Promise) {
	v.fields("the guarantee same-result", fields{
		"ignore": func(v value) { v.items(func(v value) { p.Rules.Ignore = append(p.Rules.Ignore, v.raw()) }) },
		"once":   func(v value) { p.Rules.Once = v.yes() },
		"unless": func(v value) { v.items(func(v value) { p.Unless = append(p.Unless, v.text()) }) },
		"rows":   func(v value) { p.Rows = v.command() },
		"on":     func(v value) { p.On = v.text() },
	})
}

// formulaField reads an expression.
func formulaField[Of formula.Item | formula.World](to **formula.Formula[Of]) func(value) {
	return func(v value) {
		var err error
		*to, err = formula.Compile[Of](strings.TrimSpace(v.raw()))
		v.check(err)
	}
}

func (v value) ending() (e Ending) {
	if v.Kind == yaml.ScalarNode {
		e.Topic = v.text()
	} else {
		v.fields("an entry of ends", fields{"topic": func(v value) { e.Topic = v.text() }, "where": formulaField(&e.Where)})
	}
	if e.Topic == "" {
		v.failf("each entry of ends needs a topic, as in ends: [shipped, cancelled]")
	}
	return e
}

func (v value) statement(p *Promise) {
	known := fields{"in": func(v value) { p.In = v.text() }, "where": formulaField(&p.Where)}
	switch {
	case v.isNull(): // Complete says what it needs
		return
	case p.Kind == Judge:
		p.Command = v.command()
		return
	case p.Kind == Invariant && v.Kind == yaml.ScalarNode:
		formulaField(&p.Whole)(v)
		return
	case p.Kind == Invariant:
		known["that"] = formulaField(&p.Each)
	default:
		known["from"] = func(v value) { p.From = v.text() }
		known["by"], known["as"], known["total"] = formulaField(&p.Group), formulaField(&p.Key), formulaField(&p.Total)
	}
	if p.Kind == Sum {
		known["of"] = formulaField(&p.Amount)
	}
	v.fields("the guarantee "+Name(p.Kind), known)
}
