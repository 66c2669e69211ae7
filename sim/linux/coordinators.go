package linux

import (
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks/wiretap"
	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/view"
	"trial/internal/kafka/wire"
	"trial/sim/cluster/run"
)

// The first lookup of a group creates the topic of the offsets. For some milliseconds, brokers then name a coordinator that still
// responds with NOT_COORDINATOR. A cluster in production has had the topic for long. So a library that is known to stop at this
// error learns of a coordinator only when all are loaded, as from a broker whose metadata is late.

const offsetsTopic = "__consumer_offsets"

// firstLoad has the partitions of that topic whose coordinators have been loaded.
type firstLoad struct {
	loaded map[int32]bool
	done   bool
	stops  func(wiretap.Use) bool
}

// watchCoordinators follows Trial's own brokers. Those of other engines report nothing.
func (w *World) watchCoordinators(stops func(wiretap.Use) bool) {
	if stops == nil {
		return
	}
	stage, f := w.live.Stage(), &w.firstLoad
	f.stops = stops
	f.loaded, f.done = map[int32]bool{}, run.EngineOf(stage) != nil || stage.Partitions(offsetsTopic) > 0
	run.BorrowFacts(stage, func(_ clock.Instant, _ string, fact engine.Fact) {
		if state, ok := fact.(view.GroupCoordinatorState); ok && !f.done {
			f.loaded[state.Partition] = true
			f.done = len(f.loaded) >= int(stage.Partitions(offsetsTopic))
		}
	})
}

// withoutEarlyCoordinator returns the frame of a response. It has an error in place of a coordinator that may not be loaded yet.
func (w *World) withoutEarlyCoordinator(machine string, x *wiretap.Exchange[struct{}], frame []byte) []byte {
	if w.firstLoad.loaded == nil || w.firstLoad.done || x == nil {
		return frame
	}
	const ofGroup = 0
	notAvailable := kerr.CoordinatorNotAvailable.Code
	resp, isLookup := x.Response.(*kmsg.FindCoordinatorResponse)
	if _, faults := w.live.Changes(); !isLookup || faults > 0 || x.Request.(*kmsg.FindCoordinatorRequest).CoordinatorType != ofGroup {
		return frame
	}
	if !w.firstLoad.stops(w.tap.UseOf(machine)) {
		return frame
	}
	found := resp.Host != ""
	resp.ErrorCode, resp.NodeID, resp.Host, resp.Port = notAvailable, -1, "", -1
	for i := range resp.Coordinators {
		c := &resp.Coordinators[i]
		found = found || c.Host != ""
		c.ErrorCode, c.NodeID, c.Host, c.Port = notAvailable, -1, "", -1
	}
	if !found {
		return frame
	}
	return wire.AppendResponse(nil, x.Header.CorrelationID, resp)
}
