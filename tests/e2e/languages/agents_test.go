//go:build linux && (amd64 || arm64)

package languages

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"golang.org/x/tools/txtar"

	"trial/internal/data/xslices"
	"trial/sim/linux"
	"trial/tests/internal/example"
	"trial/tests/internal/suite"
)

// scripts returns a folder with the programs of testdata/agents.txtar.
func scripts(t *testing.T) string {
	dir := t.TempDir()
	example.Must(0, os.CopyFS(dir, example.Must(txtar.FS(example.Must(txtar.ParseFile("testdata/agents.txtar"))))))
	return dir
}

// commandOf returns a command with the path of its interpreter.
func commandOf(t *testing.T, line string) []string {
	args := strings.Fields(line)
	if args[0] == "python" {
		return append([]string{example.Python(t), "-u"}, args[1:]...)
	}
	return append([]string{suite.Tool(t, args[0])}, args[1:]...)
}

// runScript runs a program for some seconds of virtual time. Without a setting it gets no agent.
func runScript(t *testing.T, dir string, command []string, code *linux.CodeSetting) (*linux.World, *linux.Machine, error) {
	w, _ := example.OpenWorld(nil)
	t.Cleanup(w.Close)
	s := &linux.Service{Name: "app", Names: []string{"app"}, Dir: dir, Code: code, Restart: linux.Never,
		Command: func(m *linux.Machine) ([]string, []string) { return command, m.Environment() }}
	example.Must(0, w.Add(s))
	return w, s.Machines()[0], w.Run(w.Now() + 10*time.Second)
}

func outputOf(w *linux.World) string {
	return strings.Join(xslices.Map(w.Output, func(l linux.Line) string { return l.Text }), "\n")
}

func TestInstrumentationDoesNotChangeWhatAProgramDoes(t *testing.T) {
	for _, c := range []struct {
		command string
		reached string // these files have a line with the comment "reached", which the agent must report
		leftOut string
	}{
		{"python pools.py", "pools.py", ""},
		{"python -m launcher", "launched.py", ""},
		{"python lazy.py", "lazy.py", ""},
		{"python -X lazy_imports=all all_lazy.py", "all_lazy.py", ""},
		{"python syntax.py", "syntax.py", ""},
		{"python interpreters.py", "interpreters.py", "code in subinterpreters"},
		{"python hostile.py", "hostile.py", "launched.py"},
		{"python sandboxed.py", "sandboxed.py", "the code of python -c"},
		{"python packed.py", "packed.py", "zipped.py, compiled.pyc, noisy.py, compiled.pyc"},
		{"node workers.mjs", "workers.mjs", "quiet.mjs"},
		{"node typed.mts", "typed.mts price.ts legacy.cts reexport.cjs worker.ts", ""},
		{"node typed.cts", "typed.cts price.ts legacy.cts", ""},
		{"node --enable-source-maps minified.mjs", "mapped.ts", ""},
		{"node --env-file=options.env options.cjs", "", "node"},
		{"node --no-warnings --experimental-config-file=options.json options.cjs", "", "node"},
		{"node options.cjs in-a-child", "", "node"},
		{"node --no-warnings hooks.mjs", "price.ts legacy.cts", "worker.ts"},
	} {
		t.Run(c.command, func(t *testing.T) {
			dir, command := scripts(t), commandOf(t, c.command)
			plain, _, plainErr := runScript(t, dir, command, nil)
			w, _, err := runScript(t, dir, command, &linux.CodeSetting{})
			if got, want := outputOf(w), outputOf(plain); got != want || !strings.Contains(want, "\nend\n") || errors.Join(err, plainErr) != nil {
				t.Errorf("with the agent: %v\n%s\nwithout it: %v\n%s", err, got, plainErr, want)
			}
			for file := range strings.FieldsSeq(c.reached) {
				lines := strings.Split(string(example.Must(os.ReadFile(filepath.Join(dir, file)))), "\n")
				n := 1 + slices.IndexFunc(lines, func(l string) bool { return strings.HasSuffix(l, " reached") })
				if !w.Coverage()["app"][filepath.Join(dir, file)][n].Reached {
					t.Errorf("%s:%d was not reported", file, n)
				}
			}
			leftOut := xslices.Map(w.Uninstrumented(), func(x linux.Uninstrumented) string { return filepath.Base(x.Code) })
			if strings.Join(leftOut, ", ") != c.leftOut || len(w.Notes()) > 0 {
				t.Errorf("left out %q, want %q; the notes are %q", w.Uninstrumented(), c.leftOut, w.Notes())
			}
		})
	}
}

