package internal_test

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"trial/sim/linux"
	"trial/sim/page"
	"trial/sim/service/promise"
	"trial/sim/service/spec"
	"trial/sim/testkit/trytest"
	"trial/try/internal/report"
	"trial/try/internal/ruling"
)

func TestReportsAndPagesKeepTheirStructure(t *testing.T) {
	t.Setenv("PASSWORD", "sesame")
	t.Setenv("TOKEN", "fail")
	var before, want bytes.Buffer
	_, _ = page.Timeline(&before, []byte(`{"sesame":["a\nsesame"]}`)), page.Timeline(&want, []byte(`{"sesame":["a\n[hidden PASSWORD]"]}`))
	dir := filepath.Join(t.TempDir(), "sesame")
	run := failedAt(ruling.Failure{Failure: promise.Failure{Promise: keptPromise, Headline: "a sesame"}, Suspect: []string{"db"}})
	run.Seed, run.Output = 1<<63+1, []linux.Line{{Machine: "db", Stream: 1, Text: "TOKEN=fail"}}
	run.Timeline = func(string, string) ([]byte, error) { return before.Bytes(), nil }
	rep := sketchWith(t, "none", report.Options{Artifacts: dir})
	trytest.Must(0, rep.Conclude(&run))
	if rep.Verdict != report.Fail || rep.Failure != "a [hidden PASSWORD]" || !strings.HasSuffix(rep.Output[0], " TOKEN=[hidden TOKEN]") || rep.Seed != run.Seed || rep.Artifacts["output"] != report.OutputIn(dir) {
		t.Errorf("%+v", rep.Report)
	}
	if trytest.ReadText(t, rep.Artifacts["timeline"]) != want.String() {
		t.Error("the page is not the one without the secret")
	}
}

func TestARecordConfirmsNoGuess(t *testing.T) {
	t.Setenv("INHERITED_PASSWORD", "sunshine")
	t.Setenv("INNOCENT", "hunter2")
	t.Setenv("MODE", "fast")
	dir := t.TempDir()
	self, _ := os.Executable()
	for name, text := range map[string]string{".env": "A_TOKEN=of-dot-env", "app.vars": "B_TOKEN=of-env-file", "trial.yaml": "load: {topic: orders}\n" +
		"services: {app: {command: ['" + self + "'], env_file: app.vars, environment: {COPY: $INHERITED_PASSWORD}}}"} {
		err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o666)
		if err != nil {
			t.Fatal(err)
		}
	}
	s, err := spec.ReadFile(filepath.Join(dir, "trial.yaml"))
	if err == nil {
		err = s.Complete()
	}
	if err != nil {
		t.Fatal(err)
	}
	vars := filepath.Join(s.Dir, "app.vars")
	tr, o := report.New(s, report.Options{Artifacts: t.TempDir()}), new(failedAt(ruling.Failure{}))
	o.Files = []string{vars, filepath.Join(s.Dir, ".env")}
	trytest.Must(0, tr.Conclude(o))
	record := trytest.Must(report.ReadRecord(tr.Artifacts["run"]))
	for _, name := range []string{"INHERITED_PASSWORD", "INNOCENT", "COPY", "A_TOKEN", "B_TOKEN"} {
		if record.Environment[name] != spec.NotRecorded {
			t.Errorf("%s is recorded as %q", name, record.Environment[name])
		}
	}
	if record.Files[o.Files[0]] != spec.NotRecorded || record.Files[o.Files[1]] != spec.NotRecorded || record.Environment["MODE"] != spec.Checksum(strings.NewReader("fast"))[:4] {
		t.Errorf("files %v, MODE %q", record.Files, record.Environment["MODE"])
	}
	if got := s.Redaction.Text("sunshine of-dot-env of-env-file"); strings.Count(got, "[hidden ") != 3 {
		t.Error(got)
	}

	record.Format, record.Hash, record.Environment, record.Files[vars] = 1, "0x1", s.RecordVariables(1), "0123456789abcdef"
	t.Setenv("INNOCENT", "hunter3")
	if lines := noteTexts(comparedWith(t, s, record, o)); len(lines) != 2 || lines[1] != "these variables differ: INNOCENT" {
		t.Errorf("beside a record of format 1: %q", lines)
	}
}
