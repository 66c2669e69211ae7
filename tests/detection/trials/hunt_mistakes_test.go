package trials_test

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"trial/sim/testkit/testapp"
	"trial/sim/testkit/trytest"
	"trial/tests/internal/detect"
	"trial/tests/internal/trials"
	"trial/try/command"
)

// The service ignores the status 429, and sends no idempotency key.
func TestAHuntReportsEachMistakeOnce(t *testing.T) {
	detect.Resume(t)
	trytest.NeedVirtualTime(t)
	t.Parallel()
	dir := t.TempDir()
	file := filepath.Join(dir, "trial.yaml")
	const text = `services: {app: {command: %s %s call checks-status ignores-429}}
load: {topic: orders}
promises: [once: {calls: /charge}]
`
	trytest.Must(0, os.WriteFile(file, fmt.Appendf(nil, text, trials.App(t), testapp.Service), 0o666))
	h := trytest.Must(command.ReadHunt(command.HuntFlags{File: file, Corpus: dir, FirstSeed: 1, Jobs: 1}))
	ctx := t.Context()
	h.Open(ctx, func(string) {})
	defer h.Close(ctx)
	var reported []string
	failed := 0
	for seed := range uint64(40) {
		x := h.Choose(ctx, seed)(ctx)
		h.Add(x)
		found := trytest.Must(h.Examine(ctx, x))
		if found.Report != nil {
			reported = append(reported, found.Kind)
		}
		if x.Failed {
			failed++
		}
	}
	if len(reported) != 2 || failed <= len(reported) {
		t.Errorf("%d runs have failed, and these kinds were reported: %q", failed, reported)
	}
}
