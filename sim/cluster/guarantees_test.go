package cluster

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

const (
	guarantees    = "../../docs/reference/rules.md"
	excusedChecks = "../../docs/inside/excused-checks.md"
)

// The tables of rules in these pages are generated from checks.Rules and weakness.All. UPDATE_GOLDEN=1 writes them.
func TestGuaranteesAreGenerated(t *testing.T) {
	checkRuleTables(t, guarantees)
	checkRuleTables(t, excusedChecks)
	checkRuleTables(t, "../../docs/reference/weaknesses.md")
}

func checkRuleTables(t *testing.T, page string) {
	text, err := os.ReadFile(page)
	if err != nil {
		t.Fatal(err)
	}
	want, missing := withTables(string(text))
	if page == excusedChecks && !strings.Contains(want, "<!-- rules: needs -->") {
		t.Errorf("%s lacks the line <!-- rules: needs -->", page)
	}
	if page == guarantees && len(missing) > 0 {
		t.Errorf("no place for the rules of %v: a line <!-- rules: AREA --> is missing", missing)
	}
	if want == string(text) {
		return
	}
	if os.Getenv("UPDATE_GOLDEN") == "" {
		t.Fatalf("%s differs from the table of rules; UPDATE_GOLDEN=1 go test ./sim/cluster writes it", page)
	}
	if err := os.WriteFile(page, []byte(want), 0o644); err != nil {
		t.Fatal(err)
	}
}

// withTables returns the page with the table of each area after its mark, and the areas without a mark.
func withTables(page string) (string, []checks.Area) {
	var out []string
	areas := []checks.Area{}
	for _, r := range checks.Rules() {
		if !slices.Contains(areas, r.Area) {
			areas = append(areas, r.Area)
		}
	}
	old := false // in the table that is replaced
	for line := range strings.SplitSeq(page, "\n") {
		if old = old && strings.HasPrefix(line, "|"); old {
			continue
		}
		out = append(out, line)
		if area, ok := strings.CutPrefix(line, "<!-- rules: "); ok {
			a := checks.Area(strings.TrimSuffix(area, " -->"))
			out = append(out, tableOf(a)...)
			areas = slices.DeleteFunc(areas, func(b checks.Area) bool { return a == b })
			old = true
		}
	}
	return strings.Join(out, "\n"), areas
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

func tableOf(a checks.Area) []string {
	if a == "needs" {
		return tableOfNeeds()
	}
	if a == "weaknesses" || a == "excuses" {
		return tableOfWeaknesses(a == "excuses")
	}
	rows := []string{"| rule | class | what must hold | source |", "|---|---|---|---|"}
	if a == checks.AreaRun {
		rows = []string{"| result | class | meaning |", "|---|---|---|"}
	}
	for _, r := range checks.Rules() {
		switch {
		case r.Area != a:
		case a == checks.AreaRun:
			rows = append(rows, fmt.Sprintf("| **%s** %s | %s | %s |", r.Code, r.Name, r.Class, r.Promise))
		default:
			rows = append(rows, fmt.Sprintf("| **%s** %s | %s | %s | %s |", r.Code, r.Name, r.Class, r.Promise, cmp.Or(r.Source, "—")))
		}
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
