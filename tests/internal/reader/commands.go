package reader

import (
	"context"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"

	"trial/sim/testkit/manual"
	"trial/sim/testkit/trytest"
	"trial/tests/internal/simruntest"
	"trial/tests/internal/suite"
)

const fewSeeds = 3

// RunCommands runs the commands of the manual that belong to a suite, and compares their output with the quote after them.
// The exit status must be 1 if the quote has a failure or a loss, and 0 otherwise. A command runs as written, except for this:
//
//   - "simrun" and "go run ./cmd/simrun" are the given program. The commands that it prints are changed back;
//   - a run without quoted output uses at most fewSeeds seeds, a hunt as many runs,
//     simrun matrix one seed, and simrun delivery one seed and one case of each
//     guarantee. A benchmark runs once, and a measured search for four seconds;
//   - simrun serve gets free ports and a temporary directory. The kcat commands after
//     it use these ports. Then SIGTERM stops the brokers, and later commands can use
//     their data. Consecutive commands with --node run at the same time;
//   - "go test" and "go build" run in the repository, everything else in a temporary directory with
//     its files, so that plans and traces are written there;
//   - blocks of the languages sh and console are left to [Reader.Follow].
//
// UPDATE_GOLDEN=1 updates a quote if only numbers differ. Times, counts and offsets change with every change of the engine.
func RunCommands(t *testing.T, s Suite, simrun string) {
	pages, total := manual.Pages(t, suite.Path()), 0
	for _, name := range slices.Sorted(maps.Keys(pages)) {
		list := slices.DeleteFunc(commands(name, pages[name]), func(c quoted) bool { return !c.runsIn(s) })
		if !slices.ContainsFunc(list, func(c quoted) bool { return c.suite() == s }) {
			continue
		}
		total += len(list)
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			newWorkspace(t, simrun).run(t, list)
		})
	}
	if total == 0 || s == EndToEnd && total < 15 {
		t.Errorf("only %d commands were found in README.md and docs", total)
	}
}

// workspace is a writable folder with the files of the repository. It lacks what git ignores, such as the files that the same
// commands have left there.
type workspace struct{ *simruntest.Folder }

func newWorkspace(t *testing.T, simrun string) workspace {
	w := workspace{simruntest.NewFolder(t, simrun)}
	list, _ := exec.Command("git", "-C", suite.Path(), "ls-files", "--others", "--ignored", "--exclude-standard", "--directory").Output() // an archive has no git
	ignored := strings.Split(string(list), "\n")
	for _, e := range trytest.Must(os.ReadDir(suite.Path())) {
		if !slices.Contains(ignored, e.Name()) && !slices.Contains(ignored, e.Name()+"/") {
			w.Link(e.Name(), suite.Path(e.Name()))
		}
	}
	return w
}

// run runs the commands of one page.
func (w workspace) run(t *testing.T, list []quoted) {
	var moved []string // pairs of documented data directory and real one
	for i := 0; i < len(list); i++ {
		c := list[i]
		if strings.HasPrefix(c.cmd, "kafka-") {
			c.cmd = strings.NewReplacer(moved...).Replace(c.cmd)
			w.kafka(t, c)
			continue
		}
		if !c.serves() {
			w.try(t, c)
			continue
		}
		brokers := []quoted{c} // consecutive commands with --node are brokers of one cluster
		for ; strings.Contains(c.cmd, " --node ") && i+1 < len(list) && strings.HasPrefix(list[i+1].cmd, "simrun serve --node "); i++ {
			brokers = append(brokers, list[i+1])
		}
		var clients []quoted
		for ; i+1 < len(list) && strings.HasPrefix(list[i+1].cmd, "kcat "); i++ {
			clients = append(clients, list[i+1])
		}
		if m := dataFlag.FindStringSubmatch(c.cmd); m != nil {
			moved = append([]string{m[1], t.TempDir()}, moved...)
			for k := range brokers {
				brokers[k].cmd = strings.Replace(brokers[k].cmd, m[1], moved[1], 1)
			}
		}
		w.serve(t, brokers, clients)
	}
}

