package group

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// What two kinds of managed groups need belongs in a file of no kind.
func TestNoKindUsesTheFilesOfAnother(t *testing.T) {
	sources := map[string]string{}
	for _, k := range managedKinds {
		files, _ := filepath.Glob(k.name + "_*.go")
		if k.groupKind == consumerKind {
			files = append(files, "mixed_protocols.go", "protocol_upgrade.go")
		}
		for _, name := range files {
			text, err := os.ReadFile(name)
			if err != nil {
				t.Fatal(err)
			}
			if !strings.HasSuffix(name, "_test.go") {
				sources[k.name] += regexp.MustCompile(`//.*|"[^"\n]*"`).ReplaceAllString(string(text), "")
			}
		}
	}
	declaration := regexp.MustCompile(`(?m)^(?:func (?:\(c \*Coordinator\) )?|type |var |const )(\w+)`)
	for _, k := range managedKinds {
		for _, name := range declaration.FindAllStringSubmatch(sources[k.name], -1) {
			for _, other := range managedKinds {
				text := sources[other.name]
				ownMethod := strings.Contains(text, ") "+name[1]+"(")
				if other.name != k.name && !ownMethod && strings.Contains(text, name[1]) && regexp.MustCompile(`\b`+name[1]+`\b`).MatchString(text) {
					t.Errorf("%s groups use %s, which a file of %s groups declares", other.name, name[1], k.name)
				}
			}
		}
	}
}
