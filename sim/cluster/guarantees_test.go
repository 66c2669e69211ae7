package cluster_test

import (
	"cmp"
	"fmt"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"

	"trial/checks"
	"trial/checks/access"
	"trial/checks/all"
	"trial/checks/history"
	"trial/checks/liveness"
	"trial/checks/responses"
	"trial/checks/znodes"
	"trial/engine/kafka/view"
	"trial/engine/kafka/weakness"
	"trial/internal/data/xslices"
)

// The tables of rules in these pages are generated from checks.Rules and weakness.All. UPDATE_GOLDEN=1 writes them.
func TestGuaranteesAreGenerated(t *testing.T) {
	pages := checkRuleTables(t, "../../docs/reference/rules.md", checks.Guarantee) +
		checkRuleTables(t, "../../checks/README.md", checks.Difference) +
		checkRuleTables(t, "../../docs/reference/weaknesses.md", "")
	for _, r := range checks.Rules() {
		if n := strings.Count(pages, "\n| **"+r.Code+"** "); n != 1 {
			t.Errorf("rule %s has %d rows: one line <!-- rules: %s --> must be on the page of its class", r.Code, n, r.Area)
		}
	}
	for _, table := range []string{"needs", "excuses", "weaknesses"} {
		if !strings.Contains(pages, "<!-- rules: "+table+" -->") {
			t.Errorf("no page has the line <!-- rules: %s -->", table)
		}
	}
}

// checkRuleTables compares a page with its generated tables, which list the rules of one class. It returns the expected text.
func checkRuleTables(t *testing.T, page string, class checks.Class) string {
	text, err := os.ReadFile(page)
	if err != nil {
		t.Fatal(err)
	}
	want := withTables(string(text), class)
	if want == string(text) {
		return want
	}
	if os.Getenv("UPDATE_GOLDEN") == "" {
		t.Fatalf("%s differs from the table of rules; UPDATE_GOLDEN=1 go test ./sim/cluster writes it", page)
	}
	if err := os.WriteFile(page, []byte(want), 0o644); err != nil {
		t.Fatal(err)
	}
	return want
}

// withTables returns the page with a table after each line <!-- rules: AREA... -->.
func withTables(page string, class checks.Class) string {
	var out []string
	old := false // in the table that is replaced
	for line := range strings.SplitSeq(page, "\n") {
		if old = old && strings.HasPrefix(line, "|"); old {
			continue
		}
		out = append(out, line)
		if areas, ok := strings.CutPrefix(line, "<!-- rules: "); ok {
			out = append(out, tableOf(strings.Fields(strings.TrimSuffix(areas, " -->")), class)...)
			old = true
		}
	}
	return strings.Join(out, "\n")
}

// tableOfNeeds lists the rules by the logs that they need.
func tableOfNeeds() []string {
	var needs []checks.Need
	rules := map[checks.Need][]string{}
	for _, r := range checks.Rules() {
		for _, n := range r.Needs {
			needs, rules[n] = xslices.AppendNew(needs, n), append(rules[n], r.Code)
		}
	}
	rows := []string{"| need | rules |", "|---|---|"}
	for _, n := range needs {
		state, log, _ := strings.Cut(n.String(), " ")
		rows = append(rows, fmt.Sprintf("| %s `%s` | %s |", state, log, strings.Join(rules[n], ", ")))
	}
	return rows
}

