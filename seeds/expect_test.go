package seeds_test

import (
	"fmt"
	"strings"
	"testing"

	"trial/seeds/expect"
	"trial/sim/cluster/run"
)

func TestAResultMustHaveAllThatIsExpected(t *testing.T) {
	passed := &run.Result{Verdict: run.Pass}
	for _, c := range []struct{ accepted, loses, reaches, want string }{
		{"W2 pass", "", "", "<nil>"},
		{"W2 L3", "", "", "first was pass, want W2 or L3"},
		{"pass", "B", "", "loss case B did not occur"},
		{"pass", "", "no.such", "probe no.such was not reached"},
	} {
		err := expect.Result(passed, strings.Fields(c.accepted), strings.Fields(c.loses), strings.Fields(c.reaches))
		if !strings.Contains(fmt.Sprint(err), c.want) {
			t.Errorf("%+v: %v", c, err)
		}
	}
}
