package internal_test

import (
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"trial/sim/service/spec"
	"trial/sim/testkit/trytest"
	"trial/sim/verdict"
	"trial/try/internal/report"
)

func TestADoubtAboutAnImageMakesAPassIncomplete(t *testing.T) {
	s := &spec.Spec{Doubts: []verdict.Shortfall{{Subject: "build of app", Text: "app was not built"}}}
	r := report.New(s, report.Options{})
	r.Cover(&report.Run{})
	if !slices.Equal(r.Facts().Shortfalls, s.Doubts) {
		t.Error(r.Shortfalls)
	}
}

// comparedWith returns the notes that compare a replay with a record.
func comparedWith(t *testing.T, s *spec.Spec, record report.Record, replay *report.Run) []verdict.Note {
	file := filepath.Join(t.TempDir(), "run.json")
	record.Faults = spec.FaultsText(s.Schedule, s.Brief)
	trytest.Must(0, os.WriteFile(file, trytest.Must(json.Marshal(record)), 0o666))
	r := report.New(s, report.Options{Recorded: file})
	earlier := len(r.Notes)
	r.CompareNow(replay)
	return r.Notes[earlier:]
}

func TestAReplayThatOutlivesAnAcceptedFailureIsNotSaidToDiffer(t *testing.T) {
	if got := comparedWith(t, &spec.Spec{}, report.Record{Format: 2, Hash: "0x1"}, &report.Run{AcceptedRounds: 1}); len(got) != 1 || got[0].Code != "replay-not-compared" {
		t.Errorf("notes: %v", got)
	}
}

func TestAReplayWithTheSameHashNamesAChangedImage(t *testing.T) {
	run := &report.Run{}
	got := comparedWith(t, &spec.Spec{}, report.Record{Format: 2, Hash: run.Summary().Hash, Images: map[string]spec.ImageRecord{"app": {ID: "sha256:01"}}}, run)
	if len(got) != 2 || got[0].Code != "replay-identical" || got[1].Code != "replay-differs" || !strings.Contains(got[1].Text, "app was sha256:01") {
		t.Errorf("want an identical run with another image: %v", got)
	}
}
