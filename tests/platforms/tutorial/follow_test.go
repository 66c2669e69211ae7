package tutorial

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

	"trial/internal/testkit/tier"
)

const root = "../../.."

// allTests is the only command of a page that does not run here. It is a step of .ci/run.
const allTests = "go test ./..."

const tryCommand = "simrun try "

// The commands with a report are the subtests failure, test and pass. A pass of simrun try first has the subtest quick, with the
// quick list of situations. Such a pass and a test run in one of three turns. -skip '//pass' leaves out the whole trials.
func TestAReaderFollows(t *testing.T) {
	tier.Part(t, "tutorial", "it installs packages of other languages, and runs whole trials")
	pages := must(filepath.Glob(filepath.Join(root, "docs/start/*.md")))
	if len(pages) < 4 {
		t.Fatalf("docs/start has only the pages %q", pages)
	}
	for _, file := range append(pages, filepath.Join(root, "README.md")) {
		t.Run(strings.TrimSuffix(filepath.Base(file), ".md"), func(t *testing.T) { newReader(t).follow(t, file, false) })
	}
	t.Run("application", followWithApplication)
}

// followWithApplication follows the README in an old project with a workspace and a vendor folder, whose files must not change.
func followWithApplication(t *testing.T) {
	r := newReader(t)
	for _, command := range []string{
		"mkdir -p ../shop/cmd && cp -r " + readmeService + " ../shop/cmd/billing && cd ../shop",
		`printf 'module shop\ngo 1.21\nrequire github.com/twmb/franz-go v1.18.1\n' >go.mod && go mod tidy && go work init . && go work vendor`,
		`sha256sum go.* >../sums && export TRIAL_CACHE="$PWD/../cache"`,
	} {
		r.expect(t, step{command: command})
	}
	r.follow(t, filepath.Join(root, "README.md"), true)
	r.expect(t, step{command: `sha256sum -c ../sums && go version -m "$TRIAL_CACHE"/go/*/watched-*/billing | grep 'franz-go.v1.18.1'`})
}

// ofApplication matches the section of the README that begins in the reader's project, and not in the clone.
var ofApplication = regexp.MustCompile("(?s)## In `go test`.*?\n## ")

