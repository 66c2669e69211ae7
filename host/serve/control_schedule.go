package serve

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"trial/clock"
	"trial/engine"
	"trial/faults"
)

const (
	forever         = clock.Duration(endless)
	defaultDuration = time.Minute
	maxDuration     = 2 * time.Hour // such a schedule has fewer than maxSchedule faults
	faultsPoll      = 5 * time.Millisecond
)

// Draw describes a fault schedule that is generated from a seed.
type Draw struct {
	Seed uint64
	// Duration is the time after which all faults have ended, from a second to two hours. Zero: a minute.
	Duration time.Duration
	// Actions are some of kill, stop, pause, cut and slow. Empty: all that are possible.
	Actions []string
	// Topic makes about half of the faults name a role: the leader or a follower of a partition of this topic, or the
	// controller. Empty: all faults name brokers by id.
	Topic string
	// Overlap allows several faults at the same time. Without it a fault begins after the one before it has ended.
	Overlap bool
}

// DrawSchedule generates a fault schedule for Inject. The text depends only on d, the ids of the brokers and the number
// of partitions of d.Topic.
func (c *Cluster) DrawSchedule(d Draw) (string, error) {
	d.Duration = cmp.Or(d.Duration, defaultDuration)
	if d.Duration < time.Second || d.Duration > maxDuration {
		return "", fmt.Errorf("duration = %v: a schedule takes from 1s to 2h", d.Duration)
	}
	ids, length := c.clusterIDs(), clock.Ms(d.Duration.Milliseconds())
	scope := faults.Scope{Until: clock.Instant(length)}
	for _, id := range ids {
		scope.Brokers = append(scope.Brokers, nodeTarget(id).Node)
	}
	// Some faults last longer than broker.session.timeout.ms, so that the controller fences the broker.
	mix := faults.Climate{Gap: min(3*clock.Second, length/10), Long: min(14*clock.Second, length/3)}
	var err error
	if mix.Weights, err = weights(d.Actions, len(ids)); err != nil {
		return "", err
	}
	if d.Topic != "" {
		topic := c.newestImage().Topic(d.Topic)
		if topic == nil {
			return "", fmt.Errorf("topic %s does not exist%s", d.Topic, didYouMean(d.Topic, c.topics()))
		}
		for i := range topic.Partitions {
			scope.Partitions = append(scope.Partitions, d.Topic+"-"+strconv.Itoa(i))
		}
		mix.Roles = 50
	}
	var list faults.Schedule
	var delay clock.Duration // of all later faults, so that they do not overlap
	for _, f := range faults.Draw(engine.NewStream(d.Seed, "on demand schedule"), mix, scope) {
		f.At = f.At.Add(delay + clock.Millisecond) // every line has a time
		if f.For = min(f.For, scope.Until.Sub(f.At)); f.For <= 0 {
			break
		}
		if !d.Overlap {
			delay += f.For
		}
		list = append(list, c.realFault(f))
	}
	text := fmt.Sprintf("# seed %d, %v, brokers %s\n", d.Seed, d.Duration, strings.Join(scope.Brokers, " "))
	for line := range strings.Lines(list.String()) {
		text += strings.TrimLeft(line, " ")
	}
	return text, nil
}

// weights returns the mix of the actions with these names, in a fixed order.
func weights(names []string, brokers int) (list []faults.Weight, err error) {
	for _, name := range names {
		switch action := faults.Action(name); {
		case !slices.Contains(realActions, action):
			return nil, fmt.Errorf("a schedule cannot have the action %q; possible are kill, stop, pause, cut and slow", name)
		case action == faults.Cut && brokers < 2:
			return nil, errors.New("cut separates brokers from each other, and this cluster has only one")
		}
	}
	for _, action := range realActions {
		if slices.Contains(names, string(action)) || len(names) == 0 && (action != faults.Cut || brokers > 1) {
			list = append(list, faults.Weight{Action: action, Share: 1})
		}
	}
	return list, nil
}

// realFault turns a generated fault into the most similar one that a running cluster has.
func (c *Cluster) realFault(f faults.Fault) faults.Fault {
	f.OneWay = false
	if t := &f.Left[0]; t.Node == faults.Follower && c.checkTarget(*t) != nil {
		t.Node = faults.Leader
	}
	switch f.Action {
	case faults.Slow:
		f.Right = nil
	case faults.Cut:
		f.Right = []faults.Target{{Node: faults.Rest}}
	}
	return f
}

func nodeTarget(id int32) faults.Target { return faults.Target{Node: "n" + strconv.Itoa(int(id))} }

// timer begins or ends faults later.
type timer struct {
	*time.Timer
	at     time.Time
	begins faults.Schedule // faults with the same time
}

// schedule starts the timers of sorted faults. Faults with the same time begin in their order. The caller has locked
// c.control.
func (c *Cluster) schedule(list faults.Schedule, heals int) {
	for len(list) > 0 {
		n := 1
		for n < len(list) && list[n].At == list[0].At {
			n++
		}
		now := list[:n]
		list = list[n:]
		c.control.later(time.Duration(now[0].At), now, func() {
			for _, f := range now {
				if err := c.apply(f, heals); errors.Is(err, errHealed) {
					return
				} else if err != nil && !errors.As(err, new(otherProcess)) {
					c.report("fault was skipped", f, err)
				}
			}
		})
	}
}

// later calls f after a duration, unless the cluster has ended. The timer is in c.timers until f has returned. The
// caller has locked c.
func (c *control) later(d time.Duration, begins faults.Schedule, f func()) *timer {
	if c.closed {
		return nil
	}
	t := &timer{at: time.Now().Add(d), begins: begins}
	t.Timer = time.AfterFunc(d, func() {
		c.mu.Lock()
		t.begins = nil
		c.mu.Unlock()
		f()
		c.mu.Lock()
		defer c.mu.Unlock()
		c.remove(t)
	})
	c.timers = append(c.timers, t)
	return t
}

// cancel stops a timer, which may be nil. The caller has locked c.
func (c *control) cancel(t *timer) {
	if t != nil && t.Stop() {
		c.remove(t)
	}
}

func (c *control) remove(t *timer) {
	if i := slices.Index(c.timers, t); i >= 0 {
		c.timers = slices.Delete(c.timers, i, i+1)
	}
}

// scheduled returns the faults that have not begun, each with the time until it begins. running is true until these
// and all other faults with a duration have ended.
func (c *Cluster) scheduled() (list faults.Schedule, running bool) {
	c.control.mu.Lock()
	defer c.control.mu.Unlock()
	for _, t := range c.control.timers {
		for _, f := range t.begins {
			f.At = clock.Instant(max(time.Until(t.at).Round(time.Millisecond), 0))
			list = append(list, f)
		}
	}
	return list.Sorted(), len(c.control.timers) > 0
}

// AwaitFaults waits until all faults passed to Inject have started, those with a duration have ended, and restarted
// brokers are serving again.
func (c *Cluster) AwaitFaults(ctx context.Context) error {
	poll := time.NewTicker(faultsPoll)
	defer poll.Stop()
	for {
		c.control.mu.Lock()
		running := len(c.control.timers) > 0
		c.control.mu.Unlock()
		if !running {
			return nil
		}
		select {
		case <-poll.C:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}
