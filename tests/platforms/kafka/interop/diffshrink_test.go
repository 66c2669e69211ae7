package interop

import (
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// cut is a reduced sequence: some of the generated steps, in which some fields have their
// defaults.
type cut struct {
	steps []int
	plain map[int]map[int]bool
}

// keep reports whether a step is part of the sequence. A cut without a list of steps
// contains all of them.
func (c cut) keep(n int) bool { return c.steps == nil || slices.Contains(c.steps, n) }

// String formats the cut for the replay command: the steps, each with the numbers of its
// default fields.
func (c cut) String() string {
	var parts []string
	for _, n := range c.steps {
		s := strconv.Itoa(n)
		for _, f := range slices.Sorted(maps.Keys(c.plain[n])) {
			s += "." + strconv.Itoa(f)
		}
		parts = append(parts, s)
	}
	return strings.Join(parts, ",")
}

func parseCut(s string) (c cut, err error) {
	c.plain = map[int]map[int]bool{}
	if s == "" {
		return c, nil
	}
	for _, part := range strings.Split(s, ",") {
		var numbers []int
		for _, x := range strings.Split(part, ".") {
			n, err := strconv.Atoi(x)
			if err != nil {
				return c, err
			}
			numbers = append(numbers, n)
		}
		c.steps = append(c.steps, numbers[0])
		c.plain[numbers[0]] = map[int]bool{}
		for _, f := range numbers[1:] {
			c.plain[numbers[0]][f] = true
		}
	}
	return c, nil
}

// The limits of shrinking. A run with share sessions takes many seconds.
const (
	shrinkRuns = 60
	shrinkTime = 90 * time.Second
)

// shrinking is the search for a short sequence with the same difference.
type shrinking struct {
	h       *hunt
	l       *lane
	index   uint64
	attempt int
	began   time.Time
	best    cut
	found   *difference
}

// shrink finds a short sequence with the same difference, and returns it with the replay
// command.
func (h *hunt) shrink(l *lane, index uint64, d *difference) (*difference, string) {
	s := &shrinking{h: h, l: l, index: index, attempt: tries, began: time.Now(), found: d, best: cut{plain: map[int]map[int]bool{}}}
	for n := 0; n <= d.step.number; n++ {
		s.best.steps = append(s.best.steps, n)
	}
	last := d.step.number
	if !s.try(cut{[]int{last}, s.best.plain}) && last > 1 {
		s.try(cut{[]int{0, last}, s.best.plain})
	}
	for i := 0; i < len(s.best.steps)-1; {
		if !s.try(cut{slices.Delete(slices.Clone(s.best.steps), i, i+1), s.best.plain}) {
			i++
		}
	}
	for _, n := range slices.Backward(s.best.steps) {
		if st := h.stepOf(index, n); st != nil {
			s.fields(n, 1, countFields(reflect.ValueOf(st.req).Elem())+1)
		}
	}
	return s.found, h.lines(index, s.best)
}

// try runs a smaller sequence and keeps it if it shows the same difference.
func (s *shrinking) try(c cut) bool {
	if s.attempt > shrinkRuns || time.Since(s.began) > shrinkTime {
		return false
	}
	s.attempt++
	d := s.h.run(s.l, s.index, s.attempt, c, nil)
	if d == nil || s.l.late() || d.kind() != s.found.kind() {
		return false
	}
	s.found, s.best = d, c
	return true
}

// fields sets the fields of a step between two numbers to their defaults: all at once, or
// in halves.
func (s *shrinking) fields(n, from, to int) {
	if from >= to {
		return
	}
	plain := maps.Clone(s.best.plain)
	plain[n] = maps.Clone(plain[n])
	if plain[n] == nil {
		plain[n] = map[int]bool{}
	}
	for f := from; f < to; f++ {
		plain[n][f] = true
	}
	if s.try(cut{s.best.steps, plain}) || to-from == 1 {
		return
	}
	middle := (from + to) / 2
	s.fields(n, from, middle)
	s.fields(n, middle, to)
}

func (h *hunt) stepOf(index uint64, number int) *step {
	for _, st := range h.plan(h.lanes[0], index).sequence("", nil) {
		if st.number == number {
			return st
		}
	}
	return nil
}

// countFields returns the number of fields that fill counts in a struct.
func countFields(v reflect.Value) (n int) {
	switch v.Kind() {
	case reflect.Pointer:
		if !v.IsNil() && v.Elem().Kind() == reflect.Struct {
			return countFields(v.Elem())
		}
	case reflect.Struct:
		for i := range v.NumField() {
			if f := v.Type().Field(i); f.Name != "Version" && f.Name != "UnknownTags" {
				n += 1 + countFields(v.Field(i))
			}
		}
	case reflect.Slice:
		for i := range v.Len() {
			n += countFields(v.Index(i))
		}
	}
	return n
}

// lines formats the remaining requests and the replay command.
func (h *hunt) lines(index uint64, c cut) string {
	var b strings.Builder
	steps := h.plan(h.lanes[0], index).sequence("", c.plain)
	for _, st := range steps {
		if c.keep(st.number) {
			fmt.Fprintf(&b, "  %s\n", st)
		}
	}
	var only []string
	for _, key := range h.only {
		only = append(only, kmsg.NameForKey(key))
	}
	fmt.Fprintf(&b, "  %s='%d:%d:%s:%s' go test -C tests ./platforms/kafka/interop -run '%s$' -v", diffReplay, h.seed, index, c, strings.Join(only, ","), h.t.Name())
	return b.String()
}

// replay runs sequences and prints them with the responses of both sides. A value has a seed, an
// index, the steps (none: all) and the APIs.
func (h *hunt) replay(values string) {
	l := h.lanes[0]
	l.patient, l.log = true, h.t.Logf
	for i, value := range strings.Fields(values) {
		parts := strings.Split(value, ":")
		if len(parts) != 4 {
			h.t.Fatalf("%s=%s: take the value from the message of the test", diffReplay, value)
		}
		seed, err := strconv.ParseUint(parts[0], 10, 64)
		index, err2 := strconv.ParseUint(parts[1], 10, 64)
		c, err3 := parseCut(parts[2])
		if err := errors.Join(err, err2, err3); err != nil {
			h.t.Fatalf("%s=%s: take the value from the message of the test: %v", diffReplay, value, err)
		}
		if h.seed, h.only = seed, nil; parts[3] != "" {
			h.only = h.keys(parts[3])
		}
		if d := h.run(l, index, i, c, nil); d != nil {
			h.t.Errorf("%s: %s", value, &finding{difference: *d})
		}
	}
}
