package report

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"trial/sim/page"
	"trial/sim/service/spec"
	"trial/try/internal/world"
)

func TestReportsAndPagesKeepTheirStructure(t *testing.T) {
	t.Setenv("PASSWORD", "sesame")
	t.Setenv("TOKEN", "fail")
	rep := &Report{spec: sketch(t, "none").spec, Verdict: Fail, Failure: "a sesame", Output: []string{"TOKEN=fail"}, Seed: 1<<63 + 1, Artifacts: map[string]string{"output": "sesame/a"}}
	rep.hideSecrets()
	if rep.Verdict != Fail || rep.Failure != "a [hidden PASSWORD]" || rep.Output[0] != "TOKEN=[hidden TOKEN]" || rep.Seed != 1<<63+1 || rep.Artifacts["output"] != "sesame/a" {
		t.Errorf("%+v", rep)
	}
	var before, want bytes.Buffer
	_, _ = page.Timeline(&before, []byte(`{"sesame":["a\nsesame"]}`)), page.Timeline(&want, []byte(`{"sesame":["a\n[hidden PASSWORD]"]}`))
	if got, err := rep.safeContent(timelineFile, before.Bytes()); err != nil || !bytes.Equal(got, want.Bytes()) {
		t.Errorf("the page is not the one without the secret: %v", err)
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
	tr, o := New(s, Options{Recorded: filepath.Join(s.Dir, "run.json")}), &Run{Outcome: world.Outcome{Files: []string{vars, filepath.Join(s.Dir, ".env")}}}
	record := newRecord(s, o)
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
	old, _ := json.Marshal(record)
	if err := os.WriteFile(tr.options.Recorded, old, 0o666); err != nil {
		t.Fatal(err)
	}
	t.Setenv("INNOCENT", "hunter3")
	if lines := noteTexts(tr.compare(o)); len(lines) != 2 || lines[1] != "these variables differ: INNOCENT" {
		t.Errorf("beside a record of format 1: %q", lines)
	}
}
