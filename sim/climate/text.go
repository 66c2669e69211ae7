package climate

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"trial/clock"
)

// Field is one key=value pair in a line of a plan.
type Field struct {
	Name  string
	Value any // a pointer, as for Set

	least, below int64 // the range of valid values of a timing profile
}

// PrintFields prints all fields, also those with default values.
func PrintFields(fs []Field) string {
	var words []string
	for _, f := range fs {
		var value any
		switch p := f.Value.(type) {
		case *int64:
			value = *p
		case *int32:
			value = *p
		case *clock.Duration:
			value = *p
		default:
			panic("climate: field " + f.Name + " has a type that plans do not print")
		}
		words = append(words, fmt.Sprint(f.Name, "=", value))
	}
	return strings.Join(words, " ")
}

// ParseFields parses key=value pairs into fs. Fields without a pair keep their values.
func ParseFields(words []string, fs []Field) error {
	var names []string
	for _, f := range fs {
		names = append(names, f.Name)
	}
	for _, w := range words {
		key, value, ok := strings.Cut(w, "=")
		if !ok {
			return fmt.Errorf("%q is not of the form key=value", w)
		}
		i := slices.Index(names, key)
		if i < 0 {
			return fmt.Errorf("unknown key %q; known are %s", key, strings.Join(names, ", "))
		}
		if err := Set(fs[i].Value, value); err != nil {
			return fmt.Errorf("%s: %w", key, err)
		}
	}
	return nil
}

// Set parses a value into an *int, *int32, *int64, *bool, *string or *clock.Duration. An int has 32 bits.
func Set(to any, text string) (err error) {
	switch p := to.(type) {
	case *int:
		return setInt(p, text, 32)
	case *int32:
		return setInt(p, text, 32)
	case *int64:
		return setInt(p, text, 64)
	case *bool:
		if *p, err = strconv.ParseBool(text); err != nil {
			return fmt.Errorf("%q is neither true nor false", text)
		}
	case *clock.Duration:
		*p, err = clock.Parse(text)
	case *string:
		*p = text
	default:
		panic(fmt.Sprintf("climate: plans have no value of type %T", to))
	}
	return err
}

func setInt[T int | int32 | int64](to *T, text string, bits int) error {
	n, err := strconv.ParseInt(text, 10, bits)
	if err != nil {
		return fmt.Errorf("%q is not a whole number of %d bits", text, bits)
	}
	*to = T(n)
	return nil
}

// ReadLines calls parse for each line of a plan before the line "faults", except for comments. It returns the text of the faults,
// after as many empty lines as keep their line numbers. version is for the advice in errors.
func ReadLines(lines []string, version int, parse func(line string, words []string) error) (faults string, err error) {
	begun := false
	for i, line := range lines {
		switch words := strings.Fields(line); {
		case len(words) == 0 || strings.HasPrefix(words[0], "#"):
			continue
		case !begun && words[0] != "plan":
			err = fmt.Errorf("a plan begins with the line: plan %d", version)
		case words[0] != "faults":
			begun, err = true, parse(line, words)
		case len(words) > 1 && !strings.HasPrefix(words[1], "#"):
			err = errors.New("faults: write each fault on a line of its own, after this line")
		default:
			return strings.Repeat("\n", i+1) + strings.Join(lines[i+1:], "\n"), nil
		}
		if err != nil {
			return "", fmt.Errorf("line %d: %w", i+1, err)
		}
	}
	if !begun {
		err = fmt.Errorf("the plan is empty; it begins with the line: plan %d", version)
	}
	return "", err
}
