package simrun

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"trial/internal/cli"
	"trial/tests/internal/suite"
)

// An update to changed files is reported like every other question.
func TestAnUpdateIsSimulated(t *testing.T) {
	dir := suite.Path("sim/strimzi/testdata") + "/"
	args := []string{"run", "--cluster", dir + "shop-persistent.yaml", "--update", dir + "shop-update.yaml", "--seeds", "1"}
	code, out, errs := simrun(t, args...)
	for _, want := range []string{"n7 is added, shop-data-6", "message.max.bytes from 1048588 to 2000000: at run time", "update        survives"} {
		if code != cli.ExitPass || !strings.Contains(out, want) {
			t.Errorf("exit %d, and the output lacks %q:\n%s%s", code, want, out, errs)
		}
	}
	_, out, _ = simrun(t, append(args, "--json")...)
	var a, again map[string]any
	if err := json.Unmarshal([]byte(out), &a); err != nil {
		t.Fatalf("%q: %v", out, err)
	}
	replay := a["replay"].(string)
	_, out, _ = simrun(t, append(strings.Fields(replay)[1:], "--json")...)
	if err := json.Unmarshal([]byte(out), &again); err != nil || !cmp.Equal(a, again) {
		t.Errorf("%s\ngives %+v, want %+v (%v)", replay, again, a, err)
	}
}
