package files

import (
	"slices"
	"testing"

	"trial/sim/service/spec"
)

func TestCommandsAreSplitAsAShellDoes(t *testing.T) {
	for line, want := range map[string][]string{
		`java -jar billing.jar`:            {"java", "-jar", "billing.jar"},
		`psql -c 'select * from t' ""`:     {"psql", "-c", "select * from t", ""},
		`kcat -b {{ brokers }} -f "%k\n"`:  {"kcat", "-b", "{{brokers}}", "-f", `%k\n`},
		`initdb && exec postgres`:          {"sh", "-c", "initdb && exec postgres"},
		`MODE=fast app`:                    {"sh", "-c", "MODE=fast exec app"},
		`app "$KAFKA_BOOTSTRAP_SERVERS" x`: {"sh", "-c", `exec app "$KAFKA_BOOTSTRAP_SERVERS" x`},
	} {
		if got, err := spec.SplitCommand(line); err != nil || !slices.Equal(got, want) {
			t.Errorf("%s: %q, %v", line, got, err)
		}
	}
	if _, err := spec.SplitCommand(`app 'open`); err == nil {
		t.Error("an open quote is accepted")
	}
}
