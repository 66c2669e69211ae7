package phrase

import "testing"

func TestTheFirstLevelOfALineCounts(t *testing.T) {
	for line, want := range map[string]bool{
		"2026/01/01 00:02:19 WARN: too many unacknowledged records": true,
		`{"level":"error","msg":"no info"}`:                         true,
		"%3|1767225600.000|FAIL|rdkafka#consumer-1| broker down":    true,
		"KeyError: 2": true,
		"java.lang.IllegalStateException: closed":       true,
		"[main] INFO ConsumerConfig - error.handler=no": false,
		"%6|1767225600.000|FAIL|rdkafka#consumer-1|":    false,
		"closing the fetcher":                           false,
	} {
		if IsWarning(line) != want {
			t.Errorf("%q: want %t", line, want)
		}
	}
}
