package simtest

import (
	"fmt"
	"testing"
	"time"

	"trial/sim/linear"
	"trial/sim/simtest/internal/testrun"
)

func TestLinearizable(t *testing.T) {
	check := func(read string, limit int64) testrun.Outcome {
		_, _, o := try(t, oneBroker, func(c *Cluster) error {
			history := linear.NewRegister()
			history.SetLimit(limit)
			for i := 0; i < 5 && read != ""; i++ {
				history.Write(c.Caller("alice"), fmt.Sprint(i)).Return("")
				c.RunFor(time.Second)
			}
			if op := history.Read(c.Caller("bob")); read != "" {
				op.Return(read)
			}
			c.Linearizable(history)
			return nil
		})
		return o
	}
	says(t, check("3", 0), `not linearizable(?s).* alice +write "4".* bob +read.*"3"`)
	if o := check("4", 0); o.Key() != "" || o.WhyUnchecked() != "" || len(o.Gaps) > 0 {
		t.Errorf("a correct history: %v, %q, %v", o.Fails, o.WhyUnchecked(), o.Gaps)
	}
	if o := check("", 0); o.Key() != "" || o.WhyUnchecked() == "" {
		t.Errorf("no completed operation: %v, %+v", o.Fails, o.Claims)
	}
	if o := check("4", 1); o.Key() != "" || len(o.Gaps) != 1 {
		t.Errorf("an unfinished search: %v, %v", o.Fails, o.Gaps)
	}
}
