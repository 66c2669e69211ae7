package shop

import (
	"context"
	"errors"
	"testing"
	"time"

	"trial/sim/simtest"
)

func TestEachPromiseTellsRightFromWrong(t *testing.T) {
	for _, x := range []struct {
		name, right, wrong string // the effects of the orders 0 and 1
		check              func(*simtest.Effects, simtest.Records)
	}{
		{"AtLeastOnce", "011", "0", func(e *simtest.Effects, of simtest.Records) { e.AtLeastOnce(of) }},
		{"AtMostOnce", "0", "011", func(e *simtest.Effects, of simtest.Records) { e.AtMostOnce(of) }},
		{"Once", "10", "011", func(e *simtest.Effects, of simtest.Records) { e.Once(of) }},
		{"InOrderByKey", "01", "10", func(e *simtest.Effects, of simtest.Records) { e.InOrderByKey(of) }},
		{"Within", "01", "0", func(e *simtest.Effects, of simtest.Records) { e.Within(time.Second, of) }},
	} {
		t.Run(x.name, func(t *testing.T) {
			both(t, failing("wrong."+x.name), func(c *simtest.Cluster) { // only the first failure counts
				placeOrders(c, 2)
				check := func(name, ids string) {
					for _, id := range ids {
						c.Effects(name).Add(string(id))
					}
					x.check(c.Effects(name), c.Acked("orders"))
				}
				check("right", x.right)
				check("wrong", x.wrong)
			})
		})
	}
}

func TestRecordsOfTopicsAreEffects(t *testing.T) {
	cfg := small()
	cfg.Topics = append(cfg.Topics, simtest.Topic{Name: "dead"})
	both(t, cfg, func(c *simtest.Cluster) {
		shop := c.Producer("shop")
		shop.Send("orders", "a", "apples")
		shop.Send("orders", "b", "beans")
		c.Await(shop.Settled())
		send(c, shop, "invoices", `{"order": {"id": "a"}}`)
		send(c, shop, "dead", "b")
		orders := c.Acked("orders").By(simtest.Key)
		c.Topic("invoices", simtest.Field("order.id")).OrDeadLetter("dead", simtest.Value).Once(orders)
		r := orders[0]
		equal(c, "the record", []any{r.ID(), r.Producer(), r.IsRequest(), r.String()}, []any{"a", "shop", false, `orders-0@0 (key "a", value "apples")`})
	})
}

func TestTheDatabaseIsAtomic(t *testing.T) {
	both(t, idle(), func(c *simtest.Cluster) {
		charges, began, declined := c.Effects("charges"), c.Now(), errors.New("declined")
		seen := ""
		for _, result := range []error{declined, nil, nil, nil} {
			err := c.Transaction(context.Background(), time.Second, func(tx *simtest.Tx) error {
				value, exists := tx.Get("a")
				seen += "[" + value + "]"
				tx.Set("a", "paid")
				if exists {
					tx.Delete("a")
				}
				tx.Add(charges, "a")
				return result
			})
			equal(c, "the result", err, result)
		}
		c.Must(charges.Taking(time.Second)(context.Background(), "b"))
		equal(c, "the values", seen, "[][][paid][]")
		equal(c, "the charges", []int{charges.Count("a"), charges.Count("b")}, []int{3, 1})
		equal(c, "the time", c.Now()-began, 5*time.Second)
	})
}

func TestACrashLoopFails(t *testing.T) {
	cfg, broken := failing("NoCrashLoop: app-1 has crashed"), errors.New("no database")
	simtest.Run(t, cfg, func(c *simtest.Cluster) {
		c.Service("app", 1, func(*simtest.Process) error { return broken })
		c.NoEndlessRebalancing()
		c.NoCrashLoop()
	})
	simtest.Live(t, cfg, func(c *simtest.LiveCluster) {
		c.Service("app", 1, func(context.Context, *simtest.Machine) error { return broken })
		c.NoEndlessRebalancing()
		c.NoCrashLoop()
	})
}

func TestEndlessRebalancingFails(t *testing.T) {
	cfg := failing("NoEndlessRebalancing: group g has rebalanced")
	simtest.Run(t, cfg, func(c *simtest.Cluster) {
		c.Service("app", 1, func(p *simtest.Process) error {
			for {
				in := p.GroupConsumer("g", "orders")
				in.Poll(5 * time.Second)
				in.Close()
			}
		})
		c.NoCrashLoop()
		c.NoEndlessRebalancing()
	})
	simtest.Live(t, cfg, func(c *simtest.LiveCluster) {
		c.Service("app", 1, func(ctx context.Context, _ *simtest.Machine) error {
			for ctx.Err() == nil {
				in := newMember(c)
				time.Sleep(5 * time.Second)
				in.Close()
			}
			return nil
		})
		c.NoCrashLoop()
		c.NoEndlessRebalancing()
	})
}
