package try

import (
	"testing"

	"trial/tests/internal/trials"
)

func TestConfirmRepeatsALossOnApacheKafka(t *testing.T) {
	r := trials.Confirmed(t, trials.LossFlags+",--confirm=0")
	if c := r.Confirmations[1]; c.Result != "occurred again" || c.Report.Engine != "kafka:4.4.0" || c.Report.Artifacts["n1"] == "" {
		t.Error(r.Text)
	}
}
