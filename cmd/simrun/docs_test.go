package main

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"trial/internal/cli"
	"trial/internal/testkit/tier"
	"trial/sim/program/supervisor"
)

// The tests run every command of README.md and docs as written. The output must match
// the output that the docs quote after the command. Only these changes are made to a
// command:
//
//   - "go run ./cmd/simrun" is replaced by a binary that is built once; "simrun" is
//     replaced by a second binary, which is built with mutants. The commands that
//     simrun prints are changed back;
//   - a run without quoted output uses at most fewSeeds seeds, a hunt as many runs,
//     simrun matrix one seed, and simrun delivery one seed and one case of each
//     guarantee. A benchmark runs once, and a measured search for four seconds;
//   - simrun serve gets free ports and a temporary directory. The kcat commands after
//     it use these ports. Then SIGTERM stops the brokers, and later commands can use
//     their data. Consecutive commands with --node run at the same time;
//   - scripts of Apache Kafka and kcat run in the full tier;
//   - "go test" runs in the repository, everything else in a temporary directory with
//     its files, so that plans and traces are written there;
//   - commands in expensive run only in the full tier, commands in notRun never;
//   - blocks of the languages sh and console are left to package tests/platforms/tutorial.
//
// UPDATE_GOLDEN=1 updates the quoted output in the docs if only numbers differ. Times,
// counts and offsets change with every change of the engine.
//
// The exit status must be 1 if the quoted output contains a failure or a loss, and 0
// otherwise.
const fewSeeds = 3

// notRun lists commands that cannot run in this test, with the reason.
var notRun = map[string]string{
	"simrun try --in orders --out invoices -- java -jar billing.jar":                      "package examples/programs has a test with Java",
	"simrun try --strict --budget 3m --in orders --out invoices -- python billing.py":     "it needs the reader's service; package try/command tests these flags",
	"simrun serve --brokers 3 --topic orders:3:3 --metrics 127.0.0.1:9404":                "the port may be in use",
	"simrun ctl fail Produce --topic orders --error NOT_LEADER_OR_FOLLOWER --times 2":     "TestCtlControlsARunningCluster has a cluster",
	"simrun ctl kill leader of orders-0 for 5s":                                           "TestCtlControlsARunningCluster has a cluster",
	"simrun check --bootstrap localhost:9092 --for 5m --command-config client.properties": "package check starts its clusters",
	"simrun run --cluster my-strimzi.yaml --engine kafka:3.9.0 --only rolling-update":     "TestFilesWithZooKeeperRunOnApacheKafka has such a file",
	"simrun run --cluster docker-compose.yml --engine kafka:2.8.2":                        "TestFilesWithZooKeeperRunOnApacheKafka has such a file",
	"simrun ctl list":  "TestCtlControlsARunningCluster has a cluster",
	"simrun ctl clear": "TestCtlControlsARunningCluster has a cluster",
	"go run ./tools/release -module example.test/kafka/trial -version v0.2.0 -o /tmp/release": "the command has tests of its own",
	"go test -tags full,mutants ./seeds":                                                      "a part of .ci/full",
	"cd examples/raftkv && go test ./...":                                                     "package trialrun runs it",
	"cd examples/raftkv && go run example.com/raftkv/cmd/raftkv -bug send-before-sync":        "the command has a test of its own",
	"go run ./tools/site -o site":                                                             "compiles everything for WebAssembly; TestPlayInABrowser does it",
	"simrun play":                                                                             "it ends with Ctrl-C; the page has tests of its own",
	"cd examples/services/payments && go test":                                                "package simtest has a test for the services of examples",
	"simrun serve --config /opt/kafka/config/server.properties":                               "it needs an installation of Kafka; package host/serve tests such files",
	"SIM_PUBLISH=1 go test -tags mutants -timeout 2h -run TestFirstDetections ./sim/cluster":  "takes an hour and rewrites the measurements",
	"SIM_PUBLISH=1 go test -tags mutants -timeout 4h -run TestPublish ./sim/cluster":          "takes hours and rewrites the measurements",

	"go run ./tools/release -local": "a step of .ci/run",

	"simrun accept target/surefire-reports/trial 'present when we added the check'": "it needs the reader's project; package try/command accepts folders",

	"simrun bench": "takes minutes; bench_test.go has a short one",
	"simrun bench --engine kafka:4.4.0 --engine trial --engine trial,processes=3 --engine floor": "takes a quarter of an hour",
	"simrun bench --bootstrap kafka:9093 --command-config client.properties":                     "package bench starts its clusters",
}

