package recording

import (
	"cmp"
	"slices"

	"trial/clock"
	"trial/engine"
	"trial/internal/data/xslices"
)

// BrokerLog returns the lines of all brokers by time. For processes they come from the logs of the result, which also have
// notes, such as the error that a store has returned.
func (r *Recording) BrokerLog() (lines []Line) {
	for i, log := range r.Result.Logs[:min(len(r.Result.Logs), int(r.Plan.Brokers))] {
		for _, l := range log {
			lines = append(lines, Line{At: clock.Instant(clock.Ms(l.At.Ms())), Node: engine.NodeID(i + 1), Text: l.Text, Kind: l.Kind})
		}
	}
	if lines == nil {
		return xslices.Filter(r.Log, func(l Line) bool { return int32(l.Node) <= r.Plan.Brokers })
	}
	slices.SortStableFunc(lines, func(a, b Line) int { return cmp.Compare(a.At, b.At) })
	return lines
}
