package simtest

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"

	"trial/sim/linux/exits"
	"trial/sim/simtest/internal/driver"
)

// ledgerTest stores orders. store gets a function that runs one transaction.
func ledgerTest(fault string, store func(call func(func(*Tx)) error, rows *Effects, id string) error) func(*Cluster) error {
	return func(c *Cluster) error {
		rows := c.Effects("rows")
		call := func(f func(*Tx)) error {
			return c.Transaction(context.Background(), 10*time.Millisecond, func(tx *Tx) error { f(tx); return nil })
		}
		c.Service("app", 1, func(p *Process) error {
			in := p.GroupConsumer("g", "orders", Earliest, ManualCommit)
			for {
				for _, r := range in.Poll(time.Second) {
					err := store(call, rows, r.Value)
					if err != nil {
						return err
					}
				}
				in.Commit()
			}
		})
		shop := c.Producer("shop")
		shop.SendEvery(time.Second, 15, "orders", func(i int) (string, string) { return "", fmt.Sprint(i) })
		c.RunFor(8500 * time.Millisecond)
		if fault != "" {
			c.Fault(fault)
		}
		c.Await(shop.Settled())
		c.Calm()
		rows.Once(c.Acked("orders"))
		return nil
	}
}

func idempotent(call func(func(*Tx)) error, rows *Effects, id string) error {
	return call(func(tx *Tx) {
		if _, done := tx.Get(id); !done {
			tx.Set(id, "")
			tx.Add(rows, id)
		}
	})
}

// keyFirst has two transactions, after some that only read.
func keyFirst(reads int) func(func(func(*Tx)) error, *Effects, string) error {
	return func(call func(func(*Tx)) error, rows *Effects, id string) error {
		for range reads {
			_ = call(func(*Tx) {})
		}
		done := false
		err := call(func(tx *Tx) { _, done = tx.Get(id); tx.Set(id, "") })
		if done || err != nil {
			return err
		}
		return call(func(tx *Tx) { tx.Add(rows, id) })
	}
}

var oneBroker = Config{Topics: []Topic{{Name: "orders"}}, Brokers: 1, Limit: 2 * time.Minute}

func TestTransactionsUnderFaults(t *testing.T) {
	const kill, reset = "kill app-1 after call for 1s", "reset app-1 | rest"
	for name, x := range map[string]struct {
		test func(*Cluster) error
		want string
	}{
		"one transaction, killed":  {ledgerTest(kill, idempotent), ""},
		"one transaction, unknown": {ledgerTest(reset, idempotent), ""},
		"two transactions":         {ledgerTest(kill, keyFirst(0)), "was lost"},
		"the error is ignored": {ledgerTest(reset, func(call func(func(*Tx)) error, rows *Effects, id string) error {
			_ = idempotent(call, rows, id)
			return nil
		}), "was lost"},
		"a retry without a key": {ledgerTest(reset, func(call func(func(*Tx)) error, rows *Effects, id string) error {
			for err := ErrUnknownOutcome; err != nil; {
				err = call(func(tx *Tx) { tx.Add(rows, id) })
			}
			return nil
		}), "was duplicated"},
	} {
		t.Run(name, func(t *testing.T) {
			_, _, o := try(t, oneBroker, x.test)
			says(t, o, x.want)
		})
	}
}

func TestAnExitOnALateUnknownOutcomeIsNoWarning(t *testing.T) {
	for writes, want := range map[bool]int{true: 0, false: 1} {
		_, _, o := try(t, oneBroker, func(c *Cluster) error {
			exited := false
			c.Service("app", 1, func(p *Process) error {
				if exited {
					return nil
				}
				p.Sleep(2 * time.Minute)
				if exited = true; !writes {
					return errors.New("tired")
				}
				return c.Transaction(context.Background(), 0, func(tx *Tx) error { tx.Set("k", "v"); return nil })
			})
			send(c)
			c.Fault("reset app-1 | rest")
			c.RunFor(3 * time.Minute)
			return nil
		})
		if got := exits.Warnings(o.Exits, nil); len(o.Exits) != 1 || len(got) != want {
			t.Errorf("want %d warnings for %+v, got %+v", want, o.Exits, got)
		}
	}
}

func TestTransactionsAreSerializableAndAtomic(t *testing.T) {
	says(t, liveOutcome(t, Config{Topics: orders, Idle: true}, func(c *LiveCluster) {
		rows, refused := c.Effects("rows"), errors.New("refused")
		var all sync.WaitGroup
		for _, result := range []error{nil, nil, refused, nil} {
			all.Go(func() {
				err := c.Transaction(c.Context(), time.Second, func(tx *Tx) error {
					marks, _ := tx.Get("marks")
					time.Sleep(time.Second)
					tx.Set("marks", marks+"x")
					tx.Add(rows, "mark")
					return result
				})
				c.Check(err == result, "got %v, want %v", err, result)
			})
		}
		all.Wait()
		c.Must(c.Transaction(c.Context(), 0, func(tx *Tx) error {
			marks, _ := tx.Get("marks")
			tx.Delete("marks")
			_, left := tx.Get("marks")
			c.Check(marks == "xxx" && rows.Count("mark") == 3 && !left, "%q, %d effects, left: %v", marks, rows.Count("mark"), left)
			return nil
		}))
	}), "")
}

func TestAKeptFailureIsAimedAtALaterCall(t *testing.T) {
	r, a, _ := try(t, oneBroker, ledgerTest("", keyFirst(0)))
	must(t, a.ApplyShrunk("8.5s kill service 1 after call for 1s"))
	says(t, r.Repeat(a, ""), "was lost")
	r.Function = steppedFunction(ledgerTest("", keyFirst(2)))
	says(t, r.Repeat(a, ""), "")
	loses := func(in driver.Input) bool { return r.Repeat(in.Attempt, "").Broken != "" }
	if !slices.ContainsFunc(r.AimAgain(driver.Input{Attempt: a}, &driver.Ran{}), loses) {
		t.Error("no variant shows the mistake")
	}
}
