package simrun

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"testing"

	"trial/internal/testkit/trytest"
	"trial/tests/internal/simruntest"
	"trial/tests/internal/suite"
	"trial/tests/internal/trials"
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

func readReleasedCommands(file string) (list []*releasedCommand) {
	var c *releasedCommand
	for i, line := range strings.Split(string(trytest.Must(os.ReadFile(file))), "\n") {
		switch word, rest, _ := strings.Cut(line, " "); {
		case word == "" || word == "#":
		case word == "$":
			c = &releasedCommand{line: rest, number: i + 1}
			list = append(list, c)
		case word == "exit":
			c.exit = trytest.Must(strconv.Atoi(rest))
		case word == "json":
			c.json = rest
		default:
			c.texts = append(c.texts, line)
		}
	}
	return list
}

// narrower saves a minute: this family has grown since its release, and --keep-going tries all of it. The line is about the fields
// of the JSON, and services/situations.yaml still names the family.
var narrower = strings.NewReplacer("--situations=replica-ends --keep-going", "'--situations=app: kill after commit,app: kill before commit' --keep-going")

func TestFilesAndCommandsOfReleasesGiveTheirVerdicts(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	simrun := cmp.Or(os.Getenv("RELEASED_SIMRUN"), suite.Simrun(t))
	programs := map[string]string{
		"app": trials.App(t), "billing": suite.Build(t, "examples/programs/billing"), "shipping": suite.Build(t, "examples/programs/shipping"),
	}
	files := trytest.Must(filepath.Glob("testdata/released/*/commands.txt"))
	if len(files) == 0 {
		t.Fatal("testdata/released has no commands")
	}
	for _, file := range files {
		release := filepath.Dir(file)
		for _, c := range readReleasedCommands(file) {
			t.Run(fmt.Sprintf("%s/line-%d", filepath.Base(release), c.number), func(t *testing.T) {
				t.Parallel()
				f := simruntest.NewFolder(t, simrun)
				f.Copy(release)
				for name, program := range programs {
					f.Link(name, program)
					f.Link(filepath.Join(f.Bin, name), program)
				}
				if simrun == suite.Simrun(t) {
					c.line = narrower.Replace(c.line)
				}
				c.check(t, f)
			})
		}
	}
}

// isTimedForAnotherProcessor reports whether the command replays faults that are aimed at a crash window to the nanosecond,
// and were recorded on another processor. There the window lies elsewhere, also for the release that printed the line. So
// the replay may pass, but must then say why.
func (c *releasedCommand) isTimedForAnotherProcessor(f *simruntest.Folder) bool {
	words := strings.Fields(c.line)
	i := slices.Index(words, "--recorded")
	if i < 0 || !strings.Contains(c.line, " sudden-hold ") {
		return false
	}
	var record struct{ Host map[string]string }
	trytest.Must(0, json.Unmarshal([]byte(f.Read(words[i+1])), &record))
	model, _, _ := strings.Cut(record.Host["the processor"], " with the features ")
	return !strings.Contains(string(trytest.Must(os.ReadFile("/proc/cpuinfo"))), ": "+model+"\n")
}

func (c *releasedCommand) check(t *testing.T, f *simruntest.Folder) {
	elsewhere := c.isTimedForAnotherProcessor(f)
	code, stdout, stderr := f.Shell(c.line)
	if elsewhere && code == 0 {
		c = &releasedCommand{line: c.line, texts: []string{"INCOMPLETE", "has the same faults as the recorded one", "the processor was"}}
	}
	var faults []string
	if code != c.exit {
		faults = append(faults, fmt.Sprintf("the exit status is %d, not %d", code, c.exit))
	}
	rest := trytest.Unbroken(stdout)
	for _, text := range c.texts {
		_, after, found := strings.Cut(rest, trytest.Unbroken(text))
		if !found {
			faults = append(faults, "this text is missing: "+text)
			continue
		}
		rest = after
	}
	if c.json != "" {
		var was, now any
		trytest.Must(0, json.Unmarshal([]byte(f.Read(c.json)), &was))
		if err := json.Unmarshal([]byte(stdout), &now); err != nil {
			faults = append(faults, err.Error())
		}
		faults = append(faults, lostFields("", was, now)...)
	}
	if len(faults) > 0 {
		t.Errorf("$ %s\n%s\nIt prints:\n%s%s", c.line, strings.Join(faults, "\n"), trytest.Tail(stdout), trytest.Tail(stderr))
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
		for _, key := range slices.Sorted(maps.Keys(was)) {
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
		trytest.Must(0, json.Unmarshal([]byte(was), &a))
		trytest.Must(0, json.Unmarshal([]byte(now), &b))
		if got := strings.Join(lostFields("", a, b), "\n"); got != want {
			t.Errorf("%s: %q, want %q", now, got, want)
		}
	}
}
