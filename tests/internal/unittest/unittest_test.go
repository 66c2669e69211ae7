package unittest

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

func TestOnlyAPassCounts(t *testing.T) {
	missing, output := notPassed([]string{"TestA", "TestB", "TestC", "TestD"}, `{"Action":"output","Test":"TestA","Output":"a"}
{"Action":"pass","Test":"TestA"}
{"Action":"skip","Test":"TestB"}
{"Action":"pass","Test":"TestC/1"}
{"Action":"output","Test":"TestC/2","Output":"c"}
{"Action":"fail","Test":"TestC"}
`)
	if !slices.Equal(missing, []string{"TestB", "TestC", "TestD"}) || output != "c" {
		t.Errorf("missing %q, output %q", missing, output)
	}
}

func TestASweepNamesAnExistingTest(t *testing.T) {
	for line, want := range map[string]string{
		"./seeds TestDrawnPlansBreakNoRule 25 ":  "<nil>",
		"./seeds TestDrawnPlans 25":              "has no test",
		"./nowhere TestDrawnPlansBreakNoRule 25": "has no test",
		"./seeds TestDrawnPlansBreakNoRule 0":    "write ./PACKAGE",
		"./seeds TestDrawnPlansBreakNoRule":      "write ./PACKAGE",
	} {
		_, err := parseSweep(line)
		if !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%q: %v, want %q", line, err, want)
		}
	}
}
