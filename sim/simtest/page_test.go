package simtest_test

import (
	"os"
	"strings"
	"testing"
)

func TestThePageShowsTheTestOfTheService(t *testing.T) {
	text := file(t, "../../examples/services/payments/payments_test.go")
	text = strings.TrimSpace(text[strings.Index(text, "func Test"):])
	if !strings.Contains(file(t, "../../docs/guide/go-tests.md"), "\n"+text+"\n") {
		t.Errorf("docs/guide/go-tests.md does not show this test:\n%s", text)
	}
}

func file(t *testing.T, path string) string {
	t.Helper()
	b, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(b)
}
