package unittests_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"trial/sim/service/baseline"
	"trial/sim/service/identity"
)

var storedCauses = []identity.Cause{"early-release", "starts-at-end", "weak-acks", "not-durable", "no-dead-letters", "missed-truncation", "no-rewind",
	"reused-sequence", "not-idempotent", "changing-idempotency-key", "producer-not-idempotent", "no-commit-at-revocation", "commit-too-low",
	"no-transaction", "output-outside-transaction", "offsets-outside-transaction", "written-again", "no-fencing", "reads-uncommitted",
	"works-after-revocation", "order-in-share-group", "dropped-after-error"}

// Releases have stored these values. A file must stay readable even if no report has one of them any more.
func TestStoredCausesAndStepsStayReadable(t *testing.T) {
	var text []byte
	for _, cause := range storedCauses {
		for step := range strings.FieldsSeq("log delivery release rejection output store release-or-store") {
			text = fmt.Appendf(text, "- {accepted: known, kind: lost, cause: %s, step: %s}\n", cause, step)
		}
	}
	file := filepath.Join(t.TempDir(), baseline.FileName)
	unwritten := os.WriteFile(file, text, 0o666)
	if _, err := baseline.Read(file); err != nil || unwritten != nil {
		t.Error(err, unwritten)
	}
}
