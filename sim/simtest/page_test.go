package simtest_test

import (
	"os"
	"strings"
	"testing"
)

// docs/guide/go-tests.md shows parts of examples/services word by word.
func TestThePageShowsTheService(t *testing.T) {
	page := file(t, "../../docs/guide/go-tests.md")
	for name, from := range map[string]string{"payments/service.go": "// Run charges", "payments/payments_test.go": "func Test", "register/register_test.go": "func linearizable"} {
		text := file(t, "../../examples/services/"+name)
		text, _, _ = strings.Cut(text, "var cfg")
		text = strings.TrimSpace(text[strings.Index(text, from):])
		if !strings.Contains(page, "\n"+text+"\n") {
			t.Errorf("docs/guide/go-tests.md does not show this part of %s:\n%s", name, text)
		}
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
