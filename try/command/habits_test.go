package command

import (
	"context"
	"os"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"trial/internal/cli"
	"trial/internal/testkit/tier"
)

// withHabit handles records in a way that the first ones do not show.
func (s testService) withHabit(ctx context.Context, cl *kgo.Client) {
	var due time.Time
	for count := 0; ctx.Err() == nil; {
		orders := cl.PollRecords(ctx, 200).Records()
		for _, order := range orders {
			if s.is("late-batch") && string(order.Key) == seldomID {
				due = time.Now().Add(5 * time.Minute)
				time.AfterFunc(time.Until(due), func() { s.process(cl, order) })
			} else if order.Topic == "orders" || !s.is("one-handler") {
				s.process(cl, order)
			}
		}
		if time.Since(due) > time.Second {
			_ = cl.CommitRecords(context.Background(), orders...)
		}
		count += len(orders)
		if s.is("recycles") && count > 300 {
			cl.Close()
			os.Exit(0)
		}
	}
}

func TestTryKnowsHabitsThatTheFirstRecordsHide(t *testing.T) {
	tier.Need(t, tier.Long, "it runs processes for seconds")
	needVirtualTime(t)
	const newTopics = "--situations,app: similar topics are created before a restart"
	for _, x := range []struct {
		service, flags string
		code           int
		want           string
	}{
		{"late-batch", "--faults,calm", cli.ExitPass, "PASS"},
		{"recycles", "--situations,app: a backlog after downtime", cli.ExitPass, "has ended by itself"},
		{"pattern", newTopics, cli.ExitPass, "PASS"},
		{"pattern one-handler", newTopics, cli.ExitFail, "warning: +the services have committed .* of the new topic"},
	} {
		t.Run(x.service, func(t *testing.T) {
			t.Parallel()
			code, output := tryService(t, "--strict,--out,invoices,--shrink-runs,0,"+x.flags, "habit "+x.service)
			expect(t, code, output, x.code, x.want)
		})
	}
}
