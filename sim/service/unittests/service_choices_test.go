package unittests_test

import (
	"slices"
	"strings"
	"testing"

	"trial/engine"
	"trial/faults"
	"trial/sim/cluster/plan"
	"trial/sim/service"
	"trial/sim/testkit/sweep"
)

func TestEveryInputIsValidAndAByteChangesLittle(t *testing.T) {
	p := &plan.Plan{Brokers: 3, For: plan.DefaultFor}
	c, s := service.ChoicesOf(p, service.AllFaults), engine.NewStream(1, "inputs")
	lines := func(input []byte) (all []string) {
		list := c.Decode(input)
		for _, f := range list {
			line := f.When() + " " + f.String()
			if _, err := faults.ParseFault(line); err != nil {
				t.Fatal(err)
			}
			all = append(all, line)
		}
		if err := faults.Check(list, p.BrokerNames(), nil); err != nil {
			t.Fatal(err)
		}
		return all
	}
	for range sweep.Runs(t, 200) {
		input := make([]byte, 1+s.Pick(30))
		for i := range input {
			input[i] = byte(s.Pick(256))
		}
		at, b := s.Pick(len(input)), []byte{byte(s.Pick(256))}
		for _, other := range [][]byte{slices.Concat(input[:at], b, input[at:]), slices.Concat(input[:at], b, input[at+1:]), slices.Concat(input[:at], input[at+1:])} {
			after := lines(other)
			if gone := slices.DeleteFunc(lines(input), func(l string) bool { return slices.Contains(after, l) }); len(gone) > 2 {
				t.Fatalf("from %v to %v these faults are gone:\n%s", input, other, strings.Join(gone, "\n"))
			}
		}
	}
}

func TestTenInputsShareEveryForm(t *testing.T) {
	c := service.ChoicesOf(&plan.Plan{Brokers: 3, For: plan.DefaultFor}, service.AllFaults)
	var got, want []string
	for i := range 10 {
		for _, f := range c.Decode(c.Share(i, 10)) {
			got = append(got, f.String())
		}
	}
	for form := range c.Len() {
		want = append(want, c.Fault(service.Choice{Form: form}).String())
	}
	slices.Sort(got)
	slices.Sort(want)
	if !slices.Equal(got, want) {
		t.Errorf("the inputs have %q, want %q", got, want)
	}
}
