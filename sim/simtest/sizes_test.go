package simtest

import (
	"fmt"
	"math"
	"runtime"
	"strings"
	"testing"
	"time"
	"weak"
)

// memoryOf returns the bytes that a run of a small pipeline allocates, and those that it still holds after its check.
func memoryOf(t *testing.T, records, size int) (allocated, retained int64) {
	measure := func() (m runtime.MemStats) {
		runtime.GC()
		runtime.ReadMemStats(&m)
		return m
	}
	before := measure()
	text := failureOf(t, func(c *Cluster) {
		shop, billed := c.Producer("shop"), c.Effects("billed")
		c.Service("billing", 1, func(p *Process) error {
			for in := p.GroupConsumer("billing", "orders", Earliest); ; {
				for _, order := range in.Poll(time.Second) {
					billed.Add(order.Value)
				}
			}
		})
		padding := strings.Repeat("x", size)
		shop.SendEvery(5*time.Second/time.Duration(records), records, "orders", func(i int) (key, value string) { return "", fmt.Sprint(i) + padding })
		c.Await(c.GroupConsumer("audit", "audit", "orders", Earliest).HasAllOf(shop), shop.Settled())
		acked := c.Acked("orders")
		billed.AtLeastOnce(acked)
		retained = int64(measure().HeapAlloc) - int64(before.HeapAlloc)
		runtime.KeepAlive(acked)
	})
	if text != "" {
		t.Fatal(text)
	}
	return int64(measure().TotalAlloc - before.TotalAlloc), retained
}

func TestARunKeepsAValueOnceInMemoryAndOnceOnAllDisks(t *testing.T) {
	const records, size = 400, 100_000
	allocated, retained := memoryOf(t, records, size)
	if copies := float64(retained) / (records * size); copies > 2.9 { // the rest is buffers
		t.Errorf("the run holds %.1f copies of each value", copies)
	}
	if copies := allocated / (records * size); copies > 12 {
		t.Errorf("the run has allocated %d copies of each value", copies)
	}
}

func TestMemoryIsLinearInTheRecords(t *testing.T) {
	fewAllocated, fewRetained := memoryOf(t, 2000, 0)
	if allocated, retained := memoryOf(t, 20_000, 0); allocated > 13*fewAllocated || retained > 13*max(fewRetained, 4<<20) {
		t.Errorf("ten times the records allocate %d bytes instead of %d, and hold %d instead of %d", allocated, fewAllocated, retained, fewRetained)
	}
}

func TestAnOutcomeDoesNotKeepItsRunInMemory(t *testing.T) {
	var cluster weak.Pointer[Cluster]
	_, _, o := try(t, Config{Topics: orders, Idle: true}, withError(func(c *Cluster) {
		cluster = weak.Make(c)
		c.Service("app", 1, func(*Process) error { c.RunFor(time.Second); return nil })
		c.RunFor(2 * time.Second)
	}))
	for i := 0; i < 100 && cluster.Value() != nil; i++ { // the goroutine of the run may still be ending
		runtime.GC()
	}
	if cluster.Value() != nil || o.Services != 1 {
		t.Errorf("the cluster is still reachable, or the outcome has %d services", o.Services)
	}
}

func TestSizesThatCannotFinishAreRefused(t *testing.T) {
	for _, partitions := range []int{1_000_000, math.MaxInt} {
		_, err := Config{Topics: []Topic{{Name: "orders", Partitions: partitions}}, Faults: Everywhere}.ofRun().PlanOf(1)
		if err == nil || !strings.Contains(err.Error(), "1 to 10000 are possible") {
			t.Errorf("%d partitions: %v", partitions, err)
		}
	}
	send := func(n, size int) func(*Cluster) {
		value := strings.Repeat("x", size)
		return func(c *Cluster) {
			c.Producer("shop").SendEvery(time.Second/10_000, n, "orders", func(int) (string, string) { return "", value })
		}
	}
	for want, fn := range map[string]func(*Cluster){
		"864000000 records don't fit": send(24*3600*10_000, 1),
		"MiB of records don't fit":    send(1_000_000, 100_000),
		"number of records is -1":     send(-1, 1),
		"were sent at one instant": func(c *Cluster) {
			shop := c.Producer("shop")
			shop.Send("orders", "", "first")
			c.fed.burst = longestBurst
			shop.Send("orders", "", "one too many")
		},
		"would not finish": func(c *Cluster) { c.RunFor(100 * 365 * 24 * time.Hour) },
	} {
		if text := failureOf(t, fn); !strings.Contains(text, want) {
			t.Errorf("got %q, want %q", text, want)
		}
	}
}
