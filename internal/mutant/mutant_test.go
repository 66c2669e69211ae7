package mutant

import (
	"strings"
	"testing"
)

// tests/detection/mutants runs these commands.
func TestTheErrorNamesTheCommandThatBuildsAMutant(t *testing.T) {
	for id, want := range map[string]string{REP01: "-tags mutants", "REP-22": `-overlay "$(go run ./tools/mutants)"`} {
		err := Check(id)
		if has := Overlay != "" || id == REP01 && Enabled; has != (err == nil) || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", id, err)
		}
	}
}
