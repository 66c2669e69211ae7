package explanations

// A service is a test subject with its ground truth. Write the truth from the service's source, never from a report.
type service struct {
	name string
	tester
	// heldOut services must not be used to tune explanations, so the tests log none of their reports.
	heldOut bool
	// causes are the codes whose sentences are true of the service, and name its bug or the step at which the bug strikes.
	causes []string
	// causesUnder has further codes, each with a pattern for the faults without which it can't be true.
	causesUnder map[string]string
	// symptoms are codes with true sentences that blame nothing and don't lead to the bug. They count as no cause.
	symptoms []string
	// lines are the faulty statement, the conditions and handlers that lead to it, and the test of FIXED. Only simrun try prints lines.
	lines []string
}

var (
	early       = []string{"commit-before-work"}
	dropped     = []string{"commit-without-output", "error-then-commit", "error-then-skip", "other-code-path"}
	waiting     = []string{"no-consumer", "not-fetching", "did-not-rejoin", "stopped-producing"}
	redelivered = []string{"redelivered-uncommitted", "redelivered-after-revocation", "redelivered-after-eviction",
		"redelivered-commit-rejected", "redelivered-commit-unanswered", "redelivered-commit-late", "redelivered-despite-commit"}
	lostRecords = []string{"broker-lost-record", "offset-reused", "missing-from-log", "broker-lost-commit", "broker-lost-position"}
	expired     = []string{"deleted-before-read", "missing-from-log"}
)

