package baseline

import (
	"strings"
	"testing"

	"trial/internal/service/promise"
)

func TestEachMistakeHasASentence(t *testing.T) {
	for _, kind := range kinds {
		if kindWords[kind] == "" {
			t.Error("kindWords lacks", kind)
		}
	}
	for _, cause := range promise.Causes {
		if causeWords[cause] == "" {
			t.Error("causeWords lacks", cause)
		}
	}
	if got := dropped("no-cause refusal").Sentence(); got != "app loses records when a request gets an error" {
		t.Error(got)
	}
}

func TestANewMistakeIsComparedOnlyWithARelatedEntry(t *testing.T) {
	for want, runs := range map[bool]string{true: "unlisted unwatched, no-cause, harm unlisted, function", false: "skips, no-cause unlisted, function unlisted"} {
		for _, run := range strings.Split(runs, ",") {
			if why := (List{dropped("")}).WhyNew(dropped(run)); (why != "") != want {
				t.Errorf("%s: %q", run, why)
			}
		}
	}
}