var (
	huntEnd   = regexp.MustCompile(`--(seeds|for) \w+`)
	seedsFlag = regexp.MustCompile(`--seeds \d+`)
	goBuild   = regexp.MustCompile(`^go build -o (\S+) (\S+)$`)
	dataFlag  = regexp.MustCompile(`--data (\S+)`)
)

// scripts maps scripts of Apache Kafka to the classes that they run.
var scripts = map[string]string{"kafka-dump-log.sh": "org.apache.kafka.tools.DumpLogSegments"}

// kafka runs the class of an Apache Kafka script.
func (w workspace) kafka(t *testing.T, c quoted) {
	t.Helper()
	name, args, _ := strings.Cut(c.cmd, " ")
	t.Run(name, func(t *testing.T) {
		java := suite.Java(t).Args
		if strings.Contains(args, "--bootstrap-server") {
			t.Skip("it needs a running broker")
		}
		if scripts[name] == "" {
			t.Fatalf("%s:%d: nobody knows the class of %s", c.doc, c.line, name)
		}
		c.cmd = fmt.Sprintf("'%s' %s %s", strings.Join(java, "' '"), scripts[name], args)
		w.try(t, c)
	})
}

// prepare changes a command by the rules of RunCommands.
func (w workspace) prepare(ctx context.Context, c quoted) *exec.Cmd {
	line := goRun.ReplaceAllString(c.cmd, "simrun")
	words := strings.Fields(line)
	if words[0] == "simrun" && c.output == "" && (len(words) == 1 || words[1] == "run" && !strings.Contains(line, "--cluster")) {
		line = seedsFlag.ReplaceAllString(line, "") + fmt.Sprintf(" --seeds %d", fewSeeds)
	}
	if len(words) > 1 && words[1] == "hunt" {
		line = huntEnd.ReplaceAllString(line, "") + fmt.Sprintf(" --seeds %d", fewSeeds)
	}
	if len(words) > 1 && words[1] == "matrix" && !strings.Contains(line, "--seeds") {
		line += " --seeds 1"
	}
	if len(words) == 2 && words[1] == "delivery" {
		line += " --seeds 1 --only at-most-once/power,at-least-once/consumer-killed,exactly-once/consumer-killed"
	}
	line = strings.NewReplacer("-benchtime 3x", "-benchtime 1x", "SIM_SECONDS=40", "SIM_SECONDS=4").Replace(line)
	if built := goBuild.FindStringSubmatch(line); built != nil {
		line = fmt.Sprintf("go build -C '%s' -o '%s' %s", suite.Path(), w.Path(built[1]), built[2]) // shares the build cache
	}
	cmd := w.Command(ctx, line)
	if strings.Contains(line, "go test ") {
		cmd.Dir = suite.Path()
	}
	return cmd
}

func (w workspace) try(t *testing.T, c quoted) {
	t.Helper()
	cmd := w.prepare(t.Context(), c)
	cmd.Args[2] = "exec 2>&1; " + cmd.Args[2] // a quote has both outputs in their order
	code, out, _ := simruntest.Timed(t, cmd)
	text := c.asQuoted(out)
	if want := c.status(); code != want {
		t.Errorf("%s:%d: %s\nexits %d, want %d; it says\n%s", c.doc, c.line, c.cmd, code, want, trytest.Tail(text))
	}
	if os.Getenv("UPDATE_GOLDEN") != "" {
		c.output = c.update(t, text)
	}
	if missing := unlike(c.output, text); missing != "" {
		t.Errorf("%s:%d: %s\ndoes not print, or not there:\n%s\nIt prints:\n%s", c.doc, c.line, c.cmd, missing, trytest.Tail(text))
	}
}
