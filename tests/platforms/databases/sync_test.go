package databases

import (
	"slices"
	"strings"
	"testing"

	"trial/tests/internal/example"
)

func TestProgramsOfOthersKeepOnlySyncedData(t *testing.T) {
	dir := example.Build(t, "examples/programs/stores", example.Pip+"-r requirements.txt")
	for _, x := range []struct{ file, machine, unsafe string }{{"redis.yaml", "redis", "no"}, {"sqlite.yaml", "app-1", "off"}} {
		t.Run(x.file, func(t *testing.T) {
			power := x.file + " --faults '5s power " + x.machine + " for 1s / 5s power " + x.machine + " for 1s'"
			volumes := x.file + strings.ReplaceAll(" --faults '2s fulldisk M for 3s / 2s failappend M for 3s / 2s power M before sync for 1s'", "M", x.machine)
			for _, arguments := range []string{power, volumes, x.file + " --rounds 10"} {
				r := example.Try(t, dir, arguments)
				if r.Verdict != "pass" {
					t.Error(r.Failure)
				}
			}
			t.Setenv("SYNC", x.unsafe)
			// The seed decides how much of the unsynced data survives, and so whether a query has seen the first lost row.
			r := example.Try(t, dir, power)
			vanished := slices.ContainsFunc(r.Broken.Events, func(e struct{ Kind string }) bool { return e.Kind == "vanished" })
			unseen := slices.ContainsFunc(r.Broken.Doubts, func(d struct{ Code, Text string }) bool {
				return d.Code == "lost-in-power-failure" && strings.Contains(d.Text, x.machine)
			})
			if !vanished && !unseen {
				t.Errorf("without syncs: %s %s", r.Verdict, r.Failure)
			}
		})
	}
}