func TestALineFaultInUninstrumentedCodeGivesTheReason(t *testing.T) {
	_, m, _ := runScript(t, scripts(t), commandOf(t, "python packed.py"), &linux.CodeSetting{})
	for line, want := range map[string]string{"zipped.py:1": "zip archive", "compiled.py:1": "without its source", "noisy.py:1": "python -E"} {
		if err := m.CheckLine(line); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %q", line, err, want)
		}
	}
}

func TestAFailureOfAnAgentIsNotThrownIntoTheProgram(t *testing.T) {
	for _, line := range []string{"python audited.py", "node breaks.cjs"} {
		t.Run(line, func(t *testing.T) {
			w, _, err := runScript(t, scripts(t), commandOf(t, line), &linux.CodeSetting{})
			if _, ok := errors.AsType[*linux.AgentError](err); !ok || strings.Contains(outputOf(w), "Error") {
				t.Errorf("the run ends with %v, after\n%s", err, outputOf(w))
			}
		})
	}
}

// A signal handler or a C extension may raise a Python exception while the agent's code runs.
func TestAnErrorOfTheProgramPassesThroughTheAgent(t *testing.T) {
	dir := scripts(t)
	suite.Must(t, exec.Command(suite.Tool(t, "cc"), "-shared", "-fPIC", "-o", dir+"/pending.so", dir+"/pending.c"))
	for _, script := range []string{"interrupted.py", "pending.py"} {
		w, _, err := runScript(t, dir, commandOf(t, "python "+script), &linux.CodeSetting{})
		if err != nil || !strings.Contains(outputOf(w), "\nend\n") {
			t.Errorf("%s ends with %v, after\n%s", script, err, outputOf(w))
		}
	}
}

// The service is correct, and passes without the agent.
func TestAFailureOfAnAgentGivesNoVerdict(t *testing.T) {
	x := xslices.Find(example.Services, func(s *example.Service) bool { return s.Name == "Node" })
	dir := x.Build(t)
	const breaksAgent = `require("fs").readlinkSync("/run/trial/agent/{");`
	example.Must(0, os.WriteFile(filepath.Join(dir, "break.cjs"), []byte("try {"+breaksAgent+"} catch {}"), 0o666))
	r := example.Try(t, dir, "--replicas 1 --artifacts '' --faults none "+strings.Replace(x.Fixed, "node ", "node --require ./break.cjs ", 1))
	r.Expect(t, `verdict: stuck, headline: "~agent failed"`)
}

func TestACrashOfAShortScriptHasItsLineAndNoNote(t *testing.T) {
	r := example.Try(t, scripts(t), "--replicas 1 --artifacts '' --faults none --in orders --out invoices -- node throws.cjs")
	r.Expect(t, "verdict: broken, inCode: [{places: [{file: throws.cjs, line: 1}]}]")
	if strings.Contains(r.Text, "note:") {
		t.Error("the report has a note")
	}
}

func TestStacksShowWhereThreadsAndTasksWait(t *testing.T) {
	for line, want := range map[string][]string{
		"python waits.py": {"[the pool] (most recent call first):", `waits.py", line 4 in work`, `waits.py", line 6 in consume`},
		"node waits.ts":   {`waits.ts", line 3 in consume`},
	} {
		t.Run(line, func(t *testing.T) {
			w, m, err := runScript(t, scripts(t), commandOf(t, line), &linux.CodeSetting{})
			example.Must(0, err)
			w.Freeze()
			dumps := m.Stacks()
			if len(dumps) != 1 || slices.ContainsFunc(want, func(text string) bool { return !strings.Contains(dumps[0].Text, text) }) {
				t.Errorf("want %q in %+v", want, dumps)
			}
		})
	}
}

// The linter checks the agent for Python; see its ruff.toml.
func TestTheAgentForNodeHasTheSyntaxOfNode16(t *testing.T) {
	const parse = `for (const file of process.argv.slice(1)) require("internal/deps/acorn/acorn/dist/acorn").parse(fs.readFileSync(file, "utf8"), {ecmaVersion: 2021})`
	dir := suite.Path("sim/linux/agents")
	status, _, stderr := suite.Run(t, exec.Command(suite.Tool(t, "node"), "--expose-internals", "-e", parse, dir+"/agent.cjs", dir+"/rewrite.cjs"))
	if status != 0 {
		t.Error(stderr)
	}
}
