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
	"trial/internal/report/explain"
	"trial/internal/report/recording"
	"trial/internal/xslices"
	"trial/sim"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/cluster/scenario"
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
	return checkSettingsWork(1, o) // in the default scenario, this seed has producers, groups and transactions
}

// checkStall returns an error if a run made no progress because the user's settings can't work with its clients.
func checkStall(res *run.Result, o scenario.Options) error {
	if len(o.Set) == 0 || o.Engine != nil || o.Mutant != "" || !stalls(res) {
		return nil
	}
	if err := cmp.Or(checkShortTimeouts(res.Plan), checkRequestSizes(res.Plan)); err != nil {
		return err
	}
	return checkSettingsWork(res.Plan.Seed, o)
}

// stalls reports whether a run failed for lack of progress. V12 and V16 are about what a broker must do with any setting.
func stalls(res *run.Result) bool {
	rule := res.First()
	isProgress := func(r checks.RuleInfo) bool { return r.Code == rule && r.Area == checks.AreaProgress }
	return res.Verdict == run.Empty || rule == "SETUP" || rule != "V12" && rule != "V16" && slices.ContainsFunc(checks.Rules(), isProgress)
}

// checkSettingsWork returns an error if the user's settings keep the clients of a seed from making progress even without faults.
// The seed would then violate a rule, although the brokers only do as they were told.
func checkSettingsWork(seed uint64, o scenario.Options) error {
	p, stalled := runWithoutFaults(seed, o)
	if !stalled {
		return nil
	}
	// Blame only the settings that it needs.
	for _, s := range o.Set {
		fewer := o
		fewer.Set = slices.DeleteFunc(slices.Clone(o.Set), func(x plan.Setting) bool { return x == s })
		if q, stalled := runWithoutFaults(seed, fewer); stalled {
			o, p = fewer, q
		}
	}
	if len(o.Set) == 0 { // the seeds will report the bug
		return nil
	}
	if err := checkRequestSizes(p); err != nil {
		return err
	}
	keys := xslices.Map(o.Set, func(s plan.Setting) string { return s.Key })
	return fmt.Errorf("with this value of %s, seed %s stalls even without faults. %s", strings.Join(keys, " and "), shortSeed(seed), explain.Stall(recording.Run(p)))
}

func runWithoutFaults(seed uint64, o scenario.Options) (p plan.Plan, stalled bool) {
	o.For = plan.DefaultFor
	p, err := scenario.Draw(seed, o)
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
