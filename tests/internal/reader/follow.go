package reader

import (
	"bufio"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"trial/sim/testkit/trytest"
	"trial/tests/internal/suite"
)

// allTests is the only command of a page that does not run here. It is a step of .ci/run.
const allTests = "go test ./..."

// randomSeeds begins the command of a page that tries many fresh seeds.
const randomSeeds = "SIM_SEED=random SIM_RUNS=1000"

// firstRun ends the first command of the README. A step of .ci/run has more seeds.
const firstRun = "./simrun run"

// FollowWithApplication follows the last section of docs/start/go.md in an old project with a workspace and a vendor folder, whose files must not change.
func FollowWithApplication(t *testing.T) {
	r := New(t)
	for _, command := range []string{
		"mkdir -p ../shop/cmd && cp -r " + readmeService + "/fixed ../shop/cmd/billing && cd ../shop",
		`printf 'module shop\ngo 1.21\nrequire github.com/twmb/franz-go v1.18.1\n' >go.mod && go mod tidy && go work init . && go work vendor`,
		`sha256sum go.* >../sums && export TRIAL_CACHE="$PWD/../cache"`,
	} {
		r.expect(t, step{command: command})
	}
	r.follow(t, suite.Path("docs/start/go.md"), true)
	r.expect(t, step{command: `sha256sum -c ../sums && go version -m "$TRIAL_CACHE"/go/*/watched-*/billing | grep 'franz-go.v1.18.1'`})
}

// ofApplication matches the section of docs/start/go.md that begins in the reader's project, and not in the clone.
var ofApplication = regexp.MustCompile("(?s)## Your own application.*?\n## ")

// Follow does the steps of a page that begin in the clone. The commands with a report are the subtests failure, test and pass.
func (r *Reader) Follow(t *testing.T, file string) { r.follow(t, file, false) }

// FollowAfterREADME follows the README, and then some pages that go on in its module.
func (r *Reader) FollowAfterREADME(t *testing.T, pages ...string) {
	r.Follow(t, suite.Path("README.md"))
	r.expect(t, step{command: "cd ../kafkatest"})
	for _, page := range pages {
		r.Follow(t, suite.Path(page))
	}
}

// follow does the steps of a page in that section, or else all others.
func (r *Reader) follow(t *testing.T, file string, inApplication bool) {
	page := string(trytest.Must(os.ReadFile(file)))
	blank := func(text string) string { return strings.Repeat("\n", len(text)) } // the quotes keep their positions
	selected := ofApplication.ReplaceAllStringFunc(page, blank)
	if inApplication {
		at := ofApplication.FindStringIndex(page)
		selected = blank(page[:at[0]]) + page[at[0]:at[1]]
	}
	fresh, growth, updates := page, 0, os.Getenv("UPDATE_GOLDEN") != ""
	for _, s := range stepsOf(selected) {
		switch {
		case s.appends:
			name := filepath.Join(r.dir, s.file)
			r.save(name, string(trytest.Must(os.ReadFile(name)))+"\n"+s.text)
		case s.file != "":
			r.save(filepath.Join(r.dir, s.file), s.text)
		case s.command == "":
			r.change(t, s)
		case s.command == allTests:
		case r.Quick && strings.Contains(s.command, randomSeeds): // a failure of CI must repeat
			r.expect(t, step{command: strings.Replace(s.command, randomSeeds, "SIM_SEED=fixed SIM_RUNS=3", 1)})
		case r.Quick && strings.HasSuffix(s.command, firstRun):
			r.expect(t, step{command: fmt.Sprint(s.command, " --seeds ", fewSeeds)})
		case strings.HasPrefix(s.quote, goFailure):
			t.Run("replay", func(t *testing.T) { r.expectGoFailure(t, s, file) })
		case s.quote == "" && !s.fails:
			r.expect(t, s)
		default:
			t.Run(subtest(s), func(t *testing.T) {
				output := r.expect(t, s)
				if s.quote != "" && updates {
					quote, at := requoted(s.quote, r.asPrinted(output)), s.at+growth
					fresh, growth = fresh[:at]+quote+fresh[at+len(s.quote):], growth+len(quote)-len(s.quote)
					trytest.Must(0, os.WriteFile(file, []byte(fresh), 0o666))
				} else if parts := missing(s.quote, output); len(parts) > 0 {
					t.Errorf("%s does not print %q:\n%s", s.command, parts, output)
				}
			})
		}
	}
}

// goFailure begins the output of a failed test of simtest.Run.
const goFailure = "--- FAIL: "

var replayLine = regexp.MustCompile(`replay: (.*)`)

// expectGoFailure compares a whole quote, because simulated clients do the same on every computer. Its replay line must repeat the
// lines before the list of faults.
func (r *Reader) expectGoFailure(t *testing.T, s step, file string) {
	output := shrinkProgress.ReplaceAllString(r.expect(t, s), "")
	if os.Getenv("UPDATE_GOLDEN") != "" {
		s.quote = quoted{doc: trytest.Must(filepath.Rel(suite.Path(), file)), cmd: s.command, output: s.quote}.update(t, output)
	}
	if part := unlike(s.quote, output); part != "" {
		t.Fatalf("%s does not print, or not there:\n%s\nIt prints:\n%s", s.command, part, output)
	}
	s.command = replayLine.FindStringSubmatch(s.quote)[1]
	story := goStory.FindStringSubmatch(output)[1]
	if again := r.expect(t, s); !strings.Contains(again, story) {
		t.Errorf("%s does not print\n%s\nIt prints:\n%s", s.command, story, again)
	}
}

