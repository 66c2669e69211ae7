package interop

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
)

const dumper = "org.apache.kafka.tools.DumpLogSegments"

var (
	// faulty matches the errors in the output of Kafka's tool.
	faulty = regexp.MustCompile(`(?m)^.*(invalid bytes|isvalid: false|Error at .*, skipping).*$`)
	gaps   = regexp.MustCompile(`Non-consecutive offsets in (\S+)\n((?:  -?\d+ is followed by \d+\n)+)`)
	empty  = regexp.MustCompile(`Found timestamp mismatch in :\S+/` + compacted + `-\d/\S+\n(?:  Index timestamp: \d+, log timestamp: -1\n)+`)
)

// complaints removes messages that Kafka's tool also prints for logs that Kafka wrote.
// The tool expects every file to start at offset 0, a compacted topic has gaps, and a
// batch that the log cleaner has emptied has no timestamp.
func complaints(stderr string) string {
	return gaps.ReplaceAllStringFunc(empty.ReplaceAllString(stderr, ""), func(s string) string {
		m := gaps.FindStringSubmatch(s)
		base, _ := strconv.ParseInt(strings.TrimSuffix(filepath.Base(m[1]), ".log"), 10, 64)
		if m[2] == "  -1 is followed by "+strconv.FormatInt(base, 10)+"\n" || strings.HasPrefix(filepath.Base(filepath.Dir(m[1])), compacted) {
			return ""
		}
		return s
	})
}

// inspect runs Kafka's tool on every file in the directories of nodes.
func inspect(t *testing.T, dirs ...string) {
	t.Helper()
	files := map[string][]string{}
	for _, dir := range dirs {
		if err := filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
			if err == nil && !d.IsDir() {
				kind := filepath.Ext(path)
				if _, err := os.Stat(strings.TrimSuffix(path, kind) + ".log.swap"); err == nil {
					return nil // the broker ended while it replaced a compacted segment: the next start gives the log its name
				}
				if strings.Contains(path, "__cluster_metadata") {
					kind = "metadata" + kind
				}
				files[kind] = append(files[kind], path)
			}
			return err
		}); err != nil {
			t.Fatal(err)
		}
	}
	look := func(want string, kinds []string, args ...string) {
		t.Helper()
		var list []string
		for _, k := range kinds {
			if len(files[k]) == 0 {
				t.Errorf("%s have no files %s", dirs, k)
			}
			list = append(list, files[k]...)
		}
		out, stderr := tool(t, append([]string{dumper, "--files", strings.Join(list, ",")}, args...)...)
		if bad := strings.Join(faulty.FindAllString(out, 20), "\n") + complaints(stderr); bad != "" {
			t.Errorf("Kafka's tool on %s %q:\n%s", kinds, args, bad)
		}
		if !strings.Contains(out, want) {
			t.Errorf("Kafka's tool on %s %q does not say %q:\n%s", kinds, args, want, tail(out))
		}
	}
	look("passed sanity check", []string{".index", ".timeindex"}, "--index-sanity-check")
	look("baseOffset: 0 ", []string{".log", ".index", ".timeindex", ".snapshot", "metadata.index", "metadata.timeindex"}, "--deep-iteration")
	look(`"type":"PARTITION_RECORD"`, []string{"metadata.log"}, "--cluster-metadata-decoder")
}
