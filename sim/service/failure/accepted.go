package failure

import (
	"path/filepath"

	"trial/checks"
	"trial/internal/data/xslices"
	"trial/internal/file/input"
	"trial/internal/text/phrase"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/service"
	"trial/sim/service/baseline"
	"trial/sim/service/promise"
)

// home returns the folder with the file of mistakes of an engine, and its name there. An engine in Go has no file, and uses
// the working directory.
func home(e *plan.Engine) (folder, name string) {
	d, hasFile := e.Driver.(interface{ File() string })
	if !hasFile {
		return ".", e.Name
	}
	return filepath.Dir(d.File()), filepath.Base(d.File())
}

// acceptable returns a rule that the engine can violate and its author can accept, or nil. A run that has failed in itself shows nothing.
func acceptable(code string) *checks.RuleInfo {
	return xslices.Find(checks.Rules(), func(r *checks.RuleInfo) bool {
		return r.Code == code && r.Class == checks.Guarantee && (r.Area != checks.AreaRun || code == "EXIT")
	})
}

// ReadAccepted gives a described engine the failures that its file of mistakes accepts. Call it before the first run.
func ReadAccepted(e *plan.Engine) error {
	if e == nil || !e.Described {
		return nil
	}
	folder, name := home(e)
	file := filepath.Join(folder, baseline.FileName)
	list, err := baseline.Read(file)
	if err != nil {
		return err
	}
	e.Accepted = nil
	for i, entry := range list {
		a := checks.Acceptance{Rule: string(entry.Kind), Kind: entry.Subject, Reason: entry.Accepted}
		a.Needs = xslices.Map(entry.Needs, func(f service.Family) string { return string(f) })
		ofService := checks.RuleTitle(a.Rule) == a.Rule && a.Rule != FeatureRule
		if entry.Trial != name && (entry.Trial != "" || ofService) {
			continue
		}
		if why := whyWrong(a); why != "" {
			return input.Errorf("%s: entry %d %s", file, i+1, why)
		}
		e.Accepted = append(e.Accepted, a)
	}
	return nil
}

func whyWrong(a checks.Acceptance) string {
	switch known := run.FaultKinds(); {
	case acceptable(a.Rule) == nil && a.Rule != FeatureRule:
		return "needs the code of a guarantee after kind:, such as L3; a difference fails no run"
	case a.Reason == "":
		return "needs a reason after accepted:; to keep a failure of a broker, keep its plan"
	case a.Kind == "":
		return "lacks its subject:, so it would accept a whole rule; copy the line accept: of a report"
	case len(xslices.Union(known, a.Needs)) > len(known):
		return "has an unknown word after needs:; there are " + phrase.List(known, "and")
	}
	return ""
}

// Offer saves the failure below a folder, and returns the file for simrun accept. That is "" if it cannot be accepted.
func (r *Report) Offer(artifacts string) (file string, err error) {
	rule := acceptable(r.Result.First())
	if rule == nil || !r.Result.Described() {
		return "", nil
	}
	folder, name := home(r.Plan.Engine)
	return baseline.WriteOffer(artifacts, folder, baseline.Entry{
		Trial: name, Kind: promise.Symptom(rule.Code), Promise: rule.Name, Subject: r.Result.Violations[0].Kind(), Seed: r.Plan.Seed,
		Needs: xslices.Map(r.needs, func(k string) service.Family { return service.Family(k) }),
	})
}
