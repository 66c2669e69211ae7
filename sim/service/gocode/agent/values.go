//go:build linux && go1.21

package agent

import (
	"reflect"
	"runtime/debug"
	"strconv"
	"strings"
)

// The limits of a search in variables. The depth counts structs.
const deepest, mostVisits, mostItems, longestText, longestValues, longestMessage = 4, 500, 16, 200, 1500, 500

// values collects the texts among some variables, and the place of the first record. It reads no map, because that is fatal while
// another goroutine writes to it.
type values struct {
	text   []byte
	record string
	visits int
	// batches are read last, and only if no single record is in work.
	batches []reflect.Value
	inBatch bool
}

// valuesOf returns the fields of a message.
func valuesOf(variables []any) (fields string) {
	// Another goroutine may change a value, and a slice may outlive its mapped file.
	before := debug.SetPanicOnFault(true)
	defer debug.SetPanicOnFault(before)
	defer func() { _ = recover() }()
	var x values
	for _, v := range variables {
		x.add(reflect.ValueOf(v), deepest)
	}
	x.inBatch = true
	for _, batch := range x.batches {
		if x.record == "" {
			x.add(batch, deepest)
		}
	}
	return x.record + `,"values":` + quote(string(x.text))
}

func (x *values) addText(text string) {
	if len(text) > longestText { // a cut word could be the id of another record
		text = text[:max(strings.LastIndexAny(text[:longestText], `", `), 0)]
	}
	if text != "" {
		x.text = append(append(x.text, text...), ' ')
	}
}

func (x *values) add(v reflect.Value, depth int) {
	x.visits++
	if x.visits > mostVisits || len(x.text) > longestValues {
		return
	}
	switch v.Kind() {
	case reflect.String:
		x.addText(v.String())
	case reflect.Pointer:
		x.add(v.Elem(), depth)
	case reflect.Interface:
		if v.NumMethod() == 0 || v.Elem().Kind() != reflect.Pointer { // others are clients and contexts
			x.add(v.Elem(), depth)
		}
	case reflect.Slice:
		x.addSlice(v, depth)
	case reflect.Struct:
		if x.record == "" && !x.inBatch {
			x.record = recordOf(v)
		}
		isOwn := ownPackages[v.Type().PkgPath()]
		for i := 0; i < v.NumField() && depth > 0; i++ {
			if isOwn || v.Type().Field(i).IsExported() {
				x.add(v.Field(i), depth-1)
			}
		}
	}
}

func (x *values) addSlice(v reflect.Value, depth int) {
	switch {
	case v.Type().Elem().Kind() == reflect.Uint8:
		x.addText(string(v.Bytes()[:min(v.Len(), longestText+1)]))
	case !x.inBatch:
		x.batches = append(x.batches, v)
	default:
		for i := 0; i < min(v.Len(), mostItems); i++ {
			x.add(v.Index(i), depth)
		}
	}
}

// recordOf returns the field with the place of a record, or "". All clients for Go give these fields the same names.
func recordOf(v reflect.Value) string {
	field := func(name string) reflect.Value {
		if f, ok := v.Type().FieldByName(name); ok && len(f.Index) == 1 {
			return reflect.Indirect(v.Field(f.Index[0]))
		}
		return reflect.Value{}
	}
	offset := field("Offset")
	if !offset.CanInt() {
		return ""
	}
	topic, partition := field("Topic"), field("Partition")
	if topic.Kind() != reflect.String || topic.Len() == 0 || topic.Len() > longestMessage || !partition.CanInt() {
		return ""
	}
	return `,"record":{"topic":` + quote(topic.String()) + `,"partition":` + strconv.Itoa(int(int32(partition.Int()))) +
		`,"offset":` + strconv.FormatInt(offset.Int(), 10) + "}"
}

// describe returns the fields of an error, of a list of errors, or of the value of a panic.
func describe(value any) (fields string) {
	fields = `,"type":"error"`
	defer func() { _ = recover() }() // the error may be a nil pointer
	v := reflect.ValueOf(value)
	if _, isError := value.(error); !isError {
		if v.Kind() == reflect.Slice {
			v = v.Index(0)
		}
		if v.Kind() == reflect.Struct && v.FieldByName("Err").IsValid() {
			v = v.FieldByName("Err")
		}
		value = v.Interface()
	}
	t := reflect.Indirect(reflect.ValueOf(value)).Type()
	if name := t.Name(); name != "" && ('A' <= name[0] && name[0] <= 'Z' || ownPackages[t.PkgPath()]) {
		fields = `,"type":` + quote(t.String())
	}
	var message string
	if err, ok := value.(error); ok && !isPrintedByUser(err, mostItems) {
		message = err.Error()
	} else {
		var x values
		x.add(v, deepest)
		message = strings.TrimSpace(string(x.text))
	}
	return fields + `,"message":` + quote(message[:min(len(message), longestMessage)])
}

// isPrintedByUser reports whether the method Error may call code of the user.
func isPrintedByUser(err error, depth int) bool {
	if err == nil {
		return false
	}
	switch path := reflect.Indirect(reflect.ValueOf(err)).Type().PkgPath(); {
	case path == "fmt": // it has made its text already
		return false
	case depth == 0 || path == "" || ownPackages[path]:
		return true
	}
	switch e := err.(type) {
	case interface{ Unwrap() error }:
		return isPrintedByUser(e.Unwrap(), depth-1)
	case interface{ Unwrap() []error }:
		for _, inner := range e.Unwrap() {
			if isPrintedByUser(inner, depth-1) {
				return true
			}
		}
	}
	return false
}
