package unittests_test

import (
	"strings"
	"testing"

	"trial/sim/service/baseline"
)

func TestEachMistakeHasASentence(t *testing.T) {
	for _, kind := range baseline.Kinds {
		if strings.HasSuffix(baseline.Entry{Kind: kind}.Sentence(), "violates "+string(kind)) {
			t.Error("kindWords lacks", kind)
		}
	}
	for _, cause := range storedCauses {
		if strings.HasSuffix(baseline.Entry{Cause: cause}.Sentence(), "because of "+strings.ReplaceAll(string(cause), "-", " ")) {
			t.Error("causeWords lacks", cause)
		}
	}
	if got := dropped("no-cause refusal").Sentence(); got != "app loses records when a request gets an error" {
		t.Error(got)
	}
}

func TestANewMistakeIsComparedOnlyWithARelatedEntry(t *testing.T) {
	for want, runs := range map[bool]string{true: "unlisted unwatched, no-cause, skips, function", false: "harm unlisted, no-cause unlisted, function unlisted"} {
		for _, run := range strings.Split(runs, ",") {
			if why := (baseline.List{loaded(dropped(""))}).WhyNew(dropped(run)); (why != "") != want {
				t.Errorf("%s: %q", run, why)
			}
		}
	}
}
