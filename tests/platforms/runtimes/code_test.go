//go:build linux && (amd64 || arm64)

package runtimes

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"trial/sim/cluster/run"
	"trial/sim/linux"
	"trial/sim/linux/supervisor"
	"trial/tests/internal/example"
	"trial/tests/internal/suite"
)

// shop is a run of a program in testdata.
type shop struct {
	*linux.World
	t      *testing.T
	live   *run.Live
	m      *linux.Machine
	file   string
	source string
	first  []string // the texts that OnCode has got
}

// shops has each way to start a program in testdata. The shell replaces the variables that load the agents, or adds to their front.
var shops = []struct{ name, tool, from, file, command string }{
	{"script", "python3", "shop.py", "shop.py", "PYTHONPATH=lib exec $0 ./shop.py $1"},
	{"module", "python3", "shop.py", "shop.py", "PYTHONPATH=lib${PYTHONPATH:+:$PYTHONPATH} exec $0 -m shop $1"},
	{"CommonJS", "node", "shop.js", "shop.cjs", "NODE_OPTIONS=--title=shop exec $0 --expose-gc shop.cjs $1"},
	{"ESM", "node", "shop.js", "shop.mjs", "exec $0 --expose-gc shop.mjs $1"},
}

func eachShop(t *testing.T, test func(t *testing.T, start func(mode string, code *linux.CodeSetting) *shop)) {
	for _, c := range shops {
		t.Run(c.name, func(t *testing.T) {
			tool, dir := suite.Tool(t, c.tool), t.TempDir()
			if c.tool == "python3" {
				tool = example.Python(t)
			}
			source := string(example.Must(os.ReadFile("testdata/" + c.from)))
			example.Must(0, os.MkdirAll(dir+"/lib/vendored-1.dist-info", 0o777))
			for name, text := range map[string]string{c.file: source, "lib/vendored.py": "name = 'v'", "lib/sitecustomize.py": "import sys; sys.customized = 1",
				"lib/vendored-1.dist-info/RECORD": "vendored.py,,\nsitecustomize.py,,\n"} {
				example.Must(0, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o666))
			}
			test(t, func(mode string, code *linux.CodeSetting) *shop {
				x := openShop(t, nil, c.file, source)
				t.Cleanup(x.Close)
				x.m = x.add("app", dir, code, "sh", "-c", c.command, tool, mode)
				return x
			})
		})
	}
}

// openShop returns a world with the topics of a shop, and no machine.
func openShop(t *testing.T, b *supervisor.Branch, file, source string) *shop {
	x := &shop{t: t, file: file, source: source}
	x.World, x.live = example.OpenWorld(b)
	x.OnCode = func(_ *linux.Machine, l linux.CodeLine) { x.first = append(x.first, l.Text) }
	return x
}

// add starts a command on a new machine.
func (x *shop) add(name, dir string, code *linux.CodeSetting, command ...string) *linux.Machine {
	s := &linux.Service{Name: name, Names: []string{name}, Dir: dir, Code: code, Restart: linux.Never,
		Command: func(m *linux.Machine) ([]string, []string) { return command, m.Environment() }}
	example.Must(0, x.Add(s))
	return s.Machines()[0]
}

func (x *shop) runFor(d time.Duration) { example.Must(0, x.Run(x.Now()+d)) }

// line returns the number of the line with a comment.
func (x *shop) line(comment string) int {
	return 1 + slices.IndexFunc(strings.Split(x.source, "\n"), func(l string) bool { return strings.HasSuffix(l, " "+comment) })
}

func (x *shop) text(comment string) string { return fmt.Sprint(x.file, ":", x.line(comment)) }

func (x *shop) output() (text string) {
	for _, l := range x.Output {
		text += l.Text + "\n"
	}
	return text
}

func (x *shop) event(kind linux.CodeEventKind, comment string) linux.CodeEvent {
	x.t.Helper()
	i := slices.IndexFunc(x.CodeEvents(), func(e linux.CodeEvent) bool {
		return e.Kind == kind && (comment == "" || e.Place.Line == x.line(comment))
	})
	if i < 0 {
		x.t.Fatalf("no event of kind %d at %q; the notes are %q, and the output is\n%s", kind, comment, x.Uninstrumented(), x.output())
	}
	return x.CodeEvents()[i]
}

// mostEvents is the number of events after which a world mutes a line.
const mostEvents = 1000

