package wiretap

import (
	"reflect"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// ErrorSeries has the responses of one API in which a machine got the same error.
type ErrorSeries struct {
	Machine string
	API     string
	Code    int16
	Times   []time.Duration
}

// Within reports whether one of the responses has come in a span, its ends included.
func (s ErrorSeries) Within(from, to time.Duration) bool {
	i, _ := slices.BinarySearch(s.Times, from)
	return i < len(s.Times) && s.Times[i] <= to
}

// Errors returns the errors in the responses that the tap decodes, in the order of their first occurrence.
func (t *Tap) Errors() []ErrorSeries { return t.failed.series }

// onlyErrors is the decoder of a request whose response matters only for Errors.
func (t *Tap) onlyErrors(*conn, time.Duration, kmsg.Request) answer {
	return func(time.Duration, kmsg.Response) {}
}

// failures collects the error codes of responses.
type failures struct {
	series []ErrorSeries
	fields map[reflect.Type][]int // those that are an error code, or a list of structs
}

// add counts each code once for a response, however many of its partitions have it.
func (f *failures) add(at time.Duration, machine string, resp kmsg.Response) {
	for _, code := range f.codes(reflect.ValueOf(resp).Elem(), nil) {
		api := kmsg.NameForKey(resp.Key())
		i := slices.IndexFunc(f.series, func(s ErrorSeries) bool { return s.Machine == machine && s.API == api && s.Code == code })
		if i < 0 {
			i, f.series = len(f.series), append(f.series, ErrorSeries{Machine: machine, API: api, Code: code})
		}
		f.series[i].Times = append(f.series[i].Times, at)
	}
}

// codes adds the different error codes of a struct and of its parts to a list.
func (f *failures) codes(v reflect.Value, list []int16) []int16 {
	for _, i := range f.fieldsOf(v.Type()) {
		if field := v.Field(i); field.Kind() == reflect.Slice {
			for k := range field.Len() {
				list = f.codes(field.Index(k), list)
			}
		} else if code := int16(field.Int()); code != 0 && !slices.Contains(list, code) {
			list = append(list, code)
		}
	}
	return list
}

func (f *failures) fieldsOf(t reflect.Type) []int {
	list, known := f.fields[t]
	if known {
		return list
	}
	for i := range t.NumField() {
		if field := t.Field(i); field.Name == "ErrorCode" || field.Type.Kind() == reflect.Slice && field.Type.Elem().Kind() == reflect.Struct {
			list = append(list, i)
		}
	}
	if f.fields == nil {
		f.fields = map[reflect.Type][]int{}
	}
	f.fields[t] = list
	return list
}

// ErrorCodes returns the different error codes of a response and of its parts.
func ErrorCodes(resp kmsg.Response) []int16 {
	return new(failures).codes(reflect.ValueOf(resp).Elem(), nil)
}
