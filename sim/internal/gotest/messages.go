package gotest

import (
	"cmp"
	"io"
	"reflect"
	"strings"
	"sync"
	"testing"
)

// The marks with which package testing frames an error for test2json.
const errorBegins, errorEnds, markEscape = '\x0f', '\x0e', '\x1b'

// DivertMessages calls take with each error message of t, and with each line of its other output. take runs on the goroutine that
// reports, before t is marked as failed, and returns false to leave the text to t. With an unknown Go version t keeps everything.
func DivertMessages(t testing.TB, take func(text string, isError bool) bool) (undo func()) {
	own, standIn := FieldOf(t, "o"), new(testing.T)
	printer := FieldOf(standIn, "chatty")
	if !own.IsValid() || own.IsNil() || !printer.IsValid() {
		return func() {}
	}
	printer.Set(reflect.New(printer.Type().Elem()))
	original, writer := reflect.ValueOf(own.Interface()), reflect.New(own.Type().Elem())
	to, isJSON := Field[io.Writer](printer.Interface(), "w"), Field[bool](printer.Interface(), "json")
	owner := Private(writer.Interface(), "c")
	if to == nil || isJSON == nil || !owner.IsValid() {
		return func() {}
	}
	*to, *isJSON = &messages{take: take, rest: original.Interface().(io.Writer)}, true
	owner.Set(FieldOf(standIn, "common").Addr())
	SetField(t, "o", writer)
	return func() { SetField(t, "o", original) }
}

// FieldOf returns an unexported field of a test. It is not valid for another implementation of testing.TB.
func FieldOf(t testing.TB, name string) reflect.Value {
	switch t.(type) {
	case *testing.T, *testing.F:
		return Private(t, name)
	}
	return reflect.Value{}
}

// SetField changes an unexported field of a test, if it has one.
func SetField(t testing.TB, name string, value reflect.Value) {
	if field := FieldOf(t, name); field.IsValid() {
		mu := cmp.Or(Field[sync.RWMutex](t, "mu"), new(sync.RWMutex))
		mu.Lock()
		defer mu.Unlock()
		field.Set(value)
	}
}

// messages gets the output of a test, one line at a time. Package testing holds a lock for a whole message.
type messages struct {
	take    func(text string, isError bool) bool
	rest    io.Writer
	text    []byte
	isError bool
}

func (m *messages) Write(line []byte) (int, error) {
	n, isComplete := len(line), !m.isError
	if line[0] == errorBegins {
		line, m.isError, isComplete = line[1:], true, false
	}
	for i := len("    "); i < len(line); i++ { // the first bytes are the indentation
		if line[i] == errorEnds {
			isComplete = true
			continue
		} else if line[i] == markEscape {
			i++
		}
		m.text = append(m.text, line[i])
	}
	if !isComplete {
		return n, nil
	}
	text, isError := m.text, m.isError
	m.text, m.isError = nil, false // take may end the goroutine
	if m.take(strings.TrimSuffix(string(text), "\n"), isError) {
		return n, nil
	}
	return m.rest.Write(text)
}
