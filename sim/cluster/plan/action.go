package plan

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"trial/clock"
	"trial/faults"
	"trial/internal/data/xslices"
)

// Action is a "do" line: something that a person does at a given time, such as sending a record, starting a consumer
// or killing a broker. It happens after all events of that time.
type Action struct {
	At   clock.Instant
	Verb string
	Args []string // names after the verb
	With []Setting
}

// String returns the line of the action in a plan, without its key.
func (a Action) String() string { return a.At.String() + " " + a.Text() }

// Text returns the action without its time.
func (a Action) Text() string {
	words := append([]string{a.Verb}, a.Args...)
	for _, s := range a.With {
		words = append(words, s.Key+"="+quoted(s.Value))
	}
	return strings.Join(words, " ")
}

// ParseAction parses an action without its time, such as "send shop orders key=a value=hello".
func ParseAction(text string) (Action, error) {
	words, err := actionWords(text)
	if err != nil {
		return Action{}, err
	}
	if len(words) == 0 {
		return Action{}, fmt.Errorf("an action is missing; known are %s", strings.Join(Verbs(), ", "))
	}
	a := Action{Verb: words[0]}
	if a.isFault(words) {
		f, err := faults.ParseFault("0s " + text)
		if err != nil {
			return a, errors.Unwrap(err)
		}
		a.Args = strings.Fields(strings.TrimPrefix(f.String(), "0s "))[1:]
		return a, nil
	}
	v := verb(a.Verb)
	if v == nil {
		return a, fmt.Errorf("unknown action %q; known are %s, and the actions of faults", a.Verb, strings.Join(Verbs(), ", "))
	}
	for _, w := range words[1:] {
		key, value, isSetting := strings.Cut(w, "=")
		switch {
		case !isSetting && len(a.With) == 0:
			a.Args = append(a.Args, w)
		case !isSetting:
			return a, fmt.Errorf("%q is not of the form key=value; write, for example: %s", w, v.example)
		case ConfigValue(a.With, key) != "":
			return a, fmt.Errorf("%s is set twice", key)
		default:
			a.With = append(a.With, Setting{key, value})
		}
	}
	return a, v.check(&a)
}

// isFault reports whether the words are a fault that ends by itself. Without a duration, the node verbs last until
// another action ends them.
func (a Action) isFault(words []string) bool {
	return slices.Contains(faults.Actions(), faults.Action(a.Verb)) && (verb(a.Verb) == nil || slices.Contains(words, "for"))
}

// Fault returns the fault of the action, without a time. ok is false if it is no fault that ends by itself.
func (a Action) Fault() (f faults.Fault, ok bool) {
	if !a.isFault(a.Args) {
		return f, false
	}
	f, err := faults.ParseFault("0s " + a.Text())
	return f, err == nil
}

// Value returns the value of a setting of the action, or def if it is not set.
func (a Action) Value(key, def string) string {
	if i := slices.IndexFunc(a.With, func(s Setting) bool { return s.Key == key }); i >= 0 {
		return a.With[i].Value
	}
	return def
}

// Set sets a value of the action.
func (a *Action) Set(key, value string) {
	a.With = slices.Clone(a.With)
	xslices.FindOrAdd(&a.With, Setting{Key: key}, func(s *Setting) bool { return s.Key == key }).Value = value
}

// ParseTimedAction parses what Action.String returns.
func ParseTimedAction(text string) (Action, error) {
	when, rest, _ := strings.Cut(strings.TrimSpace(text), " ")
	at, err := clock.Parse(when)
	if err != nil {
		return Action{}, fmt.Errorf("it begins with a time, as in: do 5s send shop orders key=a value=hello: %w", err)
	}
	a, err := ParseAction(rest)
	a.At = clock.Instant(at)
	return a, err
}

// parseAction parses the text of a "do" line.
func (p *Plan) parseAction(text string) error {
	a, err := ParseTimedAction(text)
	if err == nil {
		p.Actions = append(p.Actions, a)
	}
	return err
}
