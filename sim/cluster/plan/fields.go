package plan

import (
	"fmt"
	"strconv"
	"strings"

	"trial/clock"
	"trial/internal/xslices"
	"trial/sim/climate"
)

// field is one key=value pair of a plan line. It points to its value.
type field struct {
	name string
	ptr  any // *int64, *int32, *bool, *string, *clock.Duration
}

// timingFields returns the fields of a timing profile.
func timingFields(fs []climate.Field) []field {
	out := make([]field, len(fs))
	for i, f := range fs {
		if out[i].name = f.Name; f.Span != nil {
			out[i].ptr = f.Span
		} else {
			out[i].ptr = f.Num
		}
	}
	return out
}

// printFields prints all fields, also those with default values.
func printFields(fs []field) string {
	return strings.Join(xslices.Map(fs, func(f field) string { return f.name + "=" + f.value() }), " ")
}

func (f field) value() string {
	switch p := f.ptr.(type) {
	case *int64:
		return strconv.FormatInt(*p, 10)
	case *int32:
		return strconv.FormatInt(int64(*p), 10)
	case *bool:
		return strconv.FormatBool(*p)
	case *clock.Duration:
		return p.String()
	case *string:
		return *p
	}
	panic("cluster: field " + f.name + " has a type that plans do not support")
}

// parseFields parses key=value pairs into fs. Fields without a pair keep their values.
func parseFields(words []string, fs []field) error {
	for _, w := range words {
		k, v, ok := strings.Cut(w, "=")
		if !ok {
			return fmt.Errorf("%q is not of the form key=value", w)
		}
		f := xslices.Find(fs, func(f *field) bool { return f.name == k })
		if f == nil {
			return fmt.Errorf("unknown key %q; known are %s", k, fieldNames(fs))
		}
		if err := f.set(v); err != nil {
			return fmt.Errorf("%s: %w", k, err)
		}
	}
	return nil
}

func fieldNames(fs []field) string {
	return strings.Join(xslices.Map(fs, func(f field) string { return f.name }), ", ")
}

func (f field) set(v string) error {
	switch p := f.ptr.(type) {
	case *int64:
		return setInt(v, 64, func(n int64) { *p = n })
	case *int32:
		return setInt(v, 32, func(n int64) { *p = int32(n) })
	case *bool:
		b, err := strconv.ParseBool(v)
		if err != nil {
			return fmt.Errorf("%q is neither true nor false", v)
		}
		*p = b
	case *clock.Duration:
		d, err := clock.Parse(v)
		if err != nil {
			return err
		}
		*p = d
	case *string:
		*p = v
	}
	return nil
}

func setInt(v string, bits int, set func(int64)) error {
	n, err := strconv.ParseInt(v, 10, bits)
	if err != nil {
		return fmt.Errorf("%q is not a whole number of %d bits", v, bits)
	}
	set(n)
	return nil
}
