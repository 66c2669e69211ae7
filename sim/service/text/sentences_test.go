package text

import (
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"trial/checks"
	"trial/sim/service/causes"
	"trial/sim/service/ledger"
)

func sourceOfRules(t *testing.T) (source string) {
	files, _ := filepath.Glob("../causes/*.go") // the pattern is valid
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		source += string(text)
	}
	return source
}

func TestEachTemplateIsUsedAndEachCodeHasOne(t *testing.T) {
	source := sourceOfRules(t)
	for _, table := range []map[string]string{wordings, advice, lineWordings} {
		for name := range table {
			if !strings.Contains(source, `"`+name+`"`) {
				t.Errorf("no rule selects %q", name)
			}
		}
	}
	for _, m := range regexp.MustCompile(`claim\((\w+),`).FindAllStringSubmatch(source, -1) {
		if code := regexp.MustCompile(`\b` + m[1] + ` +Code = "(.*?)"`).FindStringSubmatch(source); code != nil && codeSentences[causes.Code(code[1])] == "" {
			t.Errorf("%s has no sentence", m[1])
		}
	}
}

func TestEachPlaceholderIsAField(t *testing.T) {
	e := &causes.Entry{Event: ledger.Event{Allowed: &checks.Loss{}}.On(ledger.Record{})}
	for _, template := range slices.Concat(slices.Collect(maps.Values(wordings)), slices.Collect(maps.Values(advice)), slices.Collect(maps.Values(codeSentences))) {
		for _, m := range regexp.MustCompile(`\{\w+\.(.*?)\}`).FindAllStringSubmatch(template, -1) {
			if m[1] != "line" {
				field(e, m[1]) // it panics for an unknown one
			}
		}
	}
	for _, template := range slices.Concat(slices.Collect(maps.Values(lineWordings)), slices.Collect(maps.Values(kindLines))) {
		fillLine(template, e)
	}
}

func TestASentenceHasOnlyWhatItsProofHas(t *testing.T) {
	commit := &causes.Entry{Kind: ledger.Committed, Machine: "app-{1}"}
	kill := &causes.Entry{Event: ledger.Fault{Spec: parse(t, "kill app-1 for 1s")}.As(ledger.FaultInjected, "app-1")}
	for want, proof := range map[string]causes.Proof{
		"app-{1} committed before its work on the record was done, and was killed": {"release": commit, "end": kill},
		"app-{1} committed before its work on the record was done":                 {"release": commit},
		"": {"end": kill},
	} {
		if got := Sentence(causes.Claim{Code: causes.EarlyCommit, Proof: proof}); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
