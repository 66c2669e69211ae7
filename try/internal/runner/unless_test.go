package runner

import (
	"testing"

	"trial/internal/data/xslices"
	"trial/sim/service/coverage"
	"trial/sim/service/promise"
	"trial/try/internal/report"
)

func TestAPromiseWithExceptionsHoldsInTheOtherRounds(t *testing.T) {
	twice := func(key string) stand { return stand{kind: promise.Once, work: except(key, 0, key, key)} }
	const kill, stop, broker = "1s kill app-1 for 1s", "1s stop app-1 for 1s", "1s stop n3 for 1s"
	for name, c := range map[string]struct {
		stand
		faults, unless string
		verdict        report.Verdict
		checked        int
	}{
		"a repetition in the round of a crash": {twice("rec-30"), kill + " / calm", "crashes", report.Pass, 1},
		"a loss in the round of a crash":       {stand{work: except("rec-30", 0)}, kill + " / calm", "crashes", report.Pass, 1},
		"in the round after it":                {twice("rec-150"), kill + " / calm", "crashes", report.Fail, 0},
		"in the round before it":               {twice("rec-30"), "calm / " + kill, "crashes", report.Fail, 0},
		"a clean stop is no crash":             {twice("rec-30"), stop, "crashes", report.Fail, 0},
		"but it ends a replica":                {twice("rec-30"), stop, "replica-ends", report.Pass, 0},
		"a broker is no replica":               {twice("rec-30"), broker, "replica-ends", report.Fail, 0},
		"but a peer":                           {twice("rec-30"), broker, "peer-fails", report.Pass, 0},
		"an event":                             {twice("rec-30"), "1s large-records for 1s", "load", report.Pass, 0},
		"a fault that has not happened":        {twice("rec-30"), "1s kill app-1 for 5s; 2s stop app-1 for 1s", "deployments", report.Fail, 0},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c.stand.faults, c.stand.unless = c.faults, []string{c.unless}
			o := c.run(t).ended
			checked := xslices.Count(o.Account, func(x coverage.Round) bool { return x.Number > 0 && x.Status == coverage.Checked })
			if o.Verdict() != c.verdict || checked != c.checked && c.verdict == report.Pass {
				t.Errorf("%s with %+v, want %s and %d checked rounds: %+v", o.Verdict(), o.Account, c.verdict, c.checked, o.Failure)
			}
		})
	}
}
