package baseline

import (
	"strings"
	"testing"

	"trial/sim/service/identity"
)

// Releases have stored these values. A file must stay readable even if no report has one of them any more.
func TestStoredCausesAndStepsStayReadable(t *testing.T) {
	const causes = `early-release starts-at-end weak-acks not-durable no-dead-letters missed-truncation no-rewind reused-sequence
		not-idempotent changing-idempotency-key producer-not-idempotent no-commit-at-revocation commit-too-low no-transaction
		output-outside-transaction offsets-outside-transaction written-again no-fencing reads-uncommitted works-after-revocation
		order-in-share-group dropped-after-error`
	const steps = "log delivery release rejection output store release-or-store"
	for cause := range strings.FieldsSeq(causes) {
		for step := range strings.FieldsSeq(steps) {
			e := Entry{Accepted: "known", Kind: identity.Lost, Cause: identity.Cause(cause), Step: identity.Step(step)}
			if why := e.whyWrong(); why != "" {
				t.Errorf("an entry %s", why)
			}
		}
	}
}
