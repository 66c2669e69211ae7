package report

import (
	"cmp"
	"slices"
	"strings"

	"trial/internal/xslices"
	"trial/sim/service"
	"trial/sim/service/promise"
	"trial/sim/service/repairs"
)

// warning is a failure that does not fail the trial.
type warning struct {
	harm        promise.Harm
	where, what string
	details     string // its cause, its story and its replay; each line begins with a line feed
}

// Warn keeps the harm and the code of a situation whose failure is only a warning.
func (r *Report) Warn(o *Run) {
	if o.Failure == nil {
		return
	}
	if r.Harms == nil {
		r.Harms = map[string]promise.Harm{}
	}
	r.Harms[r.spec.Hide(o.Situation.Name)] = o.Failure.Harm()
	for _, f := range findings(r.spec, o.Failure) {
		f.Situation = o.Situation.Name
		r.InCode = append(r.InCode, f)
	}
}

func (r *Report) harmOf(x service.Result) promise.Harm {
	harm, known := r.Harms[x.Name]
	if !known {
		return promise.NoHarmShown
	}
	return harm
}

// byHarm returns the situations, with the worst warning first.
func (r *Report) byHarm() service.Coverage {
	return slices.SortedStableFunc(slices.Values(r.Situations), func(a, b service.Result) int { return cmp.Compare(r.harmOf(a), r.harmOf(b)) })
}

// warnings returns the warnings of the report, the most harmful first.
func (r *Report) warnings() (list []warning) {
	for _, x := range xslices.Filter(r.Situations, service.Result.Apart) {
		list = append(list, warning{r.harmOf(x), x.Where(), x.Why, strings.TrimSuffix("\n"+x.Story, "\n") + promise.Labelled("Replay", x.Replay)})
	}
	for i, text := range r.Warnings {
		headline, _ := promise.Lines(text)
		harm := promise.WrongEffect
		switch k := slices.Index(r.ofRepairs, i); {
		case k < 0:
		case r.repairs[k].Kind == repairs.Standstill:
			harm = promise.Standstill
		default:
			harm = promise.Restarts
		}
		list = append(list, warning{harm: harm, what: headline, details: text[len(headline):]})
	}
	slices.SortStableFunc(list, func(a, b warning) int { return cmp.Compare(a.harm, b.harm) })
	return list
}

func (w warning) isSilentLoss() bool { return w.harm == promise.SilentLoss }

func (w warning) remark() remark {
	mark := ""
	if w.isSilentLoss() {
		mark = "SILENT LOSS: "
	}
	return remark{"warning", mark + strings.TrimPrefix(w.where+": "+w.what, ": "), mark + cmp.Or(w.where, w.what)}
}
