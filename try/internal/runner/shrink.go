package runner

import (
	"context"

	"trial/internal/data/xslices"
	"trial/sim/service/search"
	"trial/sim/verdict"
	"trial/try/internal/report"
)

// shrink returns the run that the report of a run shows, and lets that report offer its mistake.
func (x *executor) shrink(ctx context.Context, rep *report.Report, o *search.Outcome) *search.Outcome {
	small := x.shown(ctx, o)
	tellShrinking(rep, o, small)
	x.offer(rep, false, x.plan.OffersOf(o, small)...)
	return small
}

// shown shrinks a failure, and checks whether Trial's aids have caused it.
func (x *executor) shown(ctx context.Context, o *search.Outcome) *search.Outcome {
	if o.Recurs {
		return o
	}
	small := *x.search.Shrink(ctx, o)
	if ctx.Err() != nil && x.plan.ShrinkRuns > 0 && o.Result == search.Fail && o.Rounds > 0 {
		small.Notes = append(small.Notes, verdict.Notef("not-shrunk", "shrinking was interrupted, so fewer faults may be enough"))
	}
	small = *x.search.Explained(ctx, &small)
	run := *runOf(&small)
	if !x.plan.OnlyEntries || o.Rounds == 0 { // a caveat changes neither the verdict nor an entry
		run = x.rechecked(ctx, &small)
	}
	if small.ShrunkFrom != nil {
		run.Origin = report.OriginOf(x.spec, &runOf(o).Run)
	}
	small.Run = &run
	return &small
}

func tellShrinking(rep *report.Report, found, small *search.Outcome) {
	if found.Result == search.Fail && !found.Recurs {
		rep.Before, rep.ShrinkRuns = found.Begun().Count(), small.ShrinkRuns
	}
}

// offer lets a report print the commands that keep or accept some mistakes.
func (x *executor) offer(rep *report.Report, areWarnings bool, offers ...search.Offer) {
	for _, o := range offers {
		rep.Offer(o.Entry, areWarnings)
		if o.WhyNew != "" {
			rep.Notes = xslices.AppendNew(rep.Notes, verdict.Note{Code: "baseline-mismatch", Text: o.WhyNew})
		}
	}
}
