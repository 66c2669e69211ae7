package report

import (
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"trial/sim/service/spec"
	"trial/sim/verdict"
)

func TestADoubtAboutAnImageMakesAPassIncomplete(t *testing.T) {
	s := &spec.Spec{Doubts: []verdict.Shortfall{{Subject: "build of app", Text: "app was not built"}}}
	r := New(s, Options{})
	r.readAccount()
	if !slices.Equal(r.Facts().Shortfalls, s.Doubts) {
		t.Error(r.Shortfalls)
	}
}

func TestAReplayThatOutlivesAnAcceptedFailureIsNotSaidToDiffer(t *testing.T) {
	s, file := &spec.Spec{}, filepath.Join(t.TempDir(), "run.json")
	text, err := json.Marshal(Record{Format: recordFormat, Faults: spec.FaultsText(s.Schedule, s.Brief), Hash: "0x1"})
	err = errors.Join(err, os.WriteFile(file, text, 0o666))
	if err != nil {
		t.Fatal(err)
	}
	if got := New(s, Options{Recorded: file}).compare(&Run{AcceptedRounds: 1}); len(got) != 1 || got[0].Code != "replay-not-compared" {
		t.Errorf("notes: %v", got)
	}
}

func TestAReplayWithTheSameHashNamesAChangedImage(t *testing.T) {
	s, run, file := &spec.Spec{}, &Run{}, filepath.Join(t.TempDir(), "run.json")
	record := Record{
		Format: recordFormat, Faults: spec.FaultsText(s.Schedule, s.Brief), Hash: hashText(run.Hash),
		Images: map[string]spec.ImageRecord{"app": {ID: "sha256:01"}},
	}
	text, err := json.Marshal(record)
	err = errors.Join(err, os.WriteFile(file, text, 0o666))
	if err != nil {
		t.Fatal(err)
	}
	got := New(s, Options{Recorded: file}).compare(run)
	if len(got) != 2 || got[0].Code != "replay-identical" || got[1].Code != replayDiffers || !strings.Contains(got[1].Text, "app was sha256:01") {
		t.Errorf("want an identical run with another image: %v", got)
	}
}
