package runner

import (
	"context"
	"errors"
	"slices"

	"trial/sim/service/rounds"
	"trial/sim/service/search"
	"trial/sim/service/spec"
	"trial/sim/verdict"
	"trial/try/internal/report"
)

// Trial gives a service two replicas unless the user has chosen a number. If both get all records, the second one hides the losses
// of the first, and repeats each effect. The trial then begins again with one.

// errRepeatsWork ends the run that has shown this.
var errRepeatsWork = errors.New("a second replica repeats all work")

// repeatingServices returns the services whose second replica has repeated the work on the first records.
func (r *run) repeatingServices() (names []string) {
	s := r.w.Spec
	for _, v := range s.MayRunAlone() {
		m := v.Machines()
		isCalled := false // its replicas then share the calls, and may read a topic only for a cache
		for _, c := range rounds.Calls(r.w.Stage, slices.DeleteFunc(s.MachineNames(), func(name string) bool { return slices.Contains(m, name) }), r.peerOf) {
			isCalled = isCalled || c.Peer == m[0]
		}
		if !isCalled && r.w.Witness.RepeatWork(m[0], m[1]) {
			names = append(names, v.Name)
		}
	}
	return names
}

// endIfRepeated follows the first records. Only the first run of a search looks at them, and no other one runs beside it.
func (r *run) endIfRepeated() {
	t := r.trial
	if r.a.instead != nil {
		return
	}
	isFirst := t.watchesReplicas.Swap(false)
	if isFirst {
		t.repeating = r.repeatingServices()
	}
	if len(t.repeating) > 0 {
		r.w.Abort(errRepeatsWork)
	}
}

// aloneIfRepeated calls play. If that shows second replicas that repeat all work, it calls play again without these.
func (t *trial) aloneIfRepeated(ctx context.Context, play func() outcome) outcome {
	t.watchesReplicas.Store(true)
	o := play()
	t.watchesReplicas.Store(false)
	names := t.repeating
	if len(names) == 0 {
		return o
	}
	t.repeating = nil
	t.chooseReplicas(ctx, names)
	return play()
}

// aloneAsInSearch precedes a replay that is no search. It needs a run only if the replay line cannot have the number of replicas.
func (t *trial) aloneAsInSearch(ctx context.Context) {
	if t.spec.HasOneOnTrial() || len(t.spec.MayRunAlone()) == 0 {
		return
	}
	t.prepare(ctx)
	names, _ := observe(ctx, t, attempt{Attempt: search.Attempt{Seed: t.o.FirstSeed}}, func(r *run) []string {
		r.begin()
		return r.repeatingServices()
	})
	if len(names) > 0 {
		t.chooseReplicas(ctx, names)
	}
}

// chooseReplicas gives some services one replica, unless they work only with two. Those divide the records in their own code.
func (t *trial) chooseReplicas(ctx context.Context, names []string) {
	worksAs := func(s *spec.Spec) bool {
		t.warm.release()
		t.spec, t.archives = s, nil
		t.prepare(ctx)
		_, o := observe(ctx, t, attempt{Attempt: search.Attempt{Seed: t.o.FirstSeed, Branch: t.calm().Branch}}, (*run).warmUp)
		return !o.Failed()
	}
	two, one := t.spec, t.spec.Alone(names)
	works := worksAs(one)
	if !works {
		needsTwo := worksAs(two)
		if needsTwo {
			return
		}
		t.warm.release()
		t.spec, t.archives = one, nil
	}
	t.alone = append(t.alone, names...)
	if one.HasOneOnTrial() {
		t.o.Line.Flags = append(slices.Clone(t.o.Line.Flags), report.Flag{Name: "replicas", Value: "1"})
	}
	for _, name := range names {
		t.notes = append(t.notes, verdict.Notef("single-instance", "%s runs as one instance, because a second one would receive every record too and hide losses; "+
			"--replicas 2 keeps both", name))
	}
}
