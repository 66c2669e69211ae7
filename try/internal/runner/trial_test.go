package runner

import (
	"context"
	"testing"

	"trial/try/internal/report"
)

func TestATrialThatIsInterruptedAtOnceDoesNotPass(t *testing.T) {
	ctx, interrupt := context.WithCancel(t.Context())
	interrupt()
	for _, faults := range []string{"all", "none", "1s kill app-1 for 1s"} {
		s, o := stand{faults: faults}.spec(t), Options{}
		_, _ = Prepare(s, &o)
		if rep, err := Run(ctx, s, o); err != nil || rep.Verdict != report.Interrupted || rep.RoundsPassed != 0 {
			t.Errorf("%s: %v, %+v", faults, err, rep)
		}
	}
}
