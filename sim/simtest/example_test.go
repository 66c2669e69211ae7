package simtest_test

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"trial/sim/simtest"
)

func TestOrders(t *testing.T) {
	cfg := simtest.Config{Topics: []simtest.Topic{{Name: "orders", Partitions: 3}}, Faults: simtest.Budget}
	simtest.Run(t, cfg, func(c *simtest.Cluster) {
		shop, audit := c.Producer("shop"), c.Consumer("audit", "orders")
		shop.SendEvery(20*time.Millisecond, 500, "orders", func(i int) (key, value string) { return "", fmt.Sprint("order ", i) })
		c.Fault("kill leader of orders-0 for 3s")
		c.Await(shop.Settled())
		c.Calm()
		c.Await(audit.HasAllOf(shop))
	})
}

// The docs must contain the test above, word for word.
func TestDocumentsShowWhatCompiles(t *testing.T) {
	self, err := os.ReadFile("example_test.go")
	if err != nil {
		t.Fatal(err)
	}
	code := string(self)
	code = code[strings.Index(code, "func TestOrders"):]
	code = code[:strings.Index(code, "\n}\n")+3]
	if !strings.Contains(file(t, "../../docs/guide/go-tests.md"), code) {
		t.Errorf("docs/guide/go-tests.md does not show\n%s", code)
	}
}