// tableOfWeaknesses lists what each weakness does, or which rules it excuses.
func tableOfWeaknesses(excuses bool) []string {
	rows := []string{"| weakness | in Kafka | what helps |", "|---|---|---|"}
	if excuses {
		rows = []string{"| weakness | excused rules, and where |", "|---|---|"}
	}
	var previous []weakness.Excuse
	for _, w := range weakness.All() {
		if !excuses {
			rows = append(rows, fmt.Sprintf("| %s | %s | %s |", strings.TrimSuffix(fmt.Sprintf("`%s` (%s)", w.Kind, w.Case), " ()"), strings.TrimSuffix(w.Effect+" ("+w.Issue+")", " ()"), w.Helps))
			continue
		}
		if w.Excuses == nil {
			continue
		}
		where := xslices.Map(w.Excuses, func(e weakness.Excuse) string { return fmt.Sprintf("%s: %s", e.Scope, strings.Join(e.Rules, ", ")) })
		if reflect.DeepEqual(w.Excuses, previous) {
			where = []string{"the same"}
		}
		rows, previous = append(rows, fmt.Sprintf("| `%s` | %s |", w.Kind, strings.Join(where, "; "))), w.Excuses
	}
	return rows
}

func tableOf(areas []string, class checks.Class) []string {
	rows := []string{"| violation | what must hold |", "|---|---|"}
	switch {
	case areas[0] == "needs":
		return tableOfNeeds()
	case areas[0] == "weaknesses" || areas[0] == "excuses":
		return tableOfWeaknesses(areas[0] == "excuses")
	case areas[0] == string(checks.AreaRun):
		rows[0] = "| result | meaning |"
	case class == checks.Difference:
		rows = []string{"| violation | what must hold | source |", "|---|---|---|"}
	}
	for _, r := range checks.Rules() {
		if r.Class != class || !slices.Contains(areas, string(r.Area)) {
			continue
		}
		row := fmt.Sprintf("| **%s** %s | %s |", r.Code, r.Name, r.Promise)
		if class == checks.Difference {
			row += fmt.Sprintf(" %s |", cmp.Or(r.Source, "—"))
		}
		rows = append(rows, row)
	}
	return rows
}

// The table has every rule that a run checks, and no other.
func TestEveryCheckedRuleIsInTheTable(t *testing.T) {
	checked := checkedRules()
	if len(checked) < 30 {
		t.Fatalf("the panel knows only the rules %v", checked)
	}
	var listed []string
	for _, r := range checks.Rules() {
		if r.Area != checks.AreaRun {
			listed = append(listed, r.Code)
		}
	}
	checked = slices.Compact(slices.Sorted(slices.Values(checked))) // two checkers may share a rule
	slices.Sort(listed)
	if !slices.Equal(checked, listed) {
		t.Errorf("runs check the rules %v, the table has %v", checked, listed)
	}
}

// checkedRules are the rules that a whole run can evaluate.
func checkedRules() []string {
	p := all.New(checks.Config{})
	p.AddAccess(access.New(access.Config{}))
	p.StartModels(nil)
	p.OnFact(0, 1, 1, view.TxnCoordinatorState{}) // the rules of coordinators are registered with the first coordinator
	p.OnFault(&checks.FaultEvent{Kind: checks.HealAll}, nil)
	p.Observe(&liveness.View{Groups: []liveness.Group{{}}})
	p.StartMinority(1, liveness.Outage{})
	p.Background().Observe(1, nil, true)
	p.Background().OnRestart(1, &all.Restart{})
	p.Background().OnRetries(0, 0, "", "")
	h := &history.History{} // the rules of transactions and groups are registered if the history has one
	h.Add(history.Event{Kind: history.TxnBegun, Txn: 1})
	h.Add(history.Event{Kind: history.Assigned, Group: 1})
	var rules []string
	for _, e := range append(p.End(all.End{History: h, Quiescent: true, Shares: &all.Shares{}}).Evaluations, responses.New(responses.Config{}).Findings().Evaluations()...) {
		rules = append(rules, e.Rule)
	}
	for _, e := range all.CheckHistory(h, checks.Allowances{Described: true}).Evaluations {
		rules = xslices.AppendNew(rules, e.Rule)
	}
	ensemble, _ := znodes.Check(&znodes.History{}, nil, 0)
	for _, e := range ensemble.Evaluations() {
		rules = append(rules, e.Rule)
	}
	return rules
}
