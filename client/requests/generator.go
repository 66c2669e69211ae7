// Package requests (internal) generates random requests of any Kafka API, from a table of values by field name. The
// differential test sends them to two clusters, and the requester of a workload sends them during a simulation.
//
// # Invariants
//
//   - a request depends only on the choices of its Generator, and on the Known to which it is bound
//   - no request changes the config of a broker or a feature level
//
// Not here: connections, versions, and what a response should contain.
package requests

import (
	"fmt"
	"reflect"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// Values are the possible values of a field: usual ones, and others around its limits.
type Values struct{ Usual, Edge []any }

// Made is a value that is computed when it is chosen.
type Made = func(g *Generator) any

// Late is a value that depends on the cluster, such as a topic id. It is computed when the request is bound. in is the
// struct that contains the field.
type Late func(k *Known, in reflect.Value) any

// Generator generates requests.
type Generator struct {
	IntN func(n int) int
	// Unusual reports whether a field gets a value around its limits. With rarity 2 it does so half as often.
	Unusual func(rarity int) bool
	// Name returns a name for one of the letters: a and b stand for topics, g and h for groups, x and y for transactional ids.
	Name   func(letters string) string
	Suffix string // of all names
	// Override returns the values of a field, if they are not those of the table.
	Override func(api, field string) (Values, bool)
	Plain    map[int]bool // numbers of the fields that keep their defaults

	api     string
	ordinal int // number of the field within its request
	late    []func(*Known)
}

// Fill sets the fields of a request whose version is set. bind sets those that depend on a cluster.
func (g *Generator) Fill(req kmsg.Request) (bind func(*Known)) {
	g.api, g.ordinal, g.late = kmsg.NameForKey(req.Key()), 0, nil
	g.fill(reflect.ValueOf(req).Elem())
	tame(req)
	late := g.late
	return func(k *Known) {
		k.Request = req
		for _, set := range late {
			set(k)
		}
	}
}

// fill sets the fields of a struct.
func (g *Generator) fill(v reflect.Value) {
	if d, ok := v.Addr().Interface().(interface{ Default() }); ok {
		d.Default()
	}
	for i := range v.NumField() {
		if f := v.Type().Field(i); f.Name != "Version" && f.Name != "UnknownTags" {
			g.ordinal++
			was, late := reflect.New(f.Type).Elem(), len(g.late)
			was.Set(v.Field(i))
			plain := g.Plain[g.ordinal]
			g.field(v, v.Field(i), f.Name)
			if plain {
				v.Field(i).Set(was)
				g.late = g.late[:late]
			}
		}
	}
}

func (g *Generator) field(in, f reflect.Value, name string) {
	vals, listed := fields[g.api+"."+name]
	if !listed {
		vals, listed = fields[name]
	}
	if own, ok := g.Override(g.api, name); ok {
		vals, listed = own, true
	}
	switch {
	case f.Kind() == reflect.Struct:
		g.fill(f)
	case f.Kind() == reflect.Pointer && f.Type().Elem().Kind() == reflect.Struct:
		if g.IntN(5) == 0 {
			f.Set(reflect.New(f.Type().Elem()))
			g.fill(f.Elem())
		}
	case f.Kind() == reflect.Slice && f.Type().Elem().Kind() != reflect.Uint8:
		n := g.length(name)
		f.Set(reflect.MakeSlice(f.Type(), n, n))
		if n == 0 && g.IntN(2) == 0 {
			f.SetZero()
		}
		for i := range n {
			if e := f.Index(i); e.Kind() == reflect.Struct {
				g.fill(e)
			} else {
				g.value(in, e, vals, listed)
			}
		}
	default:
		g.value(in, f, vals, listed)
	}
}

func (g *Generator) length(name string) int {
	lengths, ok := many[g.api+"."+name]
	if !ok {
		lengths, ok = many[name]
	}
	if !ok {
		lengths = []int{1, 1, 1, 1, 1, 2}
	}
	if g.Unusual(2) {
		return g.IntN(3)
	}
	return lengths[g.IntN(len(lengths))]
}

// value sets a field that is neither a struct nor a list.
func (g *Generator) value(in, f reflect.Value, vals Values, listed bool) {
	edge := g.Unusual(1)
	if !listed {
		if edge && f.CanInt() {
			vals.Usual = int32Edges
		} else if f.Kind() == reflect.Bool {
			vals = flags
		} else {
			return
		}
	}
	from := vals.Usual
	if edge && len(vals.Edge) > 0 {
		from = vals.Edge
	}
	x := from[g.IntN(len(from))]
	if f, ok := x.(Made); ok {
		x = f(g)
	}
	if l, ok := x.(Late); ok {
		g.late = append(g.late, func(k *Known) { assignTo(f, l(k, in)) })
		return
	}
	assignTo(f, x)
}

// assignTo converts a value to the type of a field and sets it. nil means null, or no change if
// the field cannot be null.
func assignTo(f reflect.Value, x any) {
	switch {
	case x == nil:
		f.SetZero()
	case f.Kind() == reflect.Pointer:
		p := reflect.New(f.Type().Elem())
		assignTo(p.Elem(), x)
		f.Set(p)
	default:
		v := reflect.ValueOf(x)
		if !v.CanConvert(f.Type()) || v.Kind() == reflect.String != (f.Kind() == reflect.String) {
			panic(fmt.Sprintf("a field of type %s cannot be %v", f.Type(), x))
		}
		f.Set(v.Convert(f.Type()))
	}
}