// expensive lists commands that take about a minute. They run only in the full tier.
var expensive = map[string]string{
	"go test ./cmd/simrun -run xxx -bench Elections -benchtime 3x":                                             "10,000 partitions",
	"SIM_PUBLISH=1 go test -v -tags mutants -run OnlyOneRule ./sim/cluster/run":                                "a run for each mutant",
	"go test ./sim/cluster -run xxx -bench Failover":                                                           "a benchmark with a thousand partitions",
	"SIM_LONG=1 SIM_KILLS=25 go test -v -run TestNothingIsLostWhenProcessesAreKilled ./cmd/simrun":             "takes over a minute",
	"go run -tags mutants ./cmd/simrun shrink 0x1 --mode unbounded --brokers 3 --mutant REP-01 -o rep-01.plan": "about 100 runs",
}

// quoted is a command in the docs, with the output that is quoted after it.
type quoted struct {
	doc    string
	line   int
	cmd    string
	output string // "" if none is quoted
}

// begins matches the start of a line that is a command.
var begins = regexp.MustCompile(`^(\$ |simrun( |$)|([A-Z_]+=\S+ )*go (run|test|build|vet) |kcat |kafka-[a-z-]+\.sh )`)

// commands returns the commands in the code blocks of a text. If a block has lines that
// start with "$ ", these are the commands, and the lines after them are output. In
// other blocks, each line that begins like a command is one. It ends at the first two
// spaces; the text after them is a remark.
func commands(doc, text string) []quoted {
	var list []quoted
	var block []string
	start := 0
	end := func() {
		dollar := slices.ContainsFunc(block, func(s string) bool { return strings.HasPrefix(s, "$ ") })
		for i, s := range block {
			cmd, prompt := strings.CutPrefix(s, "$ ")
			switch {
			case dollar && !prompt && len(list) > 0:
				list[len(list)-1].output += s + "\n"
			case dollar == prompt && begins.MatchString(s):
				cmd, _, _ = strings.Cut(cmd, "  ")
				list = append(list, quoted{doc: doc, line: start + i + 1, cmd: cmd})
			}
		}
		block = nil
	}
	fenced, isTutorial := false, false
	for i, line := range strings.Split(text, "\n") {
		fence := strings.HasPrefix(line, "```")
		indented, deep := strings.CutPrefix(line, "    ")
		switch {
		case fence && fenced:
			end()
			fenced = false
		case fence:
			fenced, start, isTutorial = true, i+1, line == "```sh" || line == "```console"
		case fenced && isTutorial:
		case fenced:
			block = append(block, line)
		case deep:
			if block == nil {
				start = i
			}
			block = append(block, indented)
		case block != nil:
			end()
		}
	}
	return list
}

const root = "../.."

// documents returns README.md and all files below docs.
func documents(t *testing.T) map[string]string {
	t.Helper()
	docs := map[string]string{}
	for _, pattern := range []string{"README.md", "docs/*.md", "docs/start/*.md", "docs/guide/*.md", "docs/reference/*.md", "docs/inside/*.md"} {
		files, err := filepath.Glob(filepath.Join(root, pattern))
		if err != nil {
			t.Fatal(err)
		}
		for _, f := range files {
			b, err := os.ReadFile(f)
			if err != nil {
				t.Fatal(err)
			}
			rel, _ := filepath.Rel(root, f)
			docs[filepath.ToSlash(rel)] = string(b)
		}
	}
	return docs
}

