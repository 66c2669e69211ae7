package runner

import (
	"cmp"
	"strings"

	"trial/sim/linux/exits"
	"trial/sim/service"
	"trial/sim/service/search"
)

// The methods of this file implement search.Observer.

func (x *executor) Frame(_ search.Attempt, run func()) {
	x.showTried()
	run()
	x.showTried()
}

func (x *executor) Ran(judged *search.Outcome) {
	o := runOf(judged)
	if x.first == nil && x.o.Shard.Of > 0 && !x.o.List {
		x.endPart = x.beginPart(judged)
	}
	x.first = cmp.Or(x.first, judged)
	switch {
	case judged.Minor:
		x.rep.Cover(&o.Run)
	case judged.WarnsOnly() && judged.Result != search.Pass:
		x.rep.AddWarning(&o.Run)
	default:
		x.rep.Add(&o.Run)
		if x.o.KeepGoing && x.o.Artifacts != "" && judged.Result == search.Fail && o.Situation != nil {
			x.rep.TellFailure(o.Situation.Name, &o.Run)
			x.drawStories(o)
		}
	}
	x.rep.CountAccepted(&o.Run, judged.Met.IDs())
	for _, a := range judged.Met.Accepted {
		if a.Round == 0 && judged.EndAccepted && o.Failure != nil {
			a.Story = o.Failure.Events
		}
		x.rep.ShowAccepted(&o.Run, a.Occurrence)
	}
	if o.reused {
		x.rep.Reused++
	}
}

func (x *executor) Repaired(judged *search.Outcome, warnings []exits.Warning, accepted []string) {
	o := runOf(judged)
	for _, w := range warnings {
		x.rep.WarnOfRepair(&o.Run, w)
	}
	x.rep.CountAccepted(&o.Run, accepted)
	x.drawStories(o)
}

func (x *executor) Explain(judged *search.Outcome) (headline, story, replay string) {
	const lines = 4
	o := runOf(judged)
	end := x.rep.EndingOf(&o.Run)
	story = strings.Join(append([]string{end.Details}, end.Output[max(len(end.Output)-lines, 0):]...), "\n")
	return end.Headline, story, x.o.Line.Of(&o.Run).Text(x.spec)
}

func (x *executor) Warned(s service.Situation, judged *search.Outcome) {
	o := runOf(judged)
	if o.Situation != nil {
		x.rep.Warn(&o.Run)
	}
	x.rep.TellWarning(s.Name, &o.Run)
	x.drawStories(o)
}

func (x *executor) Listed(list []service.Situation, planned int) {
	x.rep.Plan(list)
	x.expect(planned)
	x.reporter.change(func(p *reporter) { p.inSituations = false })
	x.showTried()
}

func (x *executor) Doing(text string) { x.progress(0, text) }
