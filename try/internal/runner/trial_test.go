package runner

import (
	"context"
	"slices"
	"testing"

	"trial/internal/xslices"
	"trial/try/internal/report"
	"trial/try/internal/verdict"
)

func seedsOf(outcomes []outcome) []uint64 {
	return xslices.Map(outcomes, func(o outcome) uint64 { return o.Seed })
}

func TestTheFirstFailureCountsWhicheverRunEndsFirst(t *testing.T) {
	tr, later := &trial{o: Options{Jobs: 4}}, make(chan struct{})
	outcomes := slices.Collect(tr.inOrder(t.Context(), 100, func(ctx context.Context, i int) outcome {
		o := attempt{seed: uint64(i)}.outcome()
		switch i {
		case 0:
		case 1:
			<-later
			o.Failure = &verdict.Failure{}
		case 2:
			close(later)
			o.Failure = &verdict.Failure{}
		default:
			<-ctx.Done()
		}
		return o
	}, (*outcome).Failed))
	if got := seedsOf(outcomes); !slices.Equal(got, []uint64{0, 1}) {
		t.Errorf("%v", got)
	}
}

func TestAnInterruptKeepsTheFailureOfALaterRun(t *testing.T) {
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	tr := &trial{o: Options{Jobs: 2}}
	outcomes := slices.Collect(tr.inOrder(ctx, 100, func(ctx context.Context, i int) (o outcome) {
		if i == 1 {
			interrupt()
			o.Failure = &verdict.Failure{}
			return o
		}
		<-ctx.Done()
		o.Interrupted = true
		return o
	}, (*outcome).Failed))
	if len(outcomes) != 2 || !outcomes[0].Interrupted || !outcomes[1].Failed() {
		t.Errorf("%+v", outcomes)
	}
}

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
