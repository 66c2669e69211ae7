// Package simtest_test runs whole tests of sim/simtest, with gen and realbroker, through the supported API. The tests that look
// into single runs are beside the code.
package simtest_test

import (
	"fmt"
	"os"
	"testing"
	"time"

	"trial/internal/machine/lessgc"
	"trial/sim/simtest"
)

func TestMain(m *testing.M) {
	lessgc.Set()
	os.Setenv("SIM_PROCESS", "plain") // tests/e2e/gotest pays for Live's second build
	m.Run()
}

var orders = []simtest.Topic{{Name: "orders", Partitions: 2, Set: map[string]string{"min.insync.replicas": "2"}}}

func send(c *simtest.Cluster) {
	p := c.Producer("p")
	p.Send("orders", "k", "v")
	c.Await(p.Acked(1))
}

func sendOrders(c *simtest.Cluster, n int) *simtest.Producer {
	shop := c.Producer("shop")
	shop.SendEvery(20*time.Millisecond, n, "orders", func(i int) (key, value string) { return "", fmt.Sprint("order ", i) })
	return shop
}
