package simrun

import (
	"encoding/json"
	"path/filepath"
	"testing"

	"trial/internal/cli"
)

func TestDeliveryCountsAndKeepsThePlan(t *testing.T) {
	dir := t.TempDir()
	code, out, stderr := simrun(t, "delivery", "--json", "--seeds", "2", "--only", "at-least-once/consumer-cut-off", "-o", dir)
	var row struct {
		Key, Failed          string
		Records, Lost, Twice int
		Assumptions          []any
	}
	if err := json.Unmarshal([]byte(out), &row); err != nil || code != cli.ExitPass {
		t.Fatalf("exit %d, %v: %s%s", code, err, out, stderr)
	}
	if row.Key != "at-least-once/consumer-cut-off" || row.Records < 1000 || row.Lost > 0 || row.Twice == 0 || row.Failed != "" || len(row.Assumptions) != 2 {
		t.Errorf("%+v", row)
	}
	if code, out, _ := simrun(t, "replay", filepath.Join(dir, "at-least-once-consumer-cut-off.plan")); code != cli.ExitPass {
		t.Errorf("the plan does not pass: %s", out)
	}
}
