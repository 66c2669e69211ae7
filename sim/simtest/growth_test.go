package simtest

import (
	"fmt"
	"runtime"
	"testing"
	"time"
)

// allocatedBy returns the bytes that a pipeline allocates, in which a broker restarts and the test waits for several conditions.
func allocatedBy(t *testing.T, topics, partitions, consumers int) uint64 {
	var before, after runtime.MemStats
	cfg := Config{Lossless: true, Set: map[string]string{"min.insync.replicas": "2"}}
	for i := range topics {
		cfg.Topics = append(cfg.Topics, Topic{Name: fmt.Sprint("orders", i), Partitions: partitions})
	}
	runtime.ReadMemStats(&before)
	_, _, o := try(t, cfg, withError(func(c *Cluster) {
		var member *GroupConsumer
		for i := range consumers {
			member = c.GroupConsumer(fmt.Sprint("billing", i), "billing", "orders0", Earliest)
		}
		shop := c.Producer("shop")
		shop.SendEvery(time.Second/10, 20, "orders0", func(i int) (key, value string) { return "", fmt.Sprint(i) })
		c.Await(member.GroupStable(), shop.Settled(), member.HasAllOf(shop))
		leader := c.Leader("orders0", 0)
		c.Stop(leader)
		c.Await(LeaderIsNot(leader, "orders0", 0))
		c.Calm()
		c.Await(ISRFull())
	}))
	runtime.ReadMemStats(&after)
	if len(o.Fails) > 0 {
		t.Fatal(o.Fails[0].Text)
	}
	return after.TotalAlloc - before.TotalAlloc
}

// tests/benchmarks/growth measures the time.
func TestWorkIsLinearInPartitionsTopicsAndConsumers(t *testing.T) {
	for name, allocated := range map[string]func(times int) uint64{
		"partitions": func(times int) uint64 { return allocatedBy(t, 1, 15*times, 2) },
		"topics":     func(times int) uint64 { return allocatedBy(t, 4*times, 2, 2) },
		"consumers":  func(times int) uint64 { return allocatedBy(t, 1, 3, 21*times) },
	} {
		few, many := allocated(1), allocated(10)
		if t.Logf("%s: %d and %d bytes", name, few, many); many > 13*few {
			t.Errorf("ten times the %s allocate %d times as much", name, many/few)
		}
	}
}

func TestShrinkingIsLimitedWithManyPartitions(t *testing.T) {
	for partitions, runs := range map[int]int{200: 100, 400: 50, 5000: 20} {
		cfg := Config{Topics: []Topic{{Name: "orders", Partitions: partitions}}}.ofRun()
		if cfg.ShrinkRuns != runs || cfg.Minimizes != (partitions == 200) {
			t.Errorf("%d partitions: %d runs, minimizes: %v", partitions, cfg.ShrinkRuns, cfg.Minimizes)
		}
	}
}
