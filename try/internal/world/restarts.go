package world

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"

	"trial/internal/data/xslices"
	"trial/internal/text/phrase"
	"trial/sim/linux"
	"trial/sim/linux/exits"
	"trial/sim/linux/supervisor"
	"trial/sim/service/promise"
	"trial/try/internal/ruling"
)

// explainRestarts adds to a failure why machines do not start again after a fault.
func (w *World) explainRestarts(f *ruling.Failure) {
	failed := xslices.Filter(w.Machines, func(m *linux.Machine) bool { return m.FailedRestart() != nil })
	for _, m := range failed {
		events := w.RestartEvents(m)
		if len(events) > 1 || m.Name() != f.Excerpt.Machine && m.Name() != f.Replica { // otherwise the report has these exits
			f.Add(events...)
		}
	}
	// A cluster should survive the loss of a minority, so that does not explain a stall.
	for _, m := range failed {
		servers := w.clusterOf(m.Service)
		if servers == nil {
			servers = m.Service.Names
		}
		own := xslices.Filter(servers, func(name string) bool { return slices.Contains(failed, w.Machine(name)) })
		if r := m.FailedRestart(); f.Kind == promise.Stopped && f.Reason == "" && f.Replica == "" && 2*len(own) >= len(servers) {
			f.Code, f.Reason = ruling.RestartFails, phrase.List(own, "and")+" cannot start again after the faults"
			f.Suspect, f.Excerpt = nil, ruling.Excerpt{Machine: m.Name(), From: r.From, To: r.To}
		}
	}
}

// RestartEvents returns the files that power failures have changed, and then the error, of a machine that does not start again after a
// fault. For other machines it returns nil.
func (w *World) RestartEvents(m *linux.Machine) (events []promise.Event) {
	const mostFiles, longestLine = 4, 200
	r := m.FailedRestart()
	if r == nil {
		return nil
	}
	during := xslices.Filter(w.printedBy(m.Name()), func(p promise.Printed) bool { return r.From <= p.At && p.At <= r.To })
	printed := xslices.Map(during, func(p promise.Printed) string { return w.Programs.Hide(p.Text) })
	output := strings.Join(printed, "\n")
	for _, loss := range m.PowerLosses {
		if loss.At < r.Since || loss.At > r.From {
			continue
		}
		mentioned := xslices.Filter(loss.Files, func(x supervisor.FileLoss) bool { return strings.Contains(output, path.Base(x.Path)) })
		var files []string
		for _, x := range slices.Concat(mentioned, loss.Files) {
			files = xslices.AppendNew(files, m.Relative(x.Path)+" "+x.Effect)
		}
		if n := len(files) - mostFiles; n > 1 {
			files = append(files[:mostFiles], fmt.Sprint("output.log lists ", n, " more files"))
		}
		events = append(events, promise.Event{At: loss.At, Text: m.Name() + " lost what it had not synced: " + strings.Join(files, "; ")})
	}
	words := xslices.Map(exits.LastWords(printed), func(line string) string { return fmt.Sprintf("%.*q", longestLine, line) })
	return append(events, promise.Event{At: r.To, Text: r.Text + ". Its last output: " + cmp.Or(strings.Join(words, ", "), "none")})
}