func subtest(s step) string {
	switch {
	case s.quote == "":
		return "test"
	case s.fails:
		return "failure"
	}
	return "pass"
}

// Reader has a shell, which begins in a folder that stands for the clone.
type Reader struct {
	Quick bool // commands with hundreds of seeds get only a few

	in        io.Writer
	out       *bufio.Reader
	home, dir string   // the parent of the clone, and the current folder of the shell
	saved     []string // files
}

// prelude lets go commands read the checkout in place of the clone, so that they share its build cache and write nothing into it.
const prelude = `
clone=$PWD
go() {
  set -- "${@/#trial=$clone/trial=$CHECKOUT}"
  [ "$PWD" = "$clone" ] || { command go "${@/#trial=..\/..\/trial/trial=$CHECKOUT}"; return; }
  local arg last args=()
  for arg; do
    [ "$last" != -o ] || arg=$clone/$arg
    args+=("$arg") last=$arg
  done
  command go -C "$CHECKOUT" "${args[@]}"
}
`

// mavenRepository replaces the user's, which must get no artifact of a test.
var mavenRepository = filepath.Join(trytest.Must(os.UserCacheDir()), "trial", "test-repository")

// readmeService is the only folder that the clone has, because simrun builds its packages there.
const readmeService = "examples/programs/billing"

// New returns a Reader whose shell ends with the test.
func New(t *testing.T) *Reader {
	r := &Reader{home: t.TempDir()}
	r.dir = filepath.Join(r.home, "trial")
	bin := filepath.Join(r.home, "bin")
	trytest.Must(0, os.CopyFS(filepath.Join(r.dir, readmeService), os.DirFS(suite.Path(readmeService))))
	for _, file := range []string{"go.mod", "go.sum"} {
		trytest.Must(0, os.WriteFile(filepath.Join(r.dir, file), trytest.Must(os.ReadFile(suite.Path(file))), 0o666))
	}
	shell := exec.Command(suite.Tool(t, "bash"))
	shell.Dir = r.dir
	shell.Env = append(shell.Environ(), "CHECKOUT="+suite.Path(), "GOBIN="+bin, "PATH="+bin+":"+os.Getenv("PATH"),
		"MAVEN_OPTS="+os.Getenv("MAVEN_OPTS")+" -Dmaven.repo.local="+mavenRepository, "GRADLE_OPTS="+os.Getenv("GRADLE_OPTS")+" -Dorg.gradle.daemon=false",
		"TRIAL_SIMRUN=", "TRIAL_REPLAY=", "TRIAL_SUMMARY=", "SIM_SEED=", "SIM_RUNS=")
	in := trytest.Must(shell.StdinPipe())
	r.in, r.out = in, bufio.NewReader(trytest.Must(shell.StdoutPipe()))
	trytest.Must(0, shell.Start())
	t.Cleanup(func() {
		in.Close()
		_ = shell.Wait() // its status is that of the last command
	})
	trytest.Must(io.WriteString(in, prelude))
	return r
}

// HasBuilt puts a copy of simrun into the clone. If it is up to date, the reader's go build need not link it again.
func (r *Reader) HasBuilt(t *testing.T, simrun string) {
	r.expect(t, step{command: "cp '" + simrun + `' simrun && export GOFLAGS="$GOFLAGS -buildvcs=false"`})
}

// expect runs the command of a step, checks its status, and returns its output.
func (r *Reader) expect(t *testing.T, s step) string {
	begun, log := time.Now(), filepath.Join(r.home, "output")
	command := strings.ReplaceAll(s.command, "~/.m2/repository", "'"+mavenRepository+"'")
	trytest.Must(fmt.Fprintf(r.in, "{ %s\n} </dev/null >'%s' 2>&1; echo \"$? $PWD\"\n", command, log))
	status, dir, _ := strings.Cut(strings.TrimSpace(trytest.Must(r.out.ReadString('\n'))), " ")
	r.dir = dir
	output := string(trytest.Must(os.ReadFile(log)))
	if s.fails && (status != "1" || !strings.Contains(output, "FAIL: at-least-once") && !strings.HasPrefix(s.quote, goFailure)) || !s.fails && status != "0" {
		t.Fatalf("%s has the status %s, and must fail: %t\n%s", s.command, status, s.fails, output)
	}
	if !s.fails && strings.Contains(output, "warning:  ") {
		t.Errorf("%s: a corrected service has a warning", s.command)
	}
	t.Logf("%.0f s: %s\n%s", time.Since(begun).Seconds(), s.command, output)
	return output
}

// asPrinted gives the paths in an output the home folder of a reader.
func (r *Reader) asPrinted(output string) string {
	return strings.ReplaceAll(output, r.home, "/home/you")
}

func (r *Reader) save(file, text string) {
	trytest.Must(0, os.WriteFile(file, []byte(text), 0o666))
	if !slices.Contains(r.saved, file) {
		r.saved = append(r.saved, file)
	}
}

func (r *Reader) change(t *testing.T, s step) {
	for _, file := range r.saved {
		if text := string(trytest.Must(os.ReadFile(file))); strings.Count(text, s.old) == 1 {
			r.save(file, strings.Replace(text, s.old, s.new, 1))
			return
		}
	}
	t.Fatalf("no saved file has these lines exactly once:\n%s", s.old)
}
