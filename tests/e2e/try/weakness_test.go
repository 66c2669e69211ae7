package try

import (
	"fmt"
	"strings"
	"testing"

	"trial/internal/cli"
	"trial/sim/service/baseline"
	"trial/sim/testkit/trytest"
	"trial/tests/internal/trials"
)

// The restarted instance aborts its transaction while invoices-0 has no leader, and its next commit publishes the aborted invoices.
func TestAMissingMarkerIsBlamedOnTheRightParty(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	const (
		file = `kafka: {brokers: 5, config: {min.insync.replicas: 1, transaction.state.log.replication.factor: 5}}
topics: {orders: {partitions: 1, replicas: 5}, invoices: {partitions: 1, replicas: 2}}
services:
  app: {command: SERVICE transactional WORDS, replicas: 1}
load: [{topic: orders}]
promises: [once: {topic: invoices}]
`
		faults  = "0s kill app-1 before commit for 15s; 3s stop leader of invoices-0 for 60s; 8s stop leader of invoices-0 for 55s"
		warning = "remarks: [{level: warning, code: repeated, facts: [{code: missing-marker}]}]"
	)
	// A regression case has the faults that Trial once generated for another bug.
	generated := map[string]string{baseline.FileName: fmt.Sprintf("- {kind: lost, promise: once from orders to invoices, found-by: an old bug, seed: 1, faults: %q}\n", faults)}
	for name, c := range map[string]struct {
		words string
		files map[string]string
		flags []string
		code  int
		want  string
	}{
		"written faults": {"", nil, []string{"--faults", faults}, cli.ExitFail, "broken: {kind: repeated, code: missing-marker}"},
		"and a bug":      {"doubles-rec-100", nil, []string{"--faults", faults}, cli.ExitFail, "broken: {kind: repeated, code: processed-twice}"},
		"generated ones": {"", generated, []string{"--rounds", "1"}, cli.ExitPass, warning},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			code, output := trials.File(t, strings.Replace(file, "WORDS", c.words, 1), c.files, c.flags...)
			trytest.ExpectJSON(t, code, output, c.code, c.want)
		})
	}
}