// follow does the steps of a page in that section, or else all others.
func (r *reader) follow(t *testing.T, file string, inApplication bool) {
	page := string(must(os.ReadFile(file)))
	blank := func(text string) string { return strings.Repeat("\n", len(text)) } // the quotes keep their positions
	selected := ofApplication.ReplaceAllStringFunc(page, blank)
	if inApplication {
		at := ofApplication.FindStringIndex(page)
		selected = blank(page[:at[0]]) + page[at[0]:at[1]]
	}
	fresh, growth, updates := page, 0, os.Getenv("UPDATE_GOLDEN") != ""
	for i, s := range stepsOf(selected) {
		switch {
		case s.file != "":
			r.save(filepath.Join(r.dir, s.file), s.text)
		case s.command == "":
			r.change(t, s)
		case s.command == allTests:
		case s.quote == "" && !s.fails:
			r.expect(t, s)
		default:
			hasQuick := !s.fails && !updates && strings.Contains(s.command, tryCommand)
			if hasQuick {
				t.Run("quick", func(t *testing.T) { r.expectQuickPass(t, s) })
			}
			t.Run(subtest(s), func(t *testing.T) {
				if hasQuick || s.quote == "" {
					tier.Rotate(t, i, 3)
				}
				output := r.expect(t, s)
				if s.quote != "" && updates {
					quote, at := requoted(s.quote, r.asPrinted(output)), s.at+growth
					fresh, growth = fresh[:at]+quote+fresh[at+len(s.quote):], growth+len(quote)-len(s.quote)
					must(0, os.WriteFile(file, []byte(fresh), 0o666))
				} else if parts := missing(s.quote, output); len(parts) > 0 {
					t.Errorf("%s does not print %q:\n%s", s.command, parts, output)
				}
			})
		}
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

// reader has a shell, which begins in a folder that stands for the clone.
type reader struct {
	in        io.Writer
	out       *bufio.Reader
	home, dir string   // the parent of the clone, and the current folder of the shell
	saved     []string // files
}

// prelude lets go commands read the checkout in place of the clone, so that they share its build cache and write nothing into it.
const prelude = `
clone=$PWD
go() {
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
var mavenRepository = filepath.Join(must(os.UserCacheDir()), "trial", "test-repository")

// readmeService is the only package that the clone has, because simrun builds it there.
const readmeService = "examples/programs/billing/fixed"

func newReader(t *testing.T) *reader {
	r := &reader{home: t.TempDir()}
	r.dir = filepath.Join(r.home, "trial")
	bin := filepath.Join(r.home, "bin")
	must(0, os.CopyFS(filepath.Join(r.dir, readmeService), os.DirFS(filepath.Join(root, readmeService))))
	for _, file := range []string{"go.mod", "go.sum"} {
		must(0, os.WriteFile(filepath.Join(r.dir, file), must(os.ReadFile(filepath.Join(root, file))), 0o666))
	}
	shell := exec.Command(tier.Tool(t, "bash"))
	shell.Dir = r.dir
	shell.Env = append(shell.Environ(), "CHECKOUT="+must(filepath.Abs(root)), "GOBIN="+bin, "PATH="+bin+":"+os.Getenv("PATH"),
		"MAVEN_OPTS="+os.Getenv("MAVEN_OPTS")+" -Dmaven.repo.local="+mavenRepository, "GRADLE_OPTS="+os.Getenv("GRADLE_OPTS")+" -Dorg.gradle.daemon=false",
		"TRIAL_SIMRUN=", "TRIAL_REPLAY=", "TRIAL_SUMMARY=")
	in := must(shell.StdinPipe())
	r.in, r.out = in, bufio.NewReader(must(shell.StdoutPipe()))
	must(0, shell.Start())
	t.Cleanup(func() {
		in.Close()
		_ = shell.Wait() // its status is that of the last command
	})
	must(io.WriteString(in, prelude))
	return r
}

// expect runs the command of a step, checks its status, and returns its output.
func (r *reader) expect(t *testing.T, s step) string {
	begun, log := time.Now(), filepath.Join(r.home, "output")
	command := strings.ReplaceAll(s.command, "~/.m2/repository", "'"+mavenRepository+"'")
	must(fmt.Fprintf(r.in, "{ %s\n} </dev/null >'%s' 2>&1; echo \"$? $PWD\"\n", command, log))
	status, dir, _ := strings.Cut(strings.TrimSpace(must(r.out.ReadString('\n'))), " ")
	r.dir = dir
	output := string(must(os.ReadFile(log)))
	if s.fails && (status != "1" || !strings.Contains(output, "FAIL: at-least-once")) || !s.fails && status != "0" {
		t.Fatalf("%s has the status %s, and must fail: %t\n%s", s.command, status, s.fails, output)
	}
	if !s.fails && strings.Contains(output, "warning:  ") {
		t.Errorf("%s: a corrected service has a warning", s.command)
	}
	t.Logf("%.0f s: %s\n%s", time.Since(begun).Seconds(), s.command, output)
	return output
}

// ofWholeList matches the lines of a quoted pass that report on situations outside the quick list.
var ofWholeList = regexp.MustCompile(`(?m)^(note|waited): .*\n`)

// expectQuickPass tries only the quick list, which has the situations that find the mistakes of the pages.
func (r *reader) expectQuickPass(t *testing.T, s step) {
	s.command = strings.Replace(s.command, tryCommand, tryCommand+"--situations quick ", 1)
	parts := missing(ofWholeList.ReplaceAllString(s.quote, ""), r.expect(t, s))
	if len(parts) > 0 {
		t.Errorf("%s does not print %q", s.command, parts)
	}
}

// asPrinted gives the paths in an output the home folder of a reader.
func (r *reader) asPrinted(output string) string {
	return strings.ReplaceAll(output, r.home, "/home/you")
}

func (r *reader) save(file, text string) {
	must(0, os.WriteFile(file, []byte(text), 0o666))
	if !slices.Contains(r.saved, file) {
		r.saved = append(r.saved, file)
	}
}

func (r *reader) change(t *testing.T, s step) {
	for _, file := range r.saved {
		if text := string(must(os.ReadFile(file))); strings.Count(text, s.old) == 1 {
			r.save(file, strings.Replace(text, s.old, s.new, 1))
			return
		}
	}
	t.Fatalf("no saved file has these lines exactly once:\n%s", s.old)
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}
