package try

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"trial/internal/cli"
	"trial/sim/testkit/testapp"
	"trial/sim/testkit/trytest"
	"trial/tests/internal/trials"
)

func TestTryFindsTheTopics(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	for name, c := range map[string]struct {
		flags, service string
		code           int
		want           []string
	}{
		"both":            {"--faults none", "one-topic", 0, []string{"promises: [at-least-once from orders to invoices]"}},
		"in a replay":     {"--faults none --promise in-order-by-key --rate 200 --partitions 1", "one-topic reversed", 1, []string{"replay: '~--in orders --out invoices'"}},
		"only the input":  {"--faults none --calls /charge", "one-topic call", 0, []string{"promises: [at-least-once from orders to calls /charge]"}},
		"two inputs":      {"--faults none", "", 2, []string{`--in: the service reads orders and retries; name the topic`}},
		"it writes none":  {"--faults none", "one-topic print", 2, []string{"--out: cannot detect which topic the service writes"}},
		"it cannot start": {"--faults none", "fails", 2, []string{"--in: cannot detect", "no database"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			code, output := trials.JSON(t, slices.Concat([]string{"try", "--replicas=1", "--artifacts", ""}, strings.Fields(c.flags), []string{"--", trials.App(t), testapp.Service}, strings.Fields(c.service))...)
			expectReportOrUsage(t, code, output, c.code, c.want...)
			if name == "both" && !strings.Contains(output, "detected topics: --in orders --out invoices") {
				t.Errorf("the detected topics are not printed:\n%s", output)
			}
		})
	}
}

func TestTryAdaptsToHowAServiceReads(t *testing.T) {
	// Each instance of the sink reads the whole topic.
	sink := func(words, promise, flag string) call {
		const text = "topics: {orders: {partitions: 1}, invoices: {partitions: 1}}\nload: {topic: orders}\npromises: [%s: {topic: invoices}]\nservices: {app: {command: %s %s 1s %s}}"
		return file(fmt.Sprintf(text, promise, trials.App(t), testapp.Sink, words), flag, prompt)
	}
	const newTopics = single + ",--strict,--out,invoices,--situations,app: similar topics are created before a restart"
	cases{
		"no false repetition":      sink("", "once", "--faults=none").gives(cli.ExitPass, passed, "remarks: [{code: single-instance, text: '~^app '}]"),
		"no hidden loss":           sink("early", "at-least-once", "--situations=app: kill after commit").gives(cli.ExitFail, lostOrder, "replay: '~--replicas 1 '"),
		"the user's replicas stay": sink(", replicas: 2", "once", "--faults=none").gives(cli.ExitFail, duplicated),
		"so do those with faults":  sink("", "once", "--faults=1s kill app-2 for 1s").gives(cli.ExitFail, duplicated),
		"a pattern":                service(newTopics, "habit pattern").gives(cli.ExitPass, passed),
		"one handler for it":       service(newTopics, "habit pattern one-handler").gives(cli.ExitFail, "remarks: [{level: warning, code: misplaced, text: '~orders-new'}]"),
		"from the latest offset":   service(prompt+","+single+",--out,invoices,--situations,app: kill before the first commit", "latest").gives(cli.ExitFail, "broken: {kind: lost}"),
	}.run(t)
}

func TestASearchWithATimeKeepsItsCorpus(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	dir := t.TempDir()
	trytest.Must(0, os.Mkdir(filepath.Join(dir, "situations"), 0o777))
	trytest.Must(0, os.WriteFile(filepath.Join(dir, "situations", "old.faults"), []byte("1s kill gone-1 for 1s\n"), 0o666))
	code, output := trials.TryReacting(t, "drops", "--situations", "operations", "--for", "5m", "--corpus", dir)
	trytest.ExpectJSON(t, code, output, cli.ExitFail, "search: {runs: '>0'}, remarks: [{code: corpus-skipped, text: '~ 1 file '}]")
	if kept := trytest.Must(filepath.Glob(filepath.Join(dir, "situations", "failure-*"))); len(kept) != 1 {
		t.Errorf("the corpus has the failures %q", kept)
	}
}
