package scenario

import (
	"testing"

	"trial/client"
	"trial/faults"
	"trial/sim/cluster/plan"
)

func TestOldProducersRenewTheirEpochIfAMarkerCanBeLate(t *testing.T) {
	for class, want := range map[string]int{
		"markers": int(client.RenewAlways), "add-to-txn": int(client.RenewAlways), "produce": int(client.RenewAfterSilence),
	} {
		late := faults.Fault{Action: faults.Late, Class: class, After: faults.Change{Kind: faults.Retried}}
		p := plan.Plan{Clients: make([]plan.Client, 1), Faults: faults.Schedule{late}}
		p.Clients[0].Renewal = int(client.RenewAfterSilence)
		fitRenewals(&p)
		if got := p.Clients[0].Renewal; got != want {
			t.Errorf("with late %s: renewal=%d, want %d", class, got, want)
		}
	}
}
