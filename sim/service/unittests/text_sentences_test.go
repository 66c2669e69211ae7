package unittests_test

import (
	"slices"
	"testing"

	"trial/checks"
	"trial/sim/service/causes"
	"trial/sim/service/ledger"
	"trial/sim/service/text"
)

// wordingsIn returns the keys of the templates in a file.
func wordingsIn(t *testing.T, file string) []string {
	return inSource(t, "../text/"+file, `(?m)^\t"([\w-]+)": `)
}

func TestEachTemplateIsUsedAndEachCodeHasOne(t *testing.T) {
	selected := inSource(t, "../causes/*.go", `"([\w-]+)"`)
	for _, name := range slices.Concat(wordingsIn(t, "sentences.go"), wordingsIn(t, "lines.go")) {
		if !slices.Contains(selected, name) {
			t.Errorf("no rule selects %q", name)
		}
	}
	codes, worded := inSource(t, "../causes/*.go", `\b(\w+) +Code = "`), inSource(t, "../text/sentences.go", `(?m)^\tcauses\.(\w+): `)
	for _, name := range inSource(t, "../causes/*.go", `claim\((\w+),`) {
		if slices.Contains(codes, name) && !slices.Contains(worded, name) {
			t.Errorf("%s has no sentence", name)
		}
	}
}

// An unknown placeholder panics.
func TestEachPlaceholderIsAField(t *testing.T) {
	e := &causes.Entry{Event: ledger.Event{Allowed: &checks.Loss{}}.On(ledger.Record{})}
	proof := causes.Proof{}
	for _, role := range inSource(t, "../text/sentences.go", `\{(\w+)\.`) {
		proof[role] = e
	}
	for _, code := range inSource(t, "../causes/*.go", ` Code = "(.*?)"`) {
		text.Sentence(causes.Claim{Code: causes.Code(code), Proof: proof})
	}
	for _, name := range wordingsIn(t, "sentences.go") {
		text.Sentence(causes.Claim{Wording: name, Proof: proof})
	}
	for _, e.Wording = range wordingsIn(t, "lines.go") {
		text.Line(e)
	}
	e.Wording = ""
	for _, kind := range inSource(t, "../text/lines.go", `(?m)^\tledger\.(\w+): `) {
		e.Kind = ledger.Kind(inSource(t, "../ledger/event.go ../../report/recording/broker_event.go", `\t`+kind+` +\w*Kind = "(.*?)"`)[0])
		text.Line(e)
	}
}

func TestASentenceHasOnlyWhatItsProofHas(t *testing.T) {
	commit := &causes.Entry{Kind: ledger.Committed, Machine: "app-{1}"}
	kill := &causes.Entry{Event: ledger.Fault{Spec: parseEntry(t, "kill app-1 for 1s")}.As(ledger.FaultInjected, "app-1")}
	for want, proof := range map[string]causes.Proof{
		"app-{1} committed before its work on the record was done, and was killed": {"release": commit, "end": kill},
		"app-{1} committed before its work on the record was done":                 {"release": commit},
		"": {"end": kill},
	} {
		if got := text.Sentence(causes.Claim{Code: causes.EarlyCommit, Proof: proof}); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
