package simrun

import (
	"regexp"
	"strings"
	"testing"

	"trial/internal/cli"
	"trial/sim/testkit/trytest"
)

func TestAFailureIsShrunkAndExplained(t *testing.T) {
	t.Chdir(t.TempDir())
	code, out, errs := simrun(t, strings.Fields("run --seeds 1 --scenario acks-one --for 5s --mode lossless --acks 1")...)
	trytest.Expect(t, code, out+errs, cli.ExitFail, `Record \S+ was acknowledged with acks=1`, `faults to [12]:`, "needs: ", "unsafe: acks=1")
	file := regexp.MustCompile(`replay (\S+\.plan)`).FindStringSubmatch(out)
	if file == nil {
		t.Fatalf("no plan file in:\n%s", out)
	}
	code, out, _ = simrun(t, "replay", file[1])
	trytest.Expect(t, code, out, cli.ExitFail, "^fail: rule LOSS")
}
