package user

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"
	"time"

	"trial/sim/simtest"
)

func TestGoPackage(t *testing.T) {
	cfg := simtest.Config{Topics: []simtest.Topic{{Name: "orders"}}, Seeds: 1, ShrinkRuns: 1}
	simtest.Live(t, cfg, func(c *simtest.LiveCluster) {
		shop, charges := c.Producer("shop"), c.Effects("charges")
		bank := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { charges.Add(r.FormValue("order")) }))
		t.Cleanup(bank.Close)
		c.Program("payments", 1, strings.Fields("BANK="+bank.URL+" "+os.Getenv("COMMAND"))...)
		c.Fault("kill payments-1 after commit for 1s")
		shop.SendEvery(time.Second, 10, "orders", func(i int) (key, value string) { return "", fmt.Sprint(i) })
		c.Await(shop.Settled())
		if mode == "stops" {
			c.Fault("stop payments-1 for 1s")
			time.Sleep(time.Second)
		}
		c.Calm()
		charges.AtLeastOnce(c.Acked("orders"))
	})
}
