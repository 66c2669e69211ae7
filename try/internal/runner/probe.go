package runner

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"time"

	"trial/internal/data/xslices"
	"trial/internal/kafka/wire"
	"trial/internal/text/phrase"
	"trial/sim/service"
	"trial/sim/service/promise"
	"trial/sim/service/search"
	"trial/sim/service/spec"
	"trial/try/internal/load"
)

// topicsSeen has the topics that the services have used, without those of Kafka itself and the inner ones of Kafka Streams.
type topicsSeen struct{ named, read, written []string }

// The times of a probe.
const (
	probeLimit = 30 * time.Second // until a service names a topic
	probeWait  = 10 * time.Second // for its group, and then for its output
)

// probed is the result of a probe.
type probed struct {
	topics topicsSeen
	seen   service.Map
}

// probe starts the services, sends the first records, and returns what they have done. It checks nothing.
func (r *run) probe() probed {
	r.w.Enter("detecting the topics of the service")
	r.w.Accept(r.effects.AwaitReady())
	r.w.Accept(r.effects.AwaitProject())
	r.w.Await(probeLimit, func() bool { return len(r.topicsSeen().named) > 0 })
	r.w.Sleep(probeWait)
	r.traffic.SendLoad(r.w.Now()+firstLoad, firstShare)
	r.w.Sleep(firstLoad + probeWait)
	return probed{r.topicsSeen(), *r.drawMap()}
}

func (r *run) topicsSeen() (t topicsSeen) {
	for _, m := range r.w.Machines {
		u := r.w.Witness.Tap.UseOf(m.Name())
		own := func(names []string) []string {
			return xslices.Filter(names, func(name string) bool { return wire.InvalidTopicName(name) == "" && !spec.IsInnerTopic(name, u.Groups) })
		}
		t.read, t.written = xslices.Union(t.read, own(u.Reads)), xslices.Union(t.written, own(u.Writes))
		t.named = xslices.Union(t.named, own(slices.Concat(u.Names, u.Reads, u.Writes)))
	}
	return t
}

// Topics are those that the one service of a trial reads and writes.
type Topics struct {
	In  []string
	Out string
	// Other topics must exist, too.
	Other []string
}

// FindTopics completes the topics of a service by short runs. If needsOut is false, its effects are no records. specOf returns a
// complete Spec for some topics. The error says what leaves a doubt.
func FindTopics(ctx context.Context, t Topics, needsOut bool, o Options, specOf func(Topics) (*spec.Spec, error)) (Topics, error) {
	p := prober{ctx: ctx, o: o, specOf: specOf, needsOut: needsOut}
	if len(t.In) == 0 {
		seen := p.run(t)
		candidates := spec.OtherTopics(seen.named, t.Out)
		if len(candidates) > 1 { // only a topic that exists is read
			t.Other = candidates
			candidates = spec.OtherTopics(p.run(t).read, t.Out)
		}
		if p.err != nil || len(candidates) != 1 {
			return t, cmp.Or(p.err, p.doubt("--in", "reads", candidates))
		}
		t.In = candidates
	}
	if needsOut && t.Out == "" {
		seen := p.run(t)
		candidates := spec.OtherTopics(seen.written, t.In...)
		if len(candidates) == 0 { // some clients do not let brokers create a topic
			candidates = spec.OtherTopics(seen.named, slices.Concat(t.In, seen.read)...)
		}
		if p.err != nil || len(candidates) != 1 {
			return t, cmp.Or(p.err, p.doubt("--out", "writes", candidates))
		}
		t.Out = candidates[0]
	}
	t.Other = spec.OtherTopics(t.Other, append([]string{t.Out}, t.In...)...)
	return t, nil
}

type prober struct {
	ctx      context.Context
	o        Options
	specOf   func(Topics) (*spec.Spec, error)
	needsOut bool
	err      error
	ended    error // why the last run has ended early
}

