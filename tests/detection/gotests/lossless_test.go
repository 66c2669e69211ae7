package gotests

import (
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"testing"

	"trial/tests/internal/detect"
	"trial/tests/internal/suite"
	"trial/tests/internal/usertest"
	"trial/tools/evidence"
)

const (
	readmeMinISR = `"min.insync.replicas": "2"`
	noELR        = "eligible.leader.replicas.version"
	seedSets     = 20
)

var unsafeSetting = regexp.MustCompile(`unsafe: (\S+)`)

func TestTheReadmeTestSeparatesSafeFromUnsafe(t *testing.T) {
	names := []string{"safe", noELR + "=0", "min.insync.replicas=1", "acks=1"}
	edits := [][]string{nil, {readmeMinISR, readmeMinISR + `, "` + noELR + `": "0"`}, {readmeMinISR, `"min.insync.replicas": "1"`}, {`Acks("all")`, `Acks("1")`}}
	rows, whole := detect.Rows(t, names, func(t *testing.T, i int) (faults []int) {
		binary := usertest.BuildReadmeTest(t, suite.Path(), edits[i]...)
		run := func(seeds int) (output string, passes bool) {
			cmd := exec.Command(binary)
			cmd.Dir, cmd.Env = t.TempDir(), append(os.Environ(), "SIM_SEED=random", fmt.Sprint("SIM_RUNS=", seeds))
			text, err := cmd.CombinedOutput()
			return string(text), err == nil
		}
		for range seedSets {
			output, passes := run(20)
			named := unsafeSetting.FindAllStringSubmatch(output, -1)
			switch {
			case passes:
			case len(named) != 1 || named[0][1] != names[i]:
				t.Errorf("a failure has another cause:\n%s", output)
			default:
				faults = append(faults, usertest.ShrunkFaults(t, output))
			}
		}
		if i > 0 && len(faults) < seedSets-1 {
			t.Errorf("only %d of %d sets of seeds fail", len(faults), seedSets)
		} else if i == 0 {
			if output, passes := run(2000); !passes {
				t.Error(output)
			}
		}
		return faults
	})
	if !whole {
		return
	}
	table := evidence.Table{Name: "lossless"}
	table.Add("configuration", "failing sets", "median faults after shrinking", "maximum")
	for i, faults := range rows {
		if n := len(*faults); n > 0 {
			table.Add("`"+names[i]+"`", fmt.Sprint(n, " of ", seedSets), slices.Sorted(slices.Values(*faults))[n/2], slices.Max(*faults))
		} else {
			table.Add(names[i], fmt.Sprint("0 of ", seedSets), "", "")
		}
	}
	detect.Publish(t, table)
}
