package commands

import (
	"bufio"
	"bytes"
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"trial/host/serve"
	"trial/sim/testkit/fleet"
	"trial/sim/testkit/sweep"
	"trial/sim/testkit/trytest"
	"trial/tests/internal/detect"
	"trial/tests/internal/simruntest"
	"trial/tests/internal/suite"
)

// The faults overlap, and go on during the final read. A kill loses no data, so only unclean elections may lose records.
func TestFaultsGiveNoFalseAlarm(t *testing.T) {
	t.Parallel()
	for _, seed := range sweep.Seeds(t, 0, 4) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			detect.Resume(t)
			t.Parallel()
			settings, unclean := fleet.QuickSettings(), seed%4 == 3
			settings["trial.transaction.markers.awaited"] = fmt.Sprint(seed%2 == 0)
			settings["min.insync.replicas"] = map[bool]string{false: "2", true: "1"}[unclean]
			settings["unclean.leader.election.enable"] = fmt.Sprint(unclean)
			want := []string{"pass", "no verdict"}
			if seed%2 == 1 {
				want = append(want, "loses")
			}
			output := checkUnderFaults(t, settings, seed+1)
			var report struct {
				Verdict, Reason string
				Leftovers       []string
			}
			err := json.Unmarshal(output, &report)
			if err != nil || len(report.Leftovers) > 0 || !slices.Contains(want, report.Verdict) {
				t.Fatalf("%v; want %q without leftovers:\n%s", err, want, output)
			}
			t.Log(report.Verdict+":", report.Reason)
		})
	}
}

var asksForFaults = regexp.MustCompile(`begin with (\S+) .*Inject`)

// checkUnderFaults returns the JSON of simrun check on three brokers, which get the faults of a seed.
func checkUnderFaults(t *testing.T, settings map[string]string, seed uint64) []byte {
	f := simruntest.NewFolder(t, suite.Simrun(t))
	c := serve.StartTest(t, serve.Config{Brokers: 3, Settings: settings})
	file := f.Write("client.properties", "request.timeout.ms=1000\nsession.timeout.ms=2000\n")
	cmd := f.Command(t.Context(), "exec simrun check --json --for 17s --wait 30s --rate 40 --command-config "+file+" --bootstrap "+strings.Join(c.Addrs(), ","))
	var output bytes.Buffer
	cmd.Stdout = &output
	lines := bufio.NewScanner(trytest.Must(cmd.StderrPipe()))
	trytest.Must(0, cmd.Start())
	notes, injected := "", false
	for lines.Scan() {
		notes += lines.Text() + "\n"
		m := asksForFaults.FindStringSubmatch(trytest.Unbroken(notes))
		if m == nil || injected {
			continue
		}
		schedule, err := c.DrawSchedule(serve.Draw{Seed: seed, Duration: 20 * time.Second, Overlap: true, Topic: m[1] + "records"})
		if err == nil {
			err = c.Inject(schedule)
		}
		if err != nil {
			t.Error(err)
		}
		injected = true
	}
	err := cmd.Wait()
	if !injected {
		t.Fatalf("the check has not asked for faults: %v\n%s", err, notes)
	}
	return output.Bytes()
}
