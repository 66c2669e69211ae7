package simtest_test

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"trial/sim/simtest"
)

var fromEarliest = []simtest.Group{{Name: "workers", Set: map[string]string{"share.auto.offset.reset": "earliest"}}}

func TestLocksOfAShareConsumer(t *testing.T) {
	simtest.Run(t, simtest.Config{Topics: []simtest.Topic{{Name: "jobs"}}, Groups: fromEarliest, Seeds: 2}, func(c *simtest.Cluster) {
		c.Producer("shop").Send("jobs", "", "job")
		w := c.ShareConsumer("w", "workers", "jobs", simtest.Explicit, simtest.RecordLimit(1))
		next := func(count int) simtest.ShareRecord {
			got := w.Poll(time.Minute)
			if len(got) != 1 || got[0].Deliveries != count {
				c.Fatalf("want delivery %d, got %v", count, got)
			}
			return got[0]
		}
		commit := func(r simtest.ShareRecord, how simtest.Acknowledgement) *simtest.Operation {
			w.Acknowledge(r, how)
			op := w.Commit()
			c.Await(op.Settled())
			return op
		}
		r := next(1)
		c.RunFor(20 * time.Second)
		c.Check(commit(r, simtest.Renew).OK(), "the renewal has failed")
		r = next(1)
		c.RunFor(20 * time.Second)
		c.Check(commit(r, simtest.Release).OK(), "the renewed lock has ended")
		r = next(2)
		c.RunFor(31 * time.Second)
		late := commit(r, simtest.Accept)
		c.Check(errors.Is(late.Err(), kerr.InvalidRecordState) && !late.Unknown(), "after the end of the lock: %v", late.Err())
		r = next(3)
		other := c.ShareConsumer("other", "workers", "jobs")
		c.Await(other.GroupStable())
		c.Check(len(other.Records()) == 0 && !c.Holds(other.Drained()), "the record is locked, but other has %v", other.Records())
		c.Kill("w")
		w.Acknowledge(r, simtest.Accept)
		c.Await(other.Delivered(1), other.Drained())
		c.Check(other.Records()[0].Deliveries == 4, "%v", other.Records())
	})
}

func TestShareConsumersGetAllRecordsUnderFaults(t *testing.T) {
	simtest.Run(t, simtest.Config{Topics: []simtest.Topic{{Name: "jobs", Partitions: 2}}, Groups: fromEarliest, Faults: simtest.Budget, Seeds: 1}, func(c *simtest.Cluster) {
		shop, a := c.Producer("shop"), c.ShareConsumer("a", "workers", "jobs")
		c.ShareConsumer("b", "workers", "jobs")
		shop.SendEvery(200*time.Millisecond, 100, "jobs", func(i int) (key, value string) { return "", fmt.Sprint("job ", i) })
		c.Await(shop.Settled())
		c.Calm()
		c.Await(a.HasAllOf(shop), a.Drained())
	})
}
