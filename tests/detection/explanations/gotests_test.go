package explanations

import (
	"cmp"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"trial/internal/data/xslices"
	"trial/internal/text/escape"
	"trial/sim/detruntime"
	"trial/sim/service/identity"
	"trial/sim/service/overview"
	"trial/sim/service/promise"
	"trial/tests/internal/suite"
	"trial/tests/internal/usertest"
)

// goTest runs a test of Live or of Run. A case is the variables of a replay command.
type goTest struct {
	pkg  string // of examples/services; "" for testdata/run
	test string // "" for the only test of the package
}

func live(pkg, test string) goTest { return goTest{pkg, test} }
func simulated(test string) goTest { return goTest{test: test} }

var (
	// failedSeed matches the report of a seed with random faults. The seed is enough, and its replay command has kilobytes.
	failedSeed = regexp.MustCompile(`^FAIL: \S+/(0x[0-9a-f]+) `)
	// failedScenario matches any other report, up to the variables of its replay command.
	failedScenario = regexp.MustCompile(`(?s)^FAIL: \S+/.*?\n\s*replay: (SIM_SEED=[^\n]*?) go test `)
)

func (g goTest) search(t *testing.T, b *bench, _ string) (cases []string) {
	output := usertest.Temp(t).Run(t, "SIM_SEED=fixed SEARCH=1 "+g.command(t, b)).Output
	for part := range strings.SplitSeq(output, "--- ") {
		if match := failedSeed.FindStringSubmatch(part); match != nil {
			cases = append(cases, "SIM_SEED="+match[1])
		} else if match := failedScenario.FindStringSubmatch(part); match != nil {
			cases = append(cases, match[1])
		}
	}
	// A test that injects its own faults runs its first seed twice.
	return xslices.Filter(cases, func(c string) bool {
		seed, isCalm := strings.CutSuffix(c, " SIM_SHRUNK=calm")
		return !isCalm || !slices.Contains(cases, seed)
	})
}

func (g goTest) replay(t *testing.T, b *bench, _, variables string) report {
	r := usertest.Temp(t).RunWithArtifacts(t, variables+" "+g.command(t, b), t.TempDir())
	if !r.Failed {
		return report{}
	}
	stories := r.Page(t).Stories
	// A failure that is not that of a guarantee, such as a timeout in the test function, has no cause to grade.
	i := slices.IndexFunc(stories, func(s overview.Story) bool {
		return !s.Warning && slices.Contains(identity.Symptoms, promise.Symptom(s.Kind)) && s.Kind != string(promise.NotWorking)
	})
	if i < 0 {
		return report{Text: r.Output}
	}
	return report{Failed: true, Code: string(stories[i].CauseCode), Text: r.Output}
}

// command builds the test's binary if the bench lacks it.
func (g goTest) command(t *testing.T, b *bench) string {
	b.building.Lock()
	defer b.building.Unlock()
	binary := filepath.Join(b.dir, "bin", cmp.Or(g.pkg, "run")+".test")
	_, err := os.Stat(binary)
	if err != nil && g.pkg == "" {
		suite.Must(t, exec.Command("go", "test", "-C", suite.Path(testdata, "run"), "-vet=off", "-c", "-o", binary))
	} else if err != nil {
		cmd, _, err := detruntime.Test([]string{"-C", b.examples(t), "-c", "-o", binary, "./" + g.pkg})
		usertest.Must(t, err)
		suite.Must(t, cmd)
	}
	if g.test == "" {
		return escape.ShellWord(binary)
	}
	return escape.ShellLine([]string{binary, "-test.run=^" + strings.ReplaceAll(g.test, "/", "$/^") + "$"})
}

// searchConfig is added to each package of the examples, because no variable turns off shrinking or goes on after a failure.
const searchConfig = `package %s

import (
	"os"

	"trial/sim/simtest"
)

func searchConfig(cfg simtest.Config) simtest.Config {
	cfg.KeepGoing, cfg.ShrinkRuns, cfg.RandomSeeds = os.Getenv("SEARCH") != "", -1, false
	return cfg
}
`

// examples returns a copy of the module examples/services, with searchConfig and with testdata/live as the package lossy.
func (b *bench) examples(t *testing.T) string {
	dir := filepath.Join(b.dir, "services")
	_, err := os.Stat(dir)
	if err == nil {
		return dir
	}
	usertest.Must(t, os.CopyFS(dir, os.DirFS(suite.Path("examples/services"))))
	usertest.Must(t, os.CopyFS(filepath.Join(dir, "lossy"), os.DirFS(suite.Path(testdata, "live"))))
	suite.Must(t, exec.Command("go", "mod", "edit", "-C", dir, "-replace", "trial="+suite.Path()))
	files, err := filepath.Glob(filepath.Join(dir, "*", "*_test.go"))
	usertest.Must(t, err)
	for _, file := range files {
		source := strings.ReplaceAll(usertest.Read(t, file), "simtest.Live(t, cfg,", "simtest.Live(t, searchConfig(cfg),")
		usertest.Must(t, os.WriteFile(file, []byte(source), 0o666))
		added := fmt.Appendf(nil, searchConfig, filepath.Base(filepath.Dir(file)))
		usertest.Must(t, os.WriteFile(filepath.Join(filepath.Dir(file), "search_test.go"), added, 0o666))
	}
	return dir
}
