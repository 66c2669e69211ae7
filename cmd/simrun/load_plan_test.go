package main

import (
	"strings"
	"testing"

	"trial/internal/cli"
	"trial/sim/testkit/trytest"
)

func TestASeedWithoutAScenarioNamesTheCommandOfRun(t *testing.T) {
	for verb, flag := range map[string]string{"replay": " --verbose", "explain": "", "shrink": " --keep-times"} {
		flags := " --acks 1 --for 1s" + flag
		code, _, errs := simrun(t, strings.Fields(verb+" 1"+flags)...)
		trytest.Expect(t, code, errs, cli.ExitPass, "scenario mixed", verb+" 1 --scenario core"+flags+"\n")
	}
	if _, out, errs := simrun(t, strings.Fields("replay 1 --for 1s --scenario mixed")...); errs != "" || !strings.HasPrefix(out, "pass\n") || strings.Contains(out, "client ") {
		t.Errorf("want the result alone:\n%s%s", out, errs)
	}
}
