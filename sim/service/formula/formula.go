// Package formula (internal) has the expressions of promises. Their language is Expr (https://expr-lang.org).
//
// Not here: where the rows and records come from.
package formula

import (
	"encoding/json"
	"fmt"
	"math/big"
	"strings"

	"github.com/expr-lang/expr"
	"github.com/expr-lang/expr/vm"

	"trial/sim/service/compare"
)

// Item is a record, a request, a call or a row.
type Item struct {
	Key    string                   `expr:"key"`
	Value  any                      `expr:"value"`
	Header func(name string) string `expr:"header"`
}

// NewItem parses a value as compare.Parse does.
func NewItem(key, value string, header func(string) string) Item {
	return Item{key, withNumbers(compare.Parse(value)), header}
}

func withNumbers(value any) any {
	switch v := value.(type) {
	case json.Number:
		if n, err := v.Int64(); err == nil {
			return n
		}
		n, _ := v.Float64()
		return n
	case map[string]any:
		for name, x := range v {
			v[name] = withNumbers(x)
		}
	case []any:
		for i, x := range v {
			v[i] = withNumbers(x)
		}
	}
	return value
}

// World has all items of a run.
type World struct {
	// Inputs are the acknowledged records and requests of the load.
	Inputs []Item `expr:"inputs"`
	// Items returns those of a topic, a table or a path.
	Items func(name string) []Item `expr:"items"`
}

// Formula is an expression about an Item or a World.
type Formula[Of Item | World] struct {
	Text    string
	program *vm.Program
	fields  []Field
}

// Compile checks an expression. It cannot read the clock, because a run must repeat.
func Compile[Of Item | World](text string) (*Formula[Of], error) {
	var env Of
	program, err := expr.Compile(text, expr.Env(env), expr.DisableBuiltin("now"))
	if err == nil {
		return &Formula[Of]{text, program, fieldsOf(text)}, nil
	}
	names := `inputs and items(NAME), as in len(items("invoices")) <= len(inputs)`
	if _, isItem := any(env).(Item); isItem {
		names = "key, value and header(NAME), as in value.amount > 100"
	}
	return nil, fmt.Errorf("%q: %s; this expression may use %s", text, firstLine(err), names)
}

func firstLine(err error) string {
	line, _, _ := strings.Cut(err.Error(), "\n")
	return line
}

func (f *Formula[Of]) value(of Of) (any, error) {
	value, err := expr.Run(f.program, of)
	if err != nil {
		return nil, fmt.Errorf("%q: %s; for a field that may be absent write (value.amount ?? 0)", f.Text, firstLine(err))
	}
	return value, nil
}

// Holds evaluates a condition. A nil one holds.
func (f *Formula[Of]) Holds(of Of) (bool, error) {
	if f == nil {
		return true, nil
	}
	value, err := f.value(of)
	holds, isBool := value.(bool)
	if err == nil && !isBool {
		err = fmt.Errorf("%q is %v, but must be true or false", f.Text, value)
	}
	return holds, err
}

// Name evaluates an expression whose value identifies something. The number 7 and the text "7" are the same name.
func (f *Formula[Of]) Name(of Of) (string, error) {
	value, err := f.value(of)
	if err == nil && value == nil {
		err = fmt.Errorf("%q has no value", f.Text)
	}
	return fmt.Sprint(value), err
}

// Number evaluates an expression whose value is a number, or the text of one.
func (f *Formula[Of]) Number(of Of) (*big.Rat, error) {
	text, err := f.Name(of)
	n, isNumber := new(big.Rat).SetString(text)
	if err == nil && !isNumber {
		err = fmt.Errorf("%q is %s, but must be a number", f.Text, text)
	}
	return n, err
}
