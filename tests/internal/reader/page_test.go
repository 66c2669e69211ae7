package reader

import (
	"slices"
	"strings"
	"testing"
)

func TestTheBlocksOfAPageBecomeSteps(t *testing.T) {
	page := "Save it as\n`a.py`:\n\n```python\nx\n```\n\n```sh\ncd a\npytest  # fails\n```\n\n```\nother\n```\n\n" +
		"```diff\n x\n+y\n@@\n-z\n```\n\n```console\n$ make\n$ try\nFAIL: once\n```\n"
	at := strings.Index(page, "FAIL")
	want := []step{{file: "a.py", text: "x\n"}, {command: "cd a"}, {command: "pytest", fails: true}, {old: "x\n", new: "x\ny\n"}, {old: "z\n"},
		{command: "make", at: at - len("$ try\n")}, {command: "try", fails: true, quote: "FAIL: once\n", at: at}}
	if got := stepsOf(page); !slices.Equal(got, want) {
		t.Errorf("got\n%+v\nwant\n%+v", got, want)
	}
}

func TestAPageMayExtendAFileAndShowAFailureFirst(t *testing.T) {
	page := "```text\n--- FAIL: TestA\n```\n\nAdd this\nto `a.go`:\n\n```go\nx\n```\n```sh\ngo vet\ngo test  # fails as shown\n```\n"
	want := []step{{file: "a.go", text: "x\n", appends: true}, {command: "go vet"}, {command: "go test", fails: true, quote: "--- FAIL: TestA\n"}}
	if got := stepsOf(page); !slices.Equal(got, want) {
		t.Errorf("got\n%+v\nwant\n%+v", got, want)
	}
}

func TestOnlyTheStablePartsOfAQuoteCount(t *testing.T) {
	quote := "FAIL: once: rec-1 is lost\n  1.5s  kill app-1\n  right: wait\n    sent at a.py:3\nfound by: kill\n...\n"
	output := "simrun: 1 round after 10s; busy\nFAIL: once: rec-2 is lost\n  right: wait more\n    sent at a.py:3\nfound by: stop\nreplay: x\n"
	if got := missing(quote, output); len(got) > 0 {
		t.Errorf("%q count, although only times and records differ", got)
	}
	if got, want := missing(quote, "FAIL: in-order\n    sent at a.py:4\nfound by: x\n"), []string{"FAIL: once", "  right:", "a.py:3"}; !slices.Equal(got, want) {
		t.Errorf("%q are missing, want %q", got, want)
	}
	if got, want := requoted(quote, output), "FAIL: once: rec-2 is lost\n  right: wait more\n    sent at a.py:3\nfound by: stop\n...\n"; got != want {
		t.Errorf("the new quote is %q, want %q", got, want)
	}
}
