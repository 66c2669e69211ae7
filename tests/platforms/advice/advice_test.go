// Package advice tests each piece of advice that simrun try gives about a client library: a service with the bug gets the advice, and
// the replay passes once the service follows it. Run it after a change of sim/service/blame or sim/service/known.
package advice

import (
	"encoding/json"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"trial/tests/internal/example"
	"trial/tests/internal/suite"
)

// language says how to run the services in one folder of testdata. Each service runs in a new folder below a copy of that one.
type language struct {
	folder, install string
	compile, run    string // NAME stands for the source file without its extension
}

var languages = []language{
	{"python", example.Pip + "-r requirements.txt", "", "../venv/bin/python NAME.py"},
	{"node", example.Npm, "", "node NAME.cjs"},
	{"go", "go mod download", "", "go run ."},
	{"java", "mvn -q -B dependency:copy-dependencies -DoutputDirectory=lib", "javac -J-XX:TieredStopAtLevel=1 -g -proc:none -cp '../lib/*' NAME.java", "java -cp '.:../lib/*' NAME"},
}

// report has the fields of simrun try --json that these tests read.
type report struct {
	example.Result
	Replay string
	InCode []struct{ Code, Text string }
}

// service is the folder of one case.
type service struct {
	language
	dir, file string
	correct   string // its source
}

// forEach runs a parallel subtest for each case, and installs only the languages that have one.
func forEach(t *testing.T, cases []adviceCase, test func(*testing.T, adviceCase, service)) {
	for _, l := range languages {
		own := slices.DeleteFunc(slices.Clone(cases), func(c adviceCase) bool { return !strings.HasPrefix(c.source, l.folder+"/") })
		if len(own) == 0 {
			continue
		}
		t.Run(l.folder, func(t *testing.T) {
			root := example.Build(t, "tests/platforms/advice/testdata/"+l.folder, l.install)
			for _, c := range own {
				t.Run(c.code, func(t *testing.T) {
					t.Parallel()
					source := string(example.Must(os.ReadFile("testdata/" + c.source)))
					test(t, c, service{l, example.Must(os.MkdirTemp(root, "case")), path.Base(c.source), source})
				})
			}
		})
	}
}

// write installs the correct source with some replacements, which are pairs of old and new text.
func (s service) write(t *testing.T, x scenario, replacements []string) {
	t.Helper()
	source, name := s.correct, strings.TrimSuffix(s.file, path.Ext(s.file))
	for pair := range slices.Chunk(replacements, 2) {
		if !strings.Contains(source, pair[0]) {
			t.Fatalf("%s does not contain %q", s.file, pair[0])
		}
		source = strings.Replace(source, pair[0], pair[1], 1)
	}
	trial := fmt.Sprintf("services: {app: {command: %q, replicas: 1}}\nload: {topic: orders, aborts: %v}\npromises: [%s: {topic: invoices}]\n",
		strings.ReplaceAll(s.run, "NAME", name), x == abortedRecord, x.promise)
	example.Must(0, os.WriteFile(filepath.Join(s.dir, s.file), []byte(source), 0o666))
	example.Must(0, os.WriteFile(filepath.Join(s.dir, "trial.yaml"), []byte(trial), 0o666))
	suite.Must(t, example.Command(t.Context(), t, s.dir, strings.ReplaceAll(s.compile, "NAME", name)))
}

func (s service) try(t *testing.T, command string) (r report) {
	t.Helper()
	status, stdout, stderr := suite.Run(t, example.Command(t.Context(), t, s.dir, command+" --json --jobs 1 --shrink-runs 0"))
	if err := json.Unmarshal([]byte(stdout), &r); err != nil {
		t.Fatalf("%s: exit status %d, %v\n%s%s", command, status, err, stdout, stderr)
	}
	t.Log(r.Text)
	return r
}

// fail returns the report about the service with the bug of a case.
func (s service) fail(t *testing.T, c adviceCase) report {
	t.Helper()
	s.write(t, c.scenario, c.bug)
	r := s.try(t, fmt.Sprintf("simrun try trial.yaml --faults 'brief: %s'", c.faults))
	if r.Verdict != "fail" {
		t.Fatalf("the verdict is %s", r.Verdict)
	}
	return r
}

func TestFollowingTheAdviceMakesTheReplayPass(t *testing.T) {
	forEach(t, cases, func(t *testing.T, c adviceCase, s service) {
		failed := s.fail(t, c)
		i := slices.IndexFunc(failed.InCode, func(f struct{ Code, Text string }) bool { return f.Code == c.code })
		if i < 0 || !strings.Contains(failed.InCode[i].Text, c.says) {
			t.Fatalf("no advice says %q: %+v", c.says, failed.InCode)
		}
		s.write(t, c.scenario, c.fix)
		if r := s.try(t, failed.Replay); r.Verdict != "pass" || r.Runs[0].Faults == 0 || len(r.SkippedFaults) > 0 {
			t.Errorf("after the fix the verdict is %s, and the replay skipped the faults %v", r.Verdict, r.SkippedFaults)
		}
	})
}

func TestAKnownBugReplacesAdviceThatCannotHelp(t *testing.T) {
	forEach(t, unavoidable, func(t *testing.T, c adviceCase, s service) {
		text := strings.Join(strings.Fields(s.fail(t, c).Text), " ")
		if !strings.Contains(text, c.says) || strings.Contains(text, "right:") || strings.Contains(text, "fix:") {
			t.Errorf("the report must say %q, and offer no fix", c.says)
		}
	})
}
