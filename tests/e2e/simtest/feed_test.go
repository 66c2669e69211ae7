package simtest_test

import (
	"fmt"
	"testing"
	"time"

	"trial/sim/simtest"
)

// A service that ignores a failed delivery may lose only a record that is alone in its batch.
func TestAFeedSendsSingleRecords(t *testing.T) {
	t.Setenv("SIM_SEED", "1")
	t.Setenv("SIM_SHRUNK", "situation 12s single-records for 9s")
	simtest.Live(t, simtest.Config{Topics: []simtest.Topic{{Name: "orders"}}}, func(c *simtest.LiveCluster) {
		shop := c.Producer("shop")
		shop.SendEvery(200*time.Millisecond, 150, "orders", func(i int) (key, value string) { return "", fmt.Sprint("order ", i) })
		time.Sleep(13*time.Second - c.Now())
		before := len(c.Acked("orders"))
		time.Sleep(6 * time.Second)
		sent := len(c.Acked("orders")) - before
		c.Check(sent == 3, "%d records in six seconds, want 3", sent)
		c.Await(shop.Settled())
	})
}
