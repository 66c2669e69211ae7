package simtest

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"trial/sim/cluster/plan"
)

// expectations checks which configs expect a run's failure, first with its text and then with a text that shares no word with it.
func expectations(t *testing.T, o *outcome, wanted, others []Config) {
	t.Helper()
	reworded := *o
	reworded.fails, reworded.Briefs = nil, map[string]brief{}
	for i, f := range o.fails {
		text := strings.Repeat("?", i+1)
		reworded.fails, reworded.Briefs[text] = append(reworded.fails, failure{f.key, f.at, text}), o.Briefs[f.text]
	}
	for i, cfg := range append(wanted, others...) {
		if want := i < len(wanted); cfg.isWanted(o) != want || cfg.isWanted(&reworded) != want {
			t.Errorf("code %q, text %q: want %t for %v", cfg.WantCode, cfg.WantFailure, want, o.fails)
		}
	}
}

func TestALossIsExpectedByItsCodeOrItsReleasedText(t *testing.T) {
	_, found := firstFailure(t, lossless(plan.ELRFeature, "0"), func(c *Cluster) {
		shop := c.Producer("shop", Acks("1"))
		shop.Send("orders", "", "order")
		c.Await(shop.Settled())
	})
	o := &ranOf(found).outcome
	expectations(t, o,
		[]Config{{WantCode: "lost"}, {WantCode: "acks-1"}, {WantFailure: "records are lost"}, {WantFailure: "unsafe: acks=1 waits only for the leader"},
			{WantCode: "lost", WantFailure: "acks=1"}},
		[]Config{{}, {WantCode: "repeated"}, {WantCode: "acks"}, {WantCode: "lost", WantFailure: "acks=0"}, {WantCode: "acks-0", WantFailure: "acks=1"}})
	if line := o.codeLine(); !strings.Contains(line, " lost, acks-1 ") {
		t.Errorf("the report has %q", line)
	}
}

func TestAViolatedGuaranteeIsExpectedByItsCodeOrItsReleasedText(t *testing.T) {
	cfg := storyConfig(NoFaults, "2")
	cfg.WantFailure = "any"
	o, _ := runTold(t, cfg, 1, txnProcessor(afterTxn, "kill billing-1 after commit for 1s"))
	expectations(t, &o,
		[]Config{{WantCode: "repeated"}, {WantCode: "offsets-not-transactional"}, {WantFailure: "in bills more than once"}, {WantFailure: "FAULT: kill billing-1 after commit"},
			{WantFailure: "billing-1 consumed it (group billing)"}, {WantFailure: "delivered twice"}, {WantFailure: "fault: kill billing-1"}},
		[]Config{{WantCode: "lost"}, {WantFailure: "not in bills"}, {WantFailure: "acks=1"}, {WantFailure: "committed before its work"}})
}

func TestUsageErrorsKeepTheirReleasedWords(t *testing.T) {
	files, _ := filepath.Glob("*.go")
	table, source := "", ""
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		} else if file == "released_wording.go" {
			_, table, _ = strings.Cut(string(text), "strings.NewReplacer(")
		} else if !strings.HasSuffix(file, "_test.go") {
			source += regexp.MustCompile(`" ?\+\s*"`).ReplaceAllString(string(text), "")
		}
	}
	phrases := regexp.MustCompile(`"([^"]*)"`).FindAllStringSubmatch(table, -1)
	if len(phrases) != 72 {
		t.Errorf("the table is frozen, but has %d phrases", len(phrases))
	}
	for i := 0; i < len(phrases); i += 2 {
		if !strings.Contains(source, phrases[i][1]) {
			t.Errorf("no message has %q any more, so tests that expect it fail", phrases[i][1])
		}
	}
}