func (p *prober) run(t Topics) topicsSeen {
	if len(t.In) == 0 {
		t.In = []string{spec.ProbeIn}
	}
	if p.needsOut {
		t.Out = cmp.Or(t.Out, spec.ProbeOut)
	}
	s, err := p.specOf(t)
	p.err = cmp.Or(p.err, err)
	if p.err != nil {
		return topicsSeen{}
	}
	found, ended := probeOf(p.ctx, s, p.o)
	p.err, p.ended = p.ctx.Err(), ended
	return found.topics
}

// probeOf runs a probe of a complete spec. The error says why it has ended early.
func probeOf(ctx context.Context, s *spec.Spec, o Options) (probed, error) {
	_, _ = Prepare(s, &o) // the trial says why it runs in real time
	t := newTrial(ctx, s, o)
	if spec.Relaunched() { // only the study finds the image for a load command
		t.studyCommands(ctx)
		t.habits = nil
	}
	p, out := observe(ctx, t, attempt{Attempt: search.Attempt{Seed: 1}}, (*run).probe)
	if !out.Failed() {
		return p, nil
	} else if t.movesPaths() { // if the paths are to blame, the trial will say so
		if again, out := observe(ctx, t, attempt{Attempt: search.Attempt{Seed: 1}, without: agents | fixedPaths}, (*run).probe); !out.Failed() {
			return again, nil
		}
	}
	end := t.newReport().EndingOf(&out.Run)
	return p, errors.New(strings.Join(append([]string{end.Headline + end.Details}, end.Output...), "\n"))
}

func (p *prober) doubt(flag spec.Place, verb string, candidates []string) error {
	const example = "as in: simrun try --in orders --out invoices -- COMMAND"
	if len(candidates) > 0 {
		return flag.Errorf("the service %s %s; name the topic to test, %s", verb, phrase.List(candidates, "and"), example)
	} else if p.ended != nil {
		return flag.Errorf("cannot detect which topic the service %s; name it, %s\nThe detection run stopped early: %v", verb, example, p.ended)
	}
	return flag.Errorf("cannot detect which topic the service %s; name it, %s", verb, example)
}

// studyCommands learns the habits of all commands. If that fails, the next run fails too, and reports why.
func (t *trial) studyCommands(ctx context.Context) {
	known := xslices.Count(slices.Collect(maps.Values(t.habits)), func(h load.Habit) bool { return h.Known || h.Lack.Fatal })
	if known == xslices.Count(t.spec.Loads, (*spec.Load).IsCommand) {
		return
	}
	for again := true; again; {
		t.habits, _ = observe(ctx, t, attempt{Attempt: search.Attempt{Seed: 1}}, func(r *run) map[int]load.Habit {
			r.start()
			return r.traffic.Study()
		})
		again = t.moveCommands()
	}
	for k, h := range t.habits {
		h.Pace(t.spec.Loads[k])
		if h.Single {
			t.perSeed = 1
		}
	}
}

// moveCommands moves each load command with a missing program to an image that has it. It reports whether any has moved.
func (t *trial) moveCommands() (again bool) {
	for k, h := range t.habits {
		moved := t.spec.MoveCommand(t.spec.Loads[k], h.Lack.Programs)
		again = again || moved
	}
	if again {
		t.habits = nil
	}
	return again
}

// Survey completes the spec of a project, and returns the map of a short run, which checks nothing. The spec may lack a load.
// An error says why the map is empty or incomplete.
func Survey(ctx context.Context, s *spec.Spec, o Options) (service.Map, error) {
	if len(s.Loads) == 0 {
		s.Loads = []*spec.Load{{Topic: spec.ProbeIn}}
	}
	s.Promises, s.Faults, s.Situations = []*spec.Promise{{Kind: promise.NoCrashLoop}}, spec.NoFaults, nil
	err := s.Complete()
	if err == nil {
		_, err = Prepare(s, &o)
	}
	if err != nil {
		return service.Map{}, err
	}
	p, err := probeOf(ctx, s, o)
	return p.seen, err
}
