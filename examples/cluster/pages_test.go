package cluster

import (
	"os"
	"regexp"
	"strings"
	"testing"
)

func TestTheStartPageQuotesTheseTests(t *testing.T) {
	read := func(name string) string {
		text, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		return string(text)
	}
	code := read("acks_test.go") + read("groups_test.go")
	blocks := regexp.MustCompile("(?s)```go\n(.*?)```").FindAllStringSubmatch(read("../../docs/start/cluster.md"), -1)
	if len(blocks) == 0 {
		t.Fatal("the page has no code")
	}
	for _, block := range blocks {
		for part := range strings.SplitSeq(strings.TrimPrefix(block[1], "package kafkatest\n\n"), "\n\n") {
			if !strings.Contains(code, part) {
				t.Errorf("no test has this code of the page:\n%s", part)
			}
		}
	}
}
