package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"testing"

	"trial/internal/testkit/tier"
)

// Each folder of testdata/released has files that a release has read or written. Its commands.txt has command lines, many of
// them printed by that release. The lines after a command say what must stay:
//
//	$ COMMAND    a line for sh
//	exit N       its exit status
//	json FILE    its output has each field of FILE with the same type, and the same verdict
//	TEXT         its output has this text, after the text of the line before
//
// Hashes and times may change, so no line has them. Never write the files of a release again. With RELEASED_SIMRUN set to the
// command of a release, the test runs that command, which shows that new lines are true of it.
type releasedCommand struct {
	line, json string
	number     int // of the line in commands.txt
	exit       int
	texts      []string
}

func readReleasedCommands(t *testing.T, file string) (list []*releasedCommand) {
	var c *releasedCommand
	for i, line := range strings.Split(readText(t, file), "\n") {
		switch word, rest, _ := strings.Cut(line, " "); {
		case word == "" || word == "#":
		case word == "$":
			c = &releasedCommand{line: rest, number: i + 1}
			list = append(list, c)
		case word == "exit":
			c.exit = fatal(strconv.Atoi(rest))
		case word == "json":
			c.json = rest
		default:
			c.texts = append(c.texts, line)
		}
	}
	return list
}

// releasedPrograms returns a folder with simrun and with the services that the commands name.
func releasedPrograms(t *testing.T) string {
	dir, command := t.TempDir(), testBinary()
	if released := os.Getenv("RELEASED_SIMRUN"); released != "" {
		command = released
	}
	fatal(0, os.Symlink(command, filepath.Join(dir, "simrun")))
	fatal(0, os.Symlink(testApp(), filepath.Join(dir, "app")))
	out, err := exec.Command("go", "build", "-o", dir, "trial/examples/programs/billing", "trial/examples/programs/shipping").CombinedOutput()
	if err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	return dir
}

func TestFilesAndCommandsOfReleasesGiveTheirVerdicts(t *testing.T) {
	needVirtualTime(t)
	tier.Need(t, tier.Long, "it builds services and runs them")
	t.Parallel()
	programs := releasedPrograms(t)
	files := fatal(filepath.Glob("testdata/released/*/commands.txt"))
	if len(files) == 0 {
		t.Fatal("testdata/released has no commands")
	}
	for _, file := range files {
		release := filepath.Dir(file)
		for _, c := range readReleasedCommands(t, file) {
			t.Run(fmt.Sprintf("%s/line-%d", filepath.Base(release), c.number), func(t *testing.T) {
				t.Parallel()
				dir := t.TempDir()
				fatal(0, os.CopyFS(dir, os.DirFS(release)))
				for _, name := range []string{"app", "billing", "shipping"} {
					fatal(0, os.Symlink(filepath.Join(programs, name), filepath.Join(dir, name)))
				}
				c.check(t, dir, programs)
			})
		}
	}
}

func (c *releasedCommand) check(t *testing.T, dir, programs string) {
	var stdout, stderr bytes.Buffer
	cmd := exec.CommandContext(t.Context(), "sh", "-c", c.line)
	cmd.Dir, cmd.Stdout, cmd.Stderr = dir, &stdout, &stderr
	cmd.Env = append(os.Environ(), "PATH="+programs+string(os.PathListSeparator)+os.Getenv("PATH"))
	_ = cmd.Run() // the status is -1 if the command has not started

	var faults []string
	if code := cmd.ProcessState.ExitCode(); code != c.exit {
		faults = append(faults, fmt.Sprintf("the exit status is %d, not %d", code, c.exit))
	}
	rest := unbroken(stdout.String())
	for _, text := range c.texts {
		_, after, found := strings.Cut(rest, unbroken(text))
		if !found {
			faults = append(faults, "this text is missing: "+text)
			continue
		}
		rest = after
	}
	if c.json != "" {
		var was, now any
		fatal(0, json.Unmarshal([]byte(readText(t, dir, c.json)), &was))
		if err := json.Unmarshal(stdout.Bytes(), &now); err != nil {
			faults = append(faults, err.Error())
		}
		faults = append(faults, lostFields("", was, now)...)
	}
	if len(faults) > 0 {
		t.Errorf("$ %s\n%s\nIt prints:\n%s%s", c.line, strings.Join(faults, "\n"), tail(stdout.String()), tail(stderr.String()))
	}
}

// The values of verdictFields must stay. The keys of countFields depend on the run.
var (
	verdictFields = []string{".verdict", ".promise", ".promises[]", ".realTime", ".runs[].failed", ".format"}
	countFields   = []string{".runs[].checks", ".checks", ".probes"}
)

// lostFields says which fields of the JSON value was are missing in now, or have changed. Of a list it compares the first element.
func lostFields(path string, was, now any) (lost []string) {
	if was != nil && reflect.TypeOf(was) != reflect.TypeOf(now) || slices.Contains(verdictFields, path) && was != now {
		return []string{fmt.Sprintf("the field %s was %v, and is %v", path, was, now)}
	}
	switch was := was.(type) {
	case map[string]any:
		if slices.Contains(countFields, path) {
			return nil
		}
		for _, key := range sortedKeys(was) {
			lost = append(lost, lostFields(path+"."+key, was[key], now.(map[string]any)[key])...)
		}
	case []any:
		if len(was) > 0 {
			lost = lostFields(path+"[]", was[0], append(now.([]any), nil)[0])
		}
	}
	return lost
}

func TestLostFieldsOfJSONAreNamed(t *testing.T) {
	const was = `{"verdict":"fail","seed":1,"runs":[{"hash":"0x1","checks":{"L1":3}}]}`
	for now, want := range map[string]string{
		`{"verdict":"fail","seed":2,"runs":[{"hash":"0x2","checks":{}}],"new":1}`: "",
		`{"verdict":"pass","seed":1,"runs":[{"hash":"0x1","checks":{}}]}`:         "the field .verdict was fail, and is pass",
		`{"verdict":"fail","seed":"0x1","runs":[{"hash":"0x1","checks":{}}]}`:     "the field .seed was 1, and is 0x1",
		`{"verdict":"fail","seed":1,"runs":[{"checks":{}}]}`:                      "the field .runs[].hash was 0x1, and is <nil>",
	} {
		var a, b any
		fatal(0, json.Unmarshal([]byte(was), &a))
		fatal(0, json.Unmarshal([]byte(now), &b))
		if got := strings.Join(lostFields("", a, b), "\n"); got != want {
			t.Errorf("%s: %q, want %q", now, got, want)
		}
	}
}
