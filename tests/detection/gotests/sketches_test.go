package gotests

import (
	"fmt"
	"os"
	"testing"
	"time"

	"pgregory.net/rapid"

	"trial/client"
	"trial/sim/cluster/plan"
	"trial/sim/simtest"
	"trial/sim/simtest/gen"
	"trial/tests/internal/detect"
	"trial/tests/internal/sketches"
	"trial/tests/internal/usertest"
)

// eachMistake searches each mistake or its correction with each group protocol.
func eachMistake(t *testing.T, wrong bool) {
	protocols := []client.Protocol{client.ClassicProtocol, client.ConsumerProtocol}
	var names []string
	for _, m := range sketches.Mistakes {
		for _, p := range protocols {
			names = append(names, m.Name+"/"+p.String())
		}
	}
	detect.Rows(t, names, func(t *testing.T, i int) int {
		m, cfg, seen := sketches.Mistakes[i/2], sketches.Config, map[uint64]bool{}
		if wrong {
			cfg.WantFailure, cfg.KeepGoing = m.Failure, true // a stored failure would replace the search
		}
		simtest.Run(t, cfg, func(c *simtest.Cluster) {
			seen[c.Seed()] = true
			m.Test(sketches.Variant{Wrong: wrong, Protocol: protocols[i%2]}, c)
		})
		t.Log(len(seen), "seeds")
		return len(seen)
	})
}

func TestRandomFaultsFindEachMistake(t *testing.T) { eachMistake(t, true) }

func TestCorrectionsPass(t *testing.T) { eachMistake(t, false) }

func TestTheDefaultFindsARelayWithWeakAcks(t *testing.T) {
	detect.Resume(t)
	t.Chdir(t.TempDir())
	cfg := simtest.Config{Topics: []simtest.Topic{{Name: "orders"}, {Name: "bills", Partitions: 3}}, Faults: simtest.Everywhere, Seeds: 1, WantFailure: "(acks=1)"}
	cfg.Plan = func(p *plan.Plan) { p.Faults = nil }
	for partition := range 3 {
		simtest.Run(t, cfg, func(c *simtest.Cluster) {
			c.Service("relay", 1, func(p *simtest.Process) error {
				in, out := p.GroupConsumer("relay", "orders", simtest.Earliest, simtest.ManualCommit), p.Producer(simtest.Acks("1"))
				for {
					for _, r := range in.Poll(time.Second) {
						sent := out.SendTo("bills", partition, r.Key, r.Value)
						c.Await(out.Settled())
						if !sent.Acked() {
							return sent.Err()
						}
					}
					in.Commit()
				}
			})
			shop := c.Producer("shop")
			shop.SendEvery(100*time.Millisecond, 100, "orders", func(i int) (string, string) { return "", fmt.Sprint(i) })
			c.Await(shop.Settled())
			c.Calm()
			c.Topic("bills", simtest.Value).AtLeastOnce(c.Acked("orders"))
		})
	}
}

func TestRapidFindsAMistake(t *testing.T) {
	const envCase = "USER_CASE"
	if os.Getenv(envCase) == "" {
		t.Parallel()
		detect.Resume(t)
		user := usertest.Temp(t)
		user.Again(t, envCase+"=wrong").Match(t, `\[rapid\] failed after .*charges.AtMostOnce: .*kept: `)
		user.Again(t, envCase+"=draws").Match(t, `\[rapid\] failed after \d+ tests: 3 is too large`)
		return
	}
	usertest.BriefRapid(t)
	body := func(c *simtest.Cluster) { sketches.Mistakes[1].Test(sketches.Variant{Wrong: true}, c) }
	rapid.Check(t, func(t *rapid.T) {
		if os.Getenv(envCase) == "draws" {
			body = func(c *simtest.Cluster) {
				n := rapid.IntRange(0, 3).Draw(t, "n")
				if n > 2 {
					t.Fatalf("%d is too large", n)
				}
				c.Effects("none").AtLeastOnce(c.Acked()) // a run without records is skipped
			}
		}
		gen.Run(t, sketches.Config, body)
	})
}