// examples/services/outbox is absent: its test checks the order itself, so Trial has no failure to explain.
var services = []service{
	// examples/mistakes, with simrun try
	{name: "abort-no-rewind", tester: script{}, causes: []string{"no-rewind-after-abort", "error-then-commit", "error-then-skip", "send-not-retried"},
		lines: []string{"transact.py:32", "transact.py:33", "transact.py:35", "transact.py:36"}},
	{name: "fetch-error", tester: script{}, causes: dropped, symptoms: []string{"stalled"},
		lines: []string{"main.go:18", "main.go:19", "main.go:20", "main.go:21"}},
	{name: "http-retry-key", tester: script{}, heldOut: true, causes: []string{"processed-twice"}, symptoms: redelivered,
		lines: []string{"charge.py:10", "charge.py:11"}},
	{name: "marker-first", tester: script{}, causes: []string{"marked-before-output"},
		lines: []string{"dedupe.py:26", "dedupe.py:27", "dedupe.py:28", "dedupe.py:29"}},
	{name: "parallel-keys", tester: script{}, causes: []string{"processed-out-of-order", "retry-overtaken"},
		lines: []string{"updates.py:30", "updates.py:31"}},
	// The client retries a send until it gets an error that is not retriable.
	{name: "pool-commit", tester: script{}, causes: early, causesUnder: map[string]string{"commit-before-ack": "deny"},
		lines: []string{"main.go:24", "main.go:25"}},
	{name: "queue-full", tester: script{}, heldOut: true, causes: dropped,
		lines: []string{"bulk.py:12", "bulk.py:13", "bulk.py:14", "bulk.py:15"}},
	{name: "reset-latest", tester: script{}, causes: []string{"reset-to-latest", "jumped-to-end"},
		lines: []string{"latest.py:5", "kit.py:36"}},
	{name: "revoke-drops", tester: script{}, heldOut: true, causes: []string{"commit-before-work", "commit-without-output", "other-code-path"},
		lines: []string{"main.go:24", "main.go:27", "main.go:28", "main.go:30"}},
	{name: "sigterm-buffer", tester: script{}, causes: early, lines: []string{"buffered.py:27", "buffered.py:29"}},
	{name: "split-event", tester: script{}, causes: early, lines: []string{"main.go:20", "main.go:21", "main.go:24", "main.go:25"}},
	{name: "thread-dies", tester: script{}, heldOut: true, causes: []string{"thread-exited"}, symptoms: waiting, lines: []string{"worker.py:16", "worker.py:19"}},

	// examples/services, with Live
	{name: "alerts", tester: live("alerts", ""), causes: []string{"reset-to-latest", "jumped-to-end"}},
	{name: "bookings", tester: live("bookings", ""), causes: redelivered},
	{name: "checkout", tester: live("checkout", ""), heldOut: true, causes: []string{"acks-1"}, symptoms: []string{"broker-lost-record"}},
	{name: "invoices", tester: live("invoices", ""), causes: early},
	{name: "payments", tester: live("payments", ""), heldOut: true, causes: early},
	{name: "reports", tester: live("reports", ""), causes: []string{"processed-after-revocation"}},
	{name: "shipping", tester: live("shipping", ""), causes: early},
	{name: "stock", tester: live("stock", ""), heldOut: true, causes: []string{"processed-after-revocation"}},
	{name: "thumbnails", tester: live("thumbnails", ""), causes: early},

	// examples/services/clients, with Live
	{name: "acks", tester: live("clients", "TestMistake/acks"), causes: []string{"acks-1"}, symptoms: []string{"broker-lost-record"}},
	{name: "key-first", tester: live("clients", "TestMistake/key-first"), causes: []string{"marked-before-output"}},
	{name: "loop-ends", tester: live("clients", "TestMistake/loop-ends"), heldOut: true, causes: []string{"did-not-rejoin", "not-fetching"}, symptoms: waiting},
	{name: "newest", tester: live("clients", "TestMistake/newest"), heldOut: true, causes: []string{"reset-to-latest", "jumped-to-end"}},
	{name: "paused", tester: live("clients", "TestMistake/paused"), causes: []string{"not-fetching"}},
	{name: "pool", tester: live("clients", "TestMistake/pool"), causes: early},
	{name: "reorder", tester: live("clients", "TestMistake/reorder"), causes: []string{"retry-overtaken"}},
	{name: "revoked", tester: live("clients", "TestMistake/revoked"), causes: []string{"commit-without-output"}},
	// A shutdown cancels the wait for a send, but not the send.
	{name: "skip", tester: live("clients", "TestMistake/skip"), causes: []string{"send-not-retried", "commit-without-output"},
		causesUnder: map[string]string{"commit-before-work": "stop app"}},
	{name: "uncommitted", tester: live("clients", "TestMistake/uncommitted"), heldOut: true, causes: []string{"read-uncommitted"}},

	// tests/internal/sketches, with Run
	{name: "commit-after-work", tester: simulated("TestSketch/commit-after-work"), causes: redelivered},
	{name: "commit-before-work", tester: simulated("TestSketch/commit-before-work"), causes: early},
	{name: "no-rewind", tester: simulated("TestSketch/no-rewind"), heldOut: true, causes: []string{"no-rewind-after-abort", "send-not-retried"}},
	{name: "offsets-outside", tester: simulated("TestSketch/offsets-outside"), heldOut: true, causes: []string{"offsets-not-transactional"}, symptoms: redelivered},
	{name: "removed-member-writes", tester: simulated("TestSketch/removed-member-writes"), causes: redelivered},

	// Correct services on clusters that lose or expire records. Any other cause, and any line, blames the service.
	{name: "run-retention", tester: simulated("TestRetention"), causes: expired},
	{name: "run-compaction", tester: simulated("TestCompaction"), causes: []string{"missing-from-log"}},
	{name: "run-unclean-election", tester: simulated("TestUncleanElection"), causes: lostRecords},
	{name: "run-blackout", tester: simulated("TestBlackout"), heldOut: true, causes: lostRecords},
	{name: "run-offset-expiry", tester: simulated("TestOffsetExpiry"), heldOut: true, causes: []string{"redelivered-offset-expired"}},
	{name: "live-retention", tester: live("lossy", "TestRetention"), causes: expired},
	{name: "try-blackout", tester: corrected{"fetch-error", []string{"brief: 1.5s power n1, n2, n3 for 2s", "brief: 1s stop app-1, app-2 for 9s; 4s power n1, n2, n3 for 2s"}}, causes: lostRecords},
	{name: "try-stale-leader", tester: corrected{"sigterm-buffer", []string{"brief: 1s kill n1, n2 for 12s; 11s power n3 for 2s", "brief: 1s power n1, n2, n3 for 1s; 9s power n1, n2, n3 for 1s"}}, heldOut: true, causes: lostRecords},
}
