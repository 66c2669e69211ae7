package sweep

import "testing"

func TestTheVariableReplacesTheUsualNumber(t *testing.T) {
	for text, want := range map[string]int{"": 3, "200": 200} {
		t.Setenv("SIM_RUNS", text)
		if got := Runs(t, 3); got != want {
			t.Errorf("SIM_RUNS=%q gives %d runs, want %d", text, got, want)
		}
	}
}
