// These tests have a package of their own, so that the second build of Live need not compile their imports.
package programs

import (
	"testing"

	"trial/sim/simtest"
	"trial/sim/simtest/realbroker"
	"trial/try"
)

func billing(t *testing.T, pkg string) try.Trial {
	t.Setenv("TRIAL_CACHE", t.TempDir()) // this module is temporary, so no later run needs its programs
	return try.Trial{Package: pkg, In: "orders", Out: "invoices", Flags: []string{"--jobs=1", "--faults=brief: 1s kill app-1 after commit for 1s"}}
}

func TestACorrectServicePasses(t *testing.T) {
	result := try.Test(t, billing(t, "../billing/fixed"))
	if result.Verdict != try.Pass || result.Accounts[0].Records.Checked == 0 {
		t.Errorf("the verdict is %s, with %+v", result.Verdict, result.Accounts)
	}
}

func TestALossIsAValue(t *testing.T) {
	result, err := try.Run(t.Context(), billing(t, "../billing"))
	if err != nil {
		t.Fatal(err)
	}
	if f := result.Failure; result.Verdict != try.Fail || f.Kind != "lost" || f.Record.Topic != "orders" {
		t.Error(result.Text)
	}
}

func TestABrokerIsAProgram(t *testing.T) {
	broker := realbroker.Engine("../serve.yaml")
	loaded, err := broker.Load()
	if err != nil || !loaded.Described {
		t.Fatalf("Load returns %v, %v", loaded, err)
	}
	simtest.Run(t, simtest.Config{Engine: broker, Brokers: 1, Topics: []simtest.Topic{{Name: "orders"}}}, func(c *simtest.Cluster) {
		c.Producer("shop").Send("orders", "", "order")
		c.Await(c.Consumer("audit", "orders").Delivered(1))
	})
}
