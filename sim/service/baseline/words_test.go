package baseline

import (
	"strings"
	"testing"
)

func TestEachMistakeHasASentence(t *testing.T) {
	for _, kind := range kinds {
		if kindWords[kind] == "" {
			t.Error("kindWords lacks", kind)
		}
	}
	for cause := range causeWords {
		if causeWords[cause] == "" {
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
			if why := (List{loaded(dropped(""))}).WhyNew(dropped(run)); (why != "") != want {
				t.Errorf("%s: %q", run, why)
			}
		}
	}
}