func TestWatchingTellsWhatTheCodeDoesAndChangesNoOutput(t *testing.T) {
	eachShop(t, func(t *testing.T, start func(string, *linux.CodeSetting) *shop) {
		plain, x := start("end", nil), start("end", &linux.CodeSetting{})
		plain.runFor(time.Second)
		x.runFor(time.Second)
		if x.output() != plain.output() || !strings.Contains(x.output(), "exit status 1") || plain.m.Watched() {
			t.Errorf("with the agent the output is\n%s\nand without it\n%s", x.output(), plain.output())
		}
		if e := x.event(linux.Caught, "swallows"); e.Raised != nil || e.Error.Message != "bad order" || e.Error.Frames[0].Line != x.line("raises") || !strings.Contains(e.Values, "rec-3") {
			t.Errorf("%+v with %+v", e, e.Error)
		}
		if e := x.event(linux.Called, "commits"); e.Call != "consumer.commit" || e.Place.Function != "work" || len(e.Frames) < 2 {
			t.Errorf("%+v", e)
		}
		if x.event(linux.Caught, "rethrows").Raised == nil || x.event(linux.Caught, "often").Raised != nil || len(x.CodeEvents()) > mostEvents+25 {
			t.Errorf("a handler has a wrong end, or %d events are too many", len(x.CodeEvents()))
		}
		x.event(linux.Muted, "often")
		if last := x.CodeEvents()[len(x.CodeEvents())-1]; last.Kind != linux.Uncaught || last.Ends != "process" {
			t.Errorf("the last event is %+v", last)
		}
		files := x.m.CodeFiles()
		lines := x.Coverage()["app"][files[0]]
		if len(files) != 1 || !lines[x.line("swallows")].Handled || !lines[x.line("never")].Handler || lines[x.line("never")].Handled || lines[x.line("hangs")].Reached {
			t.Errorf("%q: %v", files, lines)
		}
		if i := slices.Index(x.first, x.text("raises")); i < 0 || slices.Contains(x.first[i+1:], x.first[i]) || string(x.m.Source(files[0])) != x.source {
			t.Errorf("the first hits are %q, or the source differs", x.first)
		}
	})
}

func TestALineIsAMomentAndStacksShowWhereTheCodeWaits(t *testing.T) {
	eachShop(t, func(t *testing.T, start func(string, *linux.CodeSetting) *shop) {
		x := start("go", &linux.CodeSetting{})
		x.runFor(1500 * time.Millisecond)
		example.Must(0, x.live.Fault("stall app before line "+x.text("commits")+" for 3s"))
		x.runFor(3 * time.Second)
		_, stalled, _ := strings.Cut(x.output(), "stalls for 3s\n")
		if !strings.Contains(x.output(), "done 1") || strings.Contains(x.output(), "done 2") || x.file == "shop.py" && strings.Count(stalled, "tick") < 4 {
			t.Errorf("only the thread at the line must wait:\n%s", x.output())
		}
		example.Must(0, x.live.Fault("kill app before line "+x.text("swallows")+" for 1s"))
		x.runFor(2 * time.Second)
		if !strings.Contains(x.output(), "done 2\n") || strings.Contains(x.output(), "done 3") || x.m.Running() {
			t.Errorf("the kill must come in the handler:\n%s", x.output())
		}
		example.Must(0, x.live.Fault("kill app before line "+x.text("commits")+" for 1s"))
		x.runFor(15 * time.Second)
		if x.m.Starts != 3 || strings.Count(x.output(), "done 0") != 2 {
			t.Errorf("the second kill must come just after the restart:\n%s", x.output())
		}
		for text, want := range map[string]string{x.text("commits"): "<nil>", "hop.py:1": "no file hop.py", x.file + ":999": "no statement begins at line 999"} {
			if got := fmt.Sprint(x.m.CheckLine(text)); !strings.Contains(got, want) {
				t.Errorf("%s: %s", text, got)
			}
		}
		x.Freeze()
		if dumps := x.m.Stacks(); len(dumps) != 1 || !strings.Contains(dumps[0].Text, fmt.Sprintf(`%s", line %d in `, x.file, x.line("hangs"))) {
			t.Errorf("%+v", dumps)
		}
	})
}

// The program makes two requests: one just before a try, and one in its first line.
func TestAgentsTellWhichLinesAHandlerGuards(t *testing.T) {
	eachShop(t, func(t *testing.T, start func(string, *linux.CodeSetting) *shop) {
		x := start("call", &linux.CodeSetting{})
		x.add("store", t.TempDir(), nil, suite.Tool(t, "node"), "-e", "http.createServer((_, response) => response.end()).listen(8080)")
		var got []string
		x.OnGuarded = func(_ *linux.Machine, g linux.Guarded) { got = append(got, g.Line, g.Handler) }
		x.runFor(5 * time.Second)
		within := []string{fmt.Sprint(x.file, ":", x.line("guarded")-1), x.text("guarded")}
		if len(got) != 2 || !slices.Contains(within, got[0]) || got[1] != x.text("guards") {
			t.Errorf("the lines and their handlers are %q, want one of %q and %s\n%s", got, within, x.text("guards"), x.output())
		}
	})
}
