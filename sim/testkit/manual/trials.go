package manual

import (
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// Trial is a trial.yaml of the manual.
type Trial struct {
	Name, Text string // the name has the page and the heading
}

var (
	headingOrYAML = regexp.MustCompile("(?ms)^#+ ([^\n]*)$|^```(\\w*)\n(.*?)^```$")
	trialKey      = regexp.MustCompile(`(?m)^(services|load|promises):`)
	otherFileKey  = regexp.MustCompile(`(?m)^( +image|node):`)
)

// Trials returns the blocks with a key of a trial, except the files for Compose itself and the descriptions of engines. It also
// leaves out quotes from examples/clusters, which tests/detection/clusters runs.
func Trials(t *testing.T, root string) (trials []Trial) {
	docs := Pages(t, root)
	for _, doc := range slices.Sorted(maps.Keys(docs)) {
		heading := ""
		for _, m := range headingOrYAML.FindAllStringSubmatch(docs[doc], -1) {
			if m[1] != "" {
				heading = m[1]
			} else if trialKey.MatchString(m[3]) && !otherFileKey.MatchString(m[3]) && !isClusterExample(root, m[3]) {
				trials = append(trials, Trial{filepath.Base(doc) + ":" + heading, m[3]})
			}
		}
	}
	if len(trials) < 5 {
		t.Fatalf("the manual has an example and four recipes, but only %d were found", len(trials))
	}
	return trials
}

func isClusterExample(root, text string) bool {
	files, _ := filepath.Glob(filepath.Join(root, "examples/clusters/*/trial.yaml"))
	return slices.ContainsFunc(files, func(file string) bool {
		example, _ := os.ReadFile(file)
		return strings.Contains(string(example), text)
	})
}

// exampleBuilds has the folders of examples/programs in which trials of the manual run, with a file that such a trial names.
var exampleBuilds = []struct{ names, folder, build string }{
	{"target/ledger.jar", "spring", "mvn -q -B package"},
	{"billing_fixed.py", "python", "python3 -m venv venv && venv/bin/pip install -q -r requirements.txt"},
	{"store.py", "stores", "python3 -m venv venv && venv/bin/pip install -q -r requirements.txt"},
}

// Example returns the folder of examples/programs in which the trial runs, and the line that builds its service.
func (m Trial) Example(t *testing.T) (folder, build string) {
	for _, x := range exampleBuilds {
		if strings.Contains(m.Text, x.names) {
			return x.folder, x.build
		}
	}
	t.Fatal("no example has the service of this trial; add one to exampleBuilds")
	return "", ""
}

// includedProject is the compose.yaml that a trial of the manual may include.
const includedProject = `services:
  kafka: {image: "apache/kafka:4.0.0"}
  frontend: {image: example.test/frontend}
  billing: {image: example.test/billing, environment: {KAFKA_BOOTSTRAP_SERVERS: "kafka:9092"}}
`

// Write saves the trial in a folder, and returns the path of its file.
func (m Trial) Write(t *testing.T, dir string) string {
	name := filepath.Join(dir, "manual.yaml")
	for file, text := range map[string]string{name: m.Text, filepath.Join(dir, "compose.yaml"): includedProject} {
		err := os.WriteFile(file, []byte(text), 0o666)
		if err != nil {
			t.Fatal(err)
		}
	}
	return name
}
