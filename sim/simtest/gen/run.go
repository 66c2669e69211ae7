package gen

import (
	"cmp"
	"fmt"
	"io"
	"reflect"
	"time"

	"pgregory.net/rapid"

	"trial/faults"
	"trial/sim/cluster/run"
	"trial/sim/service"
	"trial/sim/simtest"
	"trial/sim/simtest/internal/property"
)

// Run runs a simtest.Run or simtest.Live test function as part of a rapid property:
//
//	rapid.Check(t, func(t *rapid.T) { gen.Run(t, cfg, payments) })
//
// rapid chooses a seed, which has the faults and aimed repeats that it has in simtest.Run, and adds up to eight faults.
// Config.Situations is ignored. The function may draw its own values from t, and gets the same ones in each run of a
// case. Put your assertions inside it: a case with several runs is skipped when they have passed, so the code after
// the call sees no repeats. A run without any records is skipped, too, unless Config.Idle is set.
//
// Trial shrinks the faults of a failure and saves a regression case. rapid then shrinks your draws, and saves them with
// those faults in testdata/rapid. Under rapid.MakeFuzz a run has only the added faults, so prefer simtest.Fuzz.
//
// Trial repeats the draws through rapid's private fields. If your rapid version lacks those, a case has only one run,
// and a Live function, which runs in a child process, fails the test. Draw only in the test function's goroutine. rapid.MakeFuzz
// doesn't work with -fuzz there. Shrinking a drawn number takes about a hundred runs, so for Live functions
// -rapid.shrinktime defaults to two minutes.
func Run[F simtest.Function | simtest.LiveFunction](t *rapid.T, cfg simtest.Config, fn F) {
	t.Helper()
	c, ended := newCase(t)
	c.Test.Helper()
	c.Config, c.Function = cfg, fn
	c.Seed = cmp.Or(c.Seed, uint64(drawQuietly(t, c, rapid.Uint16(), "seed")))
	c.Faults = func(from service.Choices) faults.Schedule {
		if from.Len() == 0 {
			return nil
		}
		list := rapid.Map(rapid.SliceOfN(choice(from), 0, service.MostChosen), func(list []faults.Fault) readable { return list })
		return faults.Schedule(drawQuietly(t, c, list, "faults")).Sorted()
	}
	o, err := property.Run(c)
	ended(o)
	if o.Output != "" {
		t.Log(o.Output)
	}
	switch {
	case err != nil:
		t.Fatal(err)
	case isOfRapid(o.Panic):
		t.Log(o.Text)
		panic(o.Panic)
	case o.Empty:
		t.Skip(o.Text)
	case o.Failed:
		t.Fatal(o.Text)
	}
	t.Log(o.Text)
}

// drawQuietly logs a draw only if it selects the run that Trial reports. Fail files have these draws before the user's.
func drawQuietly[V any](t *rapid.T, c property.Case, g *rapid.Generator[V], label string) V {
	if c.Begin != nil && !c.IsStored {
		defer logTo(t, io.Discard)()
	}
	return g.Draw(t, label)
}

func isOfRapid(panicked any) bool {
	return panicked != nil && reflect.TypeOf(panicked).PkgPath() == reflect.TypeFor[rapid.T]().PkgPath()
}

// readable is a list of faults that rapid prints as text.
type readable []faults.Fault

// GoString implements fmt.GoStringer.
func (r readable) GoString() string { return "\n" + faults.Schedule(r).String() }

func choice(from service.Choices) *rapid.Generator[faults.Fault] {
	grade := rapid.IntRange(0, service.Grades-1)
	return rapid.Custom(func(t *rapid.T) faults.Fault {
		return from.Fault(service.Choice{
			Form: rapid.IntRange(0, from.Len()-1).Draw(t, "form"), Target: grade.Draw(t, "target"),
			Skip: grade.Draw(t, "skip"), At: grade.Draw(t, "at"), For: grade.Draw(t, "for"),
		})
	})
}

// Actions returns state machine actions for rapid's T.Repeat. Call it inside the function passed to [Run]. Add or
// replace actions as you like.
//
//   - "send" sends some records with new values to the topic
//   - "poll" lets a member poll, which needs simtest.ManualPoll
//   - "commit" commits what a member has polled
//   - "fault" kills, shuts down, pauses or partitions a member or a broker, or stalls its heartbeats
//   - "wait" lets time pass
//
// Without members there are no polls and commits, and the faults hit the test's services instead.
func Actions(c *simtest.Cluster, producer *simtest.Producer, topic string, members ...*simtest.GroupConsumer) map[string]func(*rapid.T) {
	member := func(t *rapid.T) *simtest.GroupConsumer {
		return members[rapid.IntRange(0, len(members)-1).Draw(t, "member")]
	}
	seconds := func(t *rapid.T, from ...int) time.Duration {
		return time.Duration(rapid.SampledFrom(from).Draw(t, "seconds")) * time.Second
	}
	actions := map[string]func(*rapid.T){
		"send": func(t *rapid.T) {
			for range rapid.IntRange(1, 5).Draw(t, "records") {
				producer.Send(topic, "", fmt.Sprint("record ", len(producer.Sent())))
			}
		},
		"fault": func(t *rapid.T) {
			form := rapid.SampledFrom([]string{"kill %s", "hold heartbeat from %s", "stop %s", "pause %s", "cut %s | rest"}).Draw(t, "fault")
			target := rapid.SampledFrom(targets(c, members)).Draw(t, "target")
			c.Fault(fmt.Sprintf(form+" for %gs", target, seconds(t, 1, 10, 60).Seconds()))
		},
		"wait": func(t *rapid.T) { c.RunFor(seconds(t, 1, 5, 50)) },
	}
	if len(members) > 0 {
		actions["poll"] = func(t *rapid.T) { member(t).Poll(seconds(t, 5, 1)) }
		actions["commit"] = func(t *rapid.T) { c.Await(member(t).Commit().Settled()) }
	}
	return actions
}

// targets returns the names of the members, or else those of the machines of services, and then those of the brokers.
func targets(c *simtest.Cluster, members []*simtest.GroupConsumer) (names []string) {
	for _, m := range members {
		names = append(names, m.Name())
	}
	if len(members) == 0 {
		names = run.Machines(c.Stage())
	}
	p := c.Stage().Plan()
	return append(names, p.BrokerNames()...)
}
