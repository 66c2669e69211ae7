package failure

import (
	"fmt"
	"slices"

	"trial/checks"
	"trial/sim/cluster/plan"
	"trial/sim/service/baseline"
)

// FeatureRule takes the place of a rule for a feature that an engine announces, and that does not work. No plan violates it, so
// it does not change the verdict of a replay.
const FeatureRule = "FEATURE"

const featureTitle = "announced feature does not work"

// Feature is a broken feature of a described engine. Its JSON keys must not change.
type Feature struct {
	Code   string `json:"code"`
	Reason string `json:"reason"`           // as that of a failed run
	Accept string `json:"accept,omitempty"` // the command; the caller of Offer sets it

	engine *plan.Engine
}

// BrokenFeatures returns the broken features of any engine that its author has not accepted. Each one fails a test of the engine.
func BrokenFeatures(e *plan.Engine) (list []Feature) {
	for _, b := range e.Offered().Broken {
		if !slices.ContainsFunc(e.Accepted, func(a checks.Acceptance) bool { return acceptsFeature(a, b) }) {
			list = append(list, Feature{Code: b.Code, Reason: fmt.Sprintf("fail: %s %s: %s: %s", FeatureRule, featureTitle, b.What, b.Why), engine: e})
		}
	}
	return list
}

func acceptsFeature(a checks.Acceptance, b plan.BrokenFeature) bool {
	return a.Rule == FeatureRule && a.Kind == b.Code
}

// Kind names the failure among those of a hunt.
func (f Feature) Kind() string { return FeatureRule + " " + f.Code }

// Offer saves a result of BrokenFeatures below a folder, and returns the file for simrun accept.
func (f Feature) Offer(artifacts string) (file string, err error) {
	folder, name := home(f.engine)
	return baseline.WriteOffer(artifacts, folder, baseline.Entry{Trial: name, Kind: FeatureRule, Promise: featureTitle, Subject: f.Code})
}