func TestDocumentedCommandsPrintTheQuotedOutput(t *testing.T) {
	tier.Need(t, tier.Long, "it builds the command twice and runs all of README.md and docs")
	docs := documents(t)
	docsRunner := newDocsRunner(t)
	total := 0
	for _, doc := range sortedKeys(docs) {
		list := commands(doc, docs[doc])
		total += len(list)
		if len(list) == 0 {
			continue
		}
		t.Run(doc, func(t *testing.T) {
			t.Parallel()
			dir := docsRunner.workspace(t)
			var moved []string // pairs of documented data directory and real one
			for i := 0; i < len(list); i++ {
				c := list[i]
				if why := expensive[c.cmd]; why != "" && !tier.Is(tier.Full) {
					t.Logf("%s:%d: %s: runs only in the full tier: %s", c.doc, c.line, c.cmd, why)
					continue
				}
				if strings.Contains(c.cmd, " --engine ") {
					t.Logf("%s:%d: %s: not run: it takes minutes, and package seeds has the tests on Apache Kafka", c.doc, c.line, c.cmd)
					continue
				}
				if why := notRun[c.cmd]; why != "" {
					t.Logf("%s:%d: %s: not run: %s", c.doc, c.line, c.cmd, why)
					continue
				}
				if strings.HasPrefix(c.cmd, "kafka-") {
					c.cmd = strings.NewReplacer(moved...).Replace(c.cmd)
					docsRunner.kafka(t, dir, c)
					continue
				}
				if !strings.HasPrefix(c.cmd, "simrun serve") {
					docsRunner.try(t, dir, c)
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
				docsRunner.serve(t, dir, brokers, clients)
			}
		})
	}
	if total < 15 {
		t.Errorf("only %d commands were found in README.md and docs", total)
	}
}

// Each command in notRun and expensive must still be in the docs.
func TestSkippedCommandsAreInTheDocs(t *testing.T) {
	left := map[string]bool{}
	for _, list := range []map[string]string{notRun, expensive} {
		for cmd := range list {
			left[cmd] = true
		}
	}
	for doc, text := range documents(t) {
		for _, c := range commands(doc, text) {
			delete(left, c.cmd)
		}
	}
	for cmd := range left {
		t.Errorf("no document has the command %q any more: take it out of notRun or dear", cmd)
	}
}

var inline = regexp.MustCompile("`simrun ([^`]+)`")

// Commands in running text contain placeholders and cannot be run. The test checks that
// the command and its options exist.
func TestCommandsInSentencesExist(t *testing.T) {
	for doc, text := range documents(t) {
		for _, m := range inline.FindAllStringSubmatch(text, -1) {
			words := strings.Fields(m[1])
			cmd, _, err := newRoot().Find(words[:1])
			if err != nil || cmd.Name() != words[0] && words[0] != "completion" && !strings.HasPrefix(words[0], "-") {
				t.Errorf("%s: `simrun %s`: there is no command %s", doc, m[1], words[0])
				continue
			}
			cmd.InitDefaultHelpFlag()
			for _, w := range words {
				if w == "--" { // the command of a service follows
					break
				}
				name, _, _ := strings.Cut(strings.TrimLeft(w, "-"), "=")
				if strings.HasPrefix(w, "-") && flagOf(cmd, w, name) == nil {
					t.Errorf("%s: `simrun %s`: %s has no option %s", doc, m[1], cmd.Name(), w)
				}
			}
		}
	}
}

func flagOf(cmd *cobra.Command, word, name string) *pflag.Flag {
	if strings.HasPrefix(word, "--") || len(name) != 1 {
		return cmd.Flags().Lookup(name)
	}
	return cmd.Flags().ShorthandLookup(name)
}

func sortedKeys[V any](m map[string]V) []string {
	var keys []string
	for k := range m {
		keys = append(keys, k)
	}
	slices.Sort(keys)
	return keys
}

// docsRunner holds the paths of the two binaries.
type docsRunner struct{ plain, mutants string }

func newDocsRunner(t *testing.T) *docsRunner {
	t.Helper()
	dir := t.TempDir()
	b := &docsRunner{plain: filepath.Join(dir, "plain"), mutants: filepath.Join(dir, "mutants")}
	for bin, tags := range map[string]string{b.plain: "", b.mutants: "mutants"} {
		out, err := exec.Command("go", "build", "-tags", tags, "-o", filepath.Join(bin, "simrun"), ".").CombinedOutput()
		if err != nil {
			t.Fatalf("%v\n%s", err, out)
		}
	}
	return b
}

// workspace returns a temporary, writable directory with the files of the repository. It lacks what git ignores, such as the files
// that the same commands have left there.
func (b *docsRunner) workspace(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	abs, err := filepath.Abs(root)
	if err != nil {
		t.Fatal(err)
	}
	entries, err := os.ReadDir(abs)
	if err != nil {
		t.Fatal(err)
	}
	ignored, _ := exec.Command("git", "-C", abs, "ls-files", "--others", "--ignored", "--exclude-standard", "--directory").Output() // an archive has no git
	for _, e := range entries {
		if lines := strings.Split(string(ignored), "\n"); slices.Contains(lines, e.Name()) || slices.Contains(lines, e.Name()+"/") {
			continue
		}
		if err := os.Symlink(filepath.Join(abs, e.Name()), filepath.Join(dir, e.Name())); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

var (
	huntEnd   = regexp.MustCompile(`--(seeds|for) \w+`)
	seedsFlag = regexp.MustCompile(`--seeds \d+`)
	dataFlag  = regexp.MustCompile(`--data (\S+)`)
)

// scripts maps scripts of Apache Kafka to the classes that they run.
var scripts = map[string]string{"kafka-dump-log.sh": "org.apache.kafka.tools.DumpLogSegments"}

// kafka runs the class of an Apache Kafka script.
func (b *docsRunner) kafka(t *testing.T, dir string, c quoted) {
	t.Helper()
	name, args, _ := strings.Cut(c.cmd, " ")
	t.Run(name, func(t *testing.T) {
		java := tier.Java(t).Args
		if strings.Contains(args, "--bootstrap-server") {
			t.Skip("it needs a running broker")
		}
		if scripts[name] == "" {
			t.Fatalf("%s:%d: nobody knows the class of %s", c.doc, c.line, name)
		}
		c.cmd = fmt.Sprintf("'%s' %s %s", strings.Join(java, "' '"), scripts[name], args)
		b.try(t, dir, c)
	})
}

// prepare changes a command by the rules at the top of this file and sets its working
// directory.
func (b *docsRunner) prepare(c quoted, dir string) *exec.Cmd {
	line, bin := c.cmd, b.mutants
	if rest, ok := strings.CutPrefix(line, "go run ./cmd/simrun"); ok {
		line, bin = "simrun"+rest, b.plain
	}
	if rest, ok := strings.CutPrefix(line, "go run -tags mutants ./cmd/simrun"); ok {
		line = "simrun" + rest
	}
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
		line += " --seeds 1 --only at-most-once/power,at-least-once/consumer-killed,exactly-once/consumer-killed" // package sim/cluster tests all cases
	}
	line = strings.NewReplacer("-benchtime 3x", "-benchtime 1x", "SIM_SECONDS=40", "SIM_SECONDS=4").Replace(line)
	cmd := exec.Command("sh", "-c", line)
	cmd.Dir = dir
	if strings.Contains(line, "go test ") {
		cmd.Dir = root
	}
	cmd.Env = append(os.Environ(), "PATH="+bin+string(os.PathListSeparator)+os.Getenv("PATH"))
	return cmd
}

func (b *docsRunner) try(t *testing.T, dir string, c quoted) {
	t.Helper()
	start := time.Now()
	out, err := b.prepare(c, dir).CombinedOutput()
	code := 0
	var exit *exec.ExitError
	if errors.As(err, &exit) {
		code = exit.ExitCode()
	} else if err != nil {
		t.Fatalf("%s:%d: %s: %v", c.doc, c.line, c.cmd, err)
	}
	text := c.printed(string(out))
	if want := c.status(); code != want {
		t.Errorf("%s:%d: %s\nexits %d, want %d; it says\n%s", c.doc, c.line, c.cmd, code, want, tail(text))
	}
	if os.Getenv("UPDATE_GOLDEN") != "" {
		c.output = b.update(t, c, text)
	}
	if missing := unlike(c.output, text); missing != "" {
		t.Errorf("%s:%d: %s\ndoes not print, or not there:\n%s\nIt prints:\n%s", c.doc, c.line, c.cmd, missing, tail(text))
	}
	t.Logf("%5.1fs  %s", time.Since(start).Seconds(), c.cmd)
}

// bad matches quoted output that reports a failure.
var bad = regexp.MustCompile(`fail: rule|, the same rule \(| loses +[0-9]|--- FAIL|(?m)^FAIL: `)

func (c quoted) status() int {
	if bad.MatchString(c.output) {
		return cli.ExitFail
	}
	return cli.ExitPass
}

var (
	goRun        = regexp.MustCompile(`^go run .*\./cmd/simrun`)
	progressLine = regexp.MustCompile(`(?m)^simrun: \d+ .* after \d.*\n`)
)

// printed returns the output of a command without reports of progress and notes about this computer,
// and with the commands that simrun prints if it is started as in the docs.
func (c quoted) printed(out string) string {
	out = progressLine.ReplaceAllString(out, "")
	for _, m := range supervisor.MissingMechanisms() {
		note := strings.ReplaceAll(regexp.QuoteMeta("note: "+m.Note()), " ", `\s+`)
		out = regexp.MustCompile(note+`\n`).ReplaceAllString(out, "")
	}
	if start := goRun.FindString(c.cmd); start != "" {
		out = strings.ReplaceAll(out, ": simrun ", ": "+start+" ")
	}
	return out
}

// unlike returns the first part of the quoted output that is missing in the real
// output, or is in the wrong order. Parts are separated by "..."; line breaks do not
// matter.
func unlike(quoted, output string) string {
	fold := func(s string) string { return strings.Join(strings.Fields(s), " ") }
	rest := fold(output)
	for i, part := range strings.Split(quoted, "...") {
		part = fold(part)
		k := strings.Index(rest, part)
		if k < 0 || i == 0 && k > 0 {
			return part
		}
		rest = rest[k+len(part):]
	}
	if last := strings.TrimSpace(quoted); last != "" && !strings.HasSuffix(last, "...") && rest != "" {
		return "(the end of the output; it goes on)" + rest[:min(len(rest), 200)]
	}
	return ""
}

// number matches numbers, which may change in quoted output.
var number = regexp.MustCompile(`0x[0-9a-f]+|[0-9][0-9.,]*[0-9]|[0-9]`)

// renumbered returns the quoted text with the numbers of the real output, if everything
// else is equal.
func renumbered(quoted, output string) (string, bool) {
	var pattern strings.Builder
	last := 0
	literal := func(s string) {
		for i, part := range strings.Split(s, "...") {
			if i > 0 {
				pattern.WriteString(`[\s\S]*?`)
			}
			pattern.WriteString(regexp.MustCompile(`\s+`).ReplaceAllString(regexp.QuoteMeta(part), `\s+`))
		}
	}
	places := number.FindAllStringIndex(quoted, -1)
	for _, at := range places {
		literal(quoted[last:at[0]])
		pattern.WriteString("(" + number.String() + ")")
		last = at[1]
	}
	literal(quoted[last:])
	m := regexp.MustCompile(`^\s*` + pattern.String()).FindStringSubmatch(output + "\n")
	if m == nil {
		return quoted, false
	}
	var b strings.Builder
	last = 0
	for i, at := range places {
		b.WriteString(quoted[last:at[0]])
		b.WriteString(m[i+1])
		last = at[1]
	}
	b.WriteString(quoted[last:])
	return b.String(), true
}

func (b *docsRunner) update(t *testing.T, c quoted, output string) string {
	t.Helper()
	now, ok := renumbered(c.output, output)
	if !ok || now == c.output {
		return c.output
	}
	path := filepath.Join(root, c.doc)
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, []byte(strings.Replace(string(text), c.output, now, 1)), 0o644); err != nil {
		t.Fatal(err)
	}
	t.Logf("%s:%d: %s: rewritten", c.doc, c.line, c.cmd)
	return now
}

func tail(s string) string {
	const most = 6000
	if len(s) > most {
		return "...\n" + s[len(s)-most:]
	}
	return s
}

// A test of the functions above: they must find commands and detect wrong output.
func TestCommandsOfDocumentsAreUnderstood(t *testing.T) {
	text := "Text.\n\n```\n$ go run ./cmd/simrun shrink 1\n...\n8 faults\n$ simrun scenarios\n```\n\n    go test ./x    # a remark\n\n" +
		"```\nsimrun                one\nsimrun run --seeds 9  two\nreplay: simrun replay 7\n```\n\n```go\nfunc f() {}\n```\n"
	var got []string
	for _, c := range commands("a.md", text) {
		got = append(got, fmt.Sprintf("%d %s|%q", c.line, c.cmd, c.output))
	}
	want := []string{`4 go run ./cmd/simrun shrink 1|"...\n8 faults\n"`, `7 simrun scenarios|""`, `10 go test ./x|""`, `13 simrun|""`, `14 simrun run --seeds 9|""`}
	if !slices.Equal(got, want) {
		t.Errorf("got\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
	for _, c := range []struct {
		quoted, output, want string
	}{
		{"", "anything", ""},
		{"a\n  b\n", "a b", ""},
		{"...\nb\n...\nd\n", "a\nb\nc\nd\n", ""},
		{"b\n...\n", "a\nb\n", "b"},
		{"a\n...\nx\n...\n", "a\nb\n", "x"},
		{"...\nb\n", "a\nb\nc\n", "(the end of the output; it goes on) c"},
		{"...\nd\n...\nb\n...\n", "a\nb\nc\nd\n", "b"},
	} {
		if got := unlike(c.quoted, c.output); got != c.want {
			t.Errorf("%q in %q: %q, want %q", c.quoted, c.output, got, c.want)
		}
	}
	for _, c := range []struct {
		quoted, output, want string
		ok                   bool
	}{
		{"...\nlost 1,204\n  at 2.5s\n...\n0x1f x\n", "a\nb\nlost 7 at 19.25s\nc\n0xab x\n", "...\nlost 7\n  at 19.25s\n...\n0xab x\n", true},
		{"lost 1\n", "found 1\n", "lost 1\n", false},
	} {
		if got, ok := renumbered(c.quoted, c.output); got != c.want || ok != c.ok {
			t.Errorf("%q with %q: %q, %v, want %q, %v", c.quoted, c.output, got, ok, c.want, c.ok)
		}
	}
}
