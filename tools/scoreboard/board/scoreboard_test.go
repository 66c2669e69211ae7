//go:build unix

package board

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

const (
	passing = `{"verdict":"pass","runs":[{"rounds":1,"situation":"kill"}],"situations":[{"family":"replica-ends","name":"kill"}]}`
	warning = `{"verdict":"pass","runs":[],
		"situations":[{"family":"odd-input","name":"tombstone","replay":"simrun try"}]}`
	failing = `{"verdict":"fail","headline":"lost\u001b","runs":[{"rounds":4},{"rounds":1,"situation":"kill","failed":true}],
		"situations":[{"family":"odd-input","name":"tombstone","replay":"simrun try"},{"family":"replica-ends","name":"kill"}]}`
	failingAtRandom = `{"verdict":"fail","runs":[{"rounds":4,"failed":true}]}`
	notWorking      = `{"verdict":"broken","runs":[{"failed":true}]}`
	crashing        = `{"verdict":"broken","broken":{"kind":"not-working","code":"exits-at-each-start"},"runs":[{"failed":true}],
		"output":["ImportError: it never closes"]}`
	cutAtStart = `{"verdict":"stuck","budgetEnded":true,"runs":[{"records":5,"interrupted":true}]}`
	cutLater   = `{"verdict":"stuck","budgetEnded":true,"runs":[{"rounds":1,"records":20}]}`
)

// printing returns a folder with a service whose script prints the reports, and logs its arguments.
func printing(t *testing.T, faulty, twin string) string {
	t.Setenv("SIMRUN", "sh")
	root := t.TempDir()
	folder := filepath.Join(root, "a set", "shop")
	err := os.MkdirAll(folder, 0o777)
	if err != nil {
		t.Fatal(err)
	}
	for name, text := range map[string]string{"0": faulty, "1": twin, script: `echo "$@" >>../../calls; cat $FIXED`} {
		err = os.WriteFile(filepath.Join(folder, name), []byte(text), 0o666)
		if err != nil {
			t.Fatal(err)
		}
	}
	return root
}

func board(t *testing.T, args ...string) (string, int) {
	var out strings.Builder
	status := Run(t.Context(), args, &out, &out)
	return out.String(), status
}

func TestRows(t *testing.T) {
	for name, c := range map[string]struct {
		faulty, twin, want string
		status             int
	}{
		"a failure after a warning": {failing, passing, `shop +found +2 .* passes .* kill\n(?s).*replica-ends +1 +1.*1 found`, 0},
		"random rounds":             {failingAtRandom, passing, `found +1 .* random rounds`, 0},
		"a warning":                 {warning, passing, `warned +- .* tombstone`, 0},
		"a warning of both":         {warning, warning, `shop +missed`, 0},
		"a failure of both":         {failing, failing, `both fail .* FAILS (?s).*twin: kill: lost\\x1b.* 0 found`, 1},
		"a broken set-up":           {notWorking, notWorking, `shop +can't run `, 1},
		"a mistake without faults":  {notWorking, passing, `found +0 .* without faults`, 0},
		"an incomplete twin":        {failing, `{"verdict":"pass","shortfalls":["x"]}`, `0 pass, 1 are incomplete`, 0},
		"no report":                 {"", passing, `can't run .*\n  no report`, 1},
		"a stuck twin":              {failing, cutLater, `found .* no verdict .*\n  twin: stuck`, 1},
		"a crash at start-up":       {crashing, passing, `can't run (?s).*ImportError.*\n0 mistakes`, 1},
		"a crashing twin":           {failing, crashing, `can't run .* can't run (?s).*\n0 mistakes`, 1},
	} {
		out, status := board(t, printing(t, c.faulty, c.twin))
		if status != c.status || !regexp.MustCompile(c.want).MatchString(out) {
			t.Errorf("%s: status %d, want %d and %s in\n%s", name, status, c.status, c.want, out)
		}
	}
}

func TestAWarningAlwaysNeedsTheTwin(t *testing.T) {
	out, _ := board(t, "-twins=false", printing(t, warning, warning))
	if !strings.Contains(out, "1 missed") {
		t.Error(out)
	}
}

func TestOnlyReportsOfTheSameSetupAreReused(t *testing.T) {
	root, out := printing(t, failing, passing), t.TempDir()
	for _, c := range []struct {
		simrun string
		args   []string
		calls  int
	}{
		{"sh", []string{"-twins=false", root}, 1},
		{"sh", []string{root, root}, 2},
		{"cat", []string{root}, 4},
		{"cat", []string{root, "--", "--seed", "2"}, 6},
	} {
		t.Setenv("SIMRUN", c.simrun)
		text, _ := board(t, append([]string{"-out", out}, c.args...)...)
		calls, _ := os.ReadFile(filepath.Join(root, "calls"))
		if strings.Count(string(calls), "\n") != c.calls || !strings.Contains(text, "1 found") {
			t.Fatalf("%q: want %d calls and a find, got\n%s%s", c.args, c.calls, calls, text)
		}
	}
	text, _ := board(t, "-out", out, printing(t, failing, passing))
	changed, _ := board(t, "-out", out, printing(t, passing, passing))
	if !strings.Contains(changed, "1 missed") {
		t.Errorf("a changed service has the report of before:\n%s%s", text, changed)
	}
}

func TestWrongArguments(t *testing.T) {
	for want, args := range map[string][]string{
		"name a folder":  nil,
		"is no folder":   {printing(t, "", ""), "--seed"},
		"has no service": {t.TempDir()},
		"the same name":  {printing(t, "", ""), printing(t, "", "")},
	} {
		out, status := board(t, args...)
		if status != 2 || !strings.Contains(out, want) {
			t.Errorf("%q: status %d, want 2 and %q in %s", args, status, want, out)
		}
	}
}
