package main

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks"
	"trial/clock"
	"trial/engine"
	"trial/engine/kafka"
	"trial/internal/data/xslices"
	"trial/internal/file/input"
	"trial/sim"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/cluster/scenario"
	"trial/sim/report/explain"
	"trial/sim/report/recording"
)

// checkOptions draws plans before any of them runs. Most wrong options fail with any seed, but a setting may fail only with some
// workloads.
func checkOptions(first uint64, seeds int, o scenario.Options) error {
	const mostPlans = 250
	for i := range min(seeds, mostPlans) {
		if _, err := scenario.Draw(first+uint64(i), o); err != nil || len(o.Set) == 0 {
			return err
		}
	}
	if o.Engine != nil || o.Mutant != "" {
		return nil
	}
	return checkSettingsWork(o.Set, ofSeed(1, o)) // in the default scenario, this seed has producers, groups and transactions
}

// checkStall returns an error if the run of a seed made no progress because the user's settings can't work with its clients.
func checkStall(res *run.Result, o scenario.Options) error {
	o.Scenario, o.Mode = res.Plan.Scenario, res.Plan.Mode // a hunt varies them
	return blameSettings(res, o.Set, ofSeed(res.Plan.Seed, o))
}

// checkStallOfPlan is checkStall for any plan.
func checkStallOfPlan(res *run.Result) error {
	p := res.Plan
	set := p.Drawn.Others(p.Settings)
	for _, t := range p.Topics {
		set = append(set, t.Drawn.Others(t.Configs)...)
	}
	return blameSettings(res, set, func(kept []plan.Setting) (plan.Plan, error) {
		isDropped := func(s plan.Setting) bool { return slices.Contains(set, s) && !slices.Contains(kept, s) }
		q := p
		q.Settings, q.Topics = slices.DeleteFunc(slices.Clone(p.Settings), isDropped), slices.Clone(p.Topics)
		for i, t := range q.Topics {
			q.Topics[i].Configs = slices.DeleteFunc(slices.Clone(t.Configs), isDropped)
		}
		return q, q.Validate()
	})
}

// planWith returns a plan with only some of the user's settings.
type planWith func([]plan.Setting) (plan.Plan, error)

func ofSeed(seed uint64, o scenario.Options) planWith {
	return func(set []plan.Setting) (plan.Plan, error) {
		o.Set, o.For = set, plan.DefaultFor
		return scenario.Draw(seed, o)
	}
}

func blameSettings(res *run.Result, set []plan.Setting, with planWith) error {
	if len(set) == 0 || res.Plan.Engine != nil || res.Plan.Mutant != "" || !stalls(res) {
		return nil
	}
	if err := cmp.Or(checkShortTimeouts(res.Plan), checkRequestSizes(res.Plan)); err != nil {
		return input.Wrong(err)
	} else if err := checkSettingsWork(set, with); err != nil {
		return input.Wrong(err)
	}
	return nil
}

// stalls reports whether a run failed for lack of progress. V12 and V16 are about what a broker must do with any setting.
func stalls(res *run.Result) bool {
	rule := res.First()
	isProgress := func(r checks.RuleInfo) bool { return r.Code == rule && r.Area == checks.AreaProgress }
	return res.Verdict == run.Empty || rule == "SETUP" || rule != "V12" && rule != "V16" && slices.ContainsFunc(checks.Rules(), isProgress)
}

// checkSettingsWork returns an error if the user's settings keep the clients of a seed from making progress even without faults.
// The seed would then violate a rule, although the brokers only do as they were told.
func checkSettingsWork(set []plan.Setting, with planWith) error {
	p, stalled := runWithoutFaults(with(set))
	if !stalled {
		return nil
	}
	// Blame only the settings that it needs.
	for _, s := range set {
		fewer := slices.DeleteFunc(slices.Clone(set), func(x plan.Setting) bool { return x == s })
		if q, stalled := runWithoutFaults(with(fewer)); stalled {
			set, p = fewer, q
		}
	}
	if len(set) == 0 { // the run will report the bug
		return nil
	}
	if err := checkRequestSizes(p); err != nil {
		return err
	}
	keys := xslices.Map(set, func(s plan.Setting) string { return s.Key })
	return fmt.Errorf("with this value of %s, seed %s stalls even without faults. %s", strings.Join(xslices.Union(keys), " and "), shortSeed(p.Seed), explain.Stall(recording.Run(p)))
}

func runWithoutFaults(p plan.Plan, err error) (_ plan.Plan, stalled bool) {
	if err != nil {
		return p, false
	}
	p.Faults, p.Minority = nil, plan.Minority{}
	res := run.Run(p, run.RunOptions{})
	return p, stalls(&res)
}

// responseTimeouts limit how long a broker waits for a write or a request between brokers.
var responseTimeouts = []string{
	"offsets.commit.timeout.ms", "share.coordinator.write.timeout.ms", "request.timeout.ms", "replica.socket.timeout.ms", "controller.quorum.request.timeout.ms",
}

// checkShortTimeouts returns an error if a timeout of the user expires on the healthy network and disks of a stalled run. Only
// some requests may then be retried without end, so a run without faults need not stall.
func checkShortTimeouts(p plan.Plan) error {
	for _, key := range responseTimeouts {
		if ms := p.SettingOr(key, 0); p.IsPinned("", key) && clock.Ms(ms) < p.RoundTrip() {
			return fmt.Errorf("%s=%d: seed %s stalls, because its writes time out; they take up to %d ms even without faults. %s",
				key, ms, shortSeed(p.Seed), p.RoundTrip().Ms(), explain.Stall(recording.Run(p)))
		}
	}
	return nil
}

// checkRequestSizes returns an error if the requests of a stalled run still exceed the user's socket.request.max.bytes after
// its faults. Their senders retry them without end.
func checkRequestSizes(p plan.Plan) (err error) {
	if !p.IsPinned("", plan.RequestMaxBytes) {
		return nil
	}
	limit := kafka.RequestMaxBytes(p.BrokerSettings())
	run.Run(p, run.RunOptions{OnSend: func(f sim.Frame, _ clock.Instant) {
		if err == nil && !f.Response && len(f.Data) > limit && f.At > clock.Instant(p.For) {
			err = fmt.Errorf("%s=%d: seed %s stalls, because brokers close the connection of a %s request of %d bytes: %w",
				plan.RequestMaxBytes, limit, shortSeed(p.Seed), kmsg.NameForKey(int16(binary.BigEndian.Uint16(f.Data))), len(f.Data), engine.ErrFrameSize)
		}
	}})
	return err
}
