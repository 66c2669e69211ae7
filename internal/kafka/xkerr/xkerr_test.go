package xkerr

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
)

// A new version of kerr brings new rows. The house rules then keep Trial from using their names in kerr.
func TestEachNewerErrorOfKerrIsDefined(t *testing.T) {
	source, err := os.ReadFile("xkerr.go")
	if err != nil {
		t.Fatal(err)
	}
	for code := kerr.UnknownControllerID.Code + 1; code < 1000; code++ {
		e := kerr.TypedErrorForCode(code)
		row := fmt.Sprintf("define(%q, %d, %v, %q)", e.Message, e.Code, e.Retriable, e.Description)
		if e.Code == code && e != kerr.TransactionAbortable && !strings.Contains(string(source), row) {
			t.Error("xkerr.go lacks", row)
		}
	}
}

func TestACodeHasOneValue(t *testing.T) {
	future := define("FUTURE", 2000, true, "")
	for code, want := range map[int16]error{0: nil, 2000: future, 2001: kerr.UnknownServerError, 126: DuplicateVoter, 127: kerr.VoterNotFound} {
		if got := ErrorForCode(code); got != want {
			t.Errorf("%d: %v, want %v", code, got, want)
		}
	}
}
