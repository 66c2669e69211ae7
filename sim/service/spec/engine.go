package spec

import (
	"os"
	"regexp"
	"slices"
	"strings"

	"trial/faults"
	"trial/faults/catalog"
	"trial/sim/brokers"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/where"
	"trial/sim/service"
)

// enginePart matches the name of an engine without its options, and that of its upgrade.
var enginePart = regexp.MustCompile(`(^|,upgrade=)([^,]+)`)

// engineInFile returns the name of an engine with its paths resolved, as the other paths of the file are.
func (s *Spec) engineInFile(name string) string {
	return enginePart.ReplaceAllStringFunc(name, func(part string) string {
		if m := enginePart.FindStringSubmatch(part); m[2] != brokers.Own && !strings.HasPrefix(m[2], "kafka:") {
			return m[1] + s.path(m[2])
		}
		return part
	})
}

// OtherEngine reports whether the brokers are not Trial's own.
func (s *Spec) OtherEngine() bool { return brokers.IsOther(s.Engine) }

func (s *Spec) loadEngine() (err error) {
	if !s.OtherEngine() {
		return nil
	}
	if s.LoadedEngine, err = brokers.LoadWith(s.Engine, os.Stderr, ReadEngine); err != nil {
		return s.EnginePlace.Errorf("%v", err)
	}
	if most := int(s.LoadedEngine.MaxBrokers); most > 0 && s.Brokers == 0 {
		s.Brokers = min(most, defaultBrokers)
	}
	return nil
}

// putOnEngine gives a plan the engine of the spec, with the features that it has.
func (s *Spec) putOnEngine(p *plan.Plan) error {
	if s.LoadedEngine == nil {
		return nil
	}
	if p.Start, p.KRaft, p.Buggify, p.Linger = (plan.Start{}), 0, false, false; !s.LoadedEngine.Since(4, 0) {
		p.ELR, p.Txn = false, 0
	}
	p.SetEngine(s.LoadedEngine)
	if err := p.Validate(); err != nil {
		return s.EnginePlace.Errorf("%v", err)
	}
	return s.checkFaultsOnEngine()
}

func (s *Spec) checkFaultsOnEngine() error {
	for _, f := range slices.Concat(s.Schedule...) {
		if why := s.engineRefuses(f); why != "" {
			return s.FaultsPlace.Errorf("the engine %s does not support the fault %q: %s", s.Engine, f.String(), why)
		}
	}
	return nil
}

// CheckFaultsOnKafka returns an error for a given fault that no release of Apache Kafka can have. It needs no download.
func (s Spec) CheckFaultsOnKafka(name string) error {
	s.Engine, s.LoadedEngine = name, &plan.Engine{Name: name, Release: [2]int{4, 4}, Metadata: plan.FromKRaft, KafkaLogs: true}
	return s.checkFaultsOnEngine()
}

// engineRefuses returns why the brokers cannot have a fault, or "".
func (s *Spec) engineRefuses(f faults.Fault) string {
	if service.IsEvent(f) && s.LoadedEngine != nil {
		return where.Of(catalog.Engines, f.Action).Need.String()
	}
	if service.SetsClock(f) { // a trial sets only the clocks of services
		return ""
	}
	return (&plan.Plan{Engine: s.LoadedEngine}).EngineRefuses(&f)
}

// hasController reports whether faults can hit the controller.
func (s *Spec) hasController() bool {
	return (&plan.Plan{Engine: s.LoadedEngine}).EngineRefuses(&faults.Fault{Action: faults.Kill, Left: []faults.Target{{Node: faults.Controller}}}) == ""
}

// OfEngine returns the words that follow "brokers".
func (s *Spec) OfEngine() string {
	if s.LoadedEngine == nil {
		return ""
	}
	return " of " + s.Engine
}
