package promise

import (
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"

	"trial/internal/xslices"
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

// rewordedAs returns a failure as a later release might word it: with the same codes and values, and none of today's sentences.
func rewordedAs(f *Failure) (r Released, today string) {
	g := *f
	g.Headline, g.Reason, g.Advice.Text, g.Intro = "?", "?", "?", nil
	g.Events = xslices.Map(f.Events, func(e Event) Event { e.Text = "?"; return e })
	return g.Released(), strings.Join(xslices.Filter(strings.Fields(f.Text()+" "+f.Should()), hasDigitOrCapital.MatchString), " ? ")
}

// testdata/released_6514e04b.txt has the last text that WantFailure matched directly, each line after the name of its sample.
func TestWholeReleasedLinesMatchWhateverTheTextIsNow(t *testing.T) {
	all := samples(t)
	released, err := os.ReadFile("testdata/released_6514e04b.txt")
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(string(released)) {
		name, old, _ := strings.Cut(strings.TrimSpace(line), "\t")
		if r, today := rewordedAs(all[name]); !r.Contains(today, old) {
			t.Errorf("%s: %q does not match", name, old)
		}
	}
}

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
		r, today := rewordedAs(f)
		r.Text = withOlderWording(r.Text) // once for all phrases
		for _, phrase := range betweenPhrases.Split(old, -1) {
			if phrase = strings.Trim(phrase, " ,;:.\n"); !r.Contains(today, phrase) {
				t.Errorf("%s: %q does not match:\n%s", name, phrase, f.Text())
			}
		}
	}
}

func TestEachReleasedLineBelongsToACodeThatStillExists(t *testing.T) {
	var source []byte
	for _, file := range []string{"failure.go", "codes.go", "mistake.go", "event_data.go"} {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		source = append(source, text...)
	}
	for line := range strings.Lines(releasedText) {
		if tags, _, found := strings.Cut(line, "\t"); found && !strings.Contains(string(source), `"`+strings.Fields(tags)[1]+`"`) {
			t.Errorf("no failure has the tags %q any more, so tests that expect this line fail", tags)
		}
	}
}

func TestReleasedPhrasesMatchOnlyTheirOwnFailures(t *testing.T) {
	s := newScene(t, "a", "b")
	losses["a commit during the send"].play(s)
	f := s.broken(AtLeastOnce)
	for phrase, want := range map[string]bool{"why: committed before its work": true, "right: app-1 should have committed at most": true, "fault: kill app-1": true,
		"given up": false, "delivered twice": false, "does not show the cause": false, "acks=1": false,
		"app-9 committed before": false, "n9": false, "more than once": false, "was not retried": false} {
		if f.Released().Contains(f.Text(), phrase) != want {
			t.Errorf("%q matches: %v", phrase, !want)
		}
	}
	if text := "the test failed"; withOlderWording(text) != text {
		t.Error("another failure gets phrases")
	}
}
