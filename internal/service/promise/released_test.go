package promise

import (
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"
)

// samples returns failures by name: one for each way to lose a record, and those of generated runs.
func samples(t *testing.T) map[string]*Failure {
	all := map[string]*Failure{}
	for name, c := range losses {
		s := newScene(t, "a", "b")
		c.play(s)
		all[name] = s.broken(AtLeastOnce)
	}
	for seed := range 300 {
		failuresOf(t, seed, func(_ *play, kind Kind, f *Failure) { all[fmt.Sprint(kind, " ", seed)] = f })
	}
	return all
}

// betweenPhrases matches the values of a run, and the joints of clauses.
var betweenPhrases = regexp.MustCompile(`\S*\d[^\s,;:)]*|; |, and |[()]|\. The two`)

// testdata/released.txt has lines that the last release with the old wording printed, each after the name of its sample.
func TestEachReleasedPhraseStillMatches(t *testing.T) {
	released, err := os.ReadFile("testdata/released.txt")
	if err != nil {
		t.Fatal(err)
	}
	all := samples(t)
	for line := range strings.Lines(string(released)) {
		name, old, _ := strings.Cut(line, "\t")
		f := all[name]
		today := f.Title() + Labelled("cause", f.Why()) + Labelled("fix", f.Should()) + f.Story.Details()
		text := WithReleasedWording(today)
		for _, phrase := range betweenPhrases.Split(old, -1) {
			if phrase = strings.Trim(phrase, " ,;:.\n"); !strings.Contains(text, phrase) {
				t.Errorf("%s: %q does not match:\n%s", name, phrase, today)
			}
		}
	}
}

func TestReleasedPhrasesMatchOnlyTheirOwnFailures(t *testing.T) {
	s := newScene(t, "a", "b")
	losses["a commit during the send"].play(s)
	text := WithReleasedWording(s.broken(AtLeastOnce).Text())
	for phrase, want := range map[string]bool{"why: committed before its work": true, "right: app-1 should have committed at most": true, "fault: kill app-1": true,
		"given up": false, "delivered twice": false, "does not show the cause": false, "acks=1": false} {
		if strings.Contains(text, phrase) != want {
			t.Errorf("%q matches: %v", phrase, !want)
		}
	}
	if text := "the test failed"; WithReleasedWording(text) != text {
		t.Error("another failure gets phrases")
	}
}
