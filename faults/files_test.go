package faults_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"trial/clock"
	"trial/engine"
	"trial/faults"
	"trial/faults/catalog"
)

// fileWorld is a fakeWorld whose test says when operations on files occur.
type fileWorld struct {
	fakeWorld
	waits []func(what string) bool
}

func (w *fileWorld) Now() clock.Instant { return w.now }

func (w *fileWorld) OnFile(f faults.Fault, node string, _ faults.Volumes, hit func(what string) bool) (stop func()) {
	w.note("wait %s", node)
	w.waits = append(w.waits, hit)
	return func() { w.note("stop waiting") }
}

// operation lets an operation on a file occur at the given time.
func (w *fileWorld) operation(at clock.Duration, wait int) {
	w.At(clock.Instant(at), func() { w.note("hit %v", w.waits[wait]("rename of x")) })
}

// lossyLater allows faults that lose data only from 5s on.
type lossyLater struct{ w *fileWorld }

func (b lossyLater) Allow(a faults.Action, _ string) (bool, string) {
	return !a.Loses() || b.w.now >= clock.Instant(5*clock.Second), "too early"
}

func TestAFaultBeginsWithAnOperationOnAFile(t *testing.T) {
	s, err := faults.Parse(`
		1s failrename checkpoint of n1 for 2s
		1s power n2 after rename of checkpoint for 2s
		1s slowdisk log of n3 by 1s for 1s
		1s failsync log of n3 for 1s`)
	if err != nil {
		t.Fatal(err)
	}
	w := &fileWorld{fakeWorld: fakeWorld{down: map[string]bool{}, froze: map[string]bool{}}}
	var log []string
	in := faults.Apply(w, s, lossyLater{w}, func(f faults.Fault, _ []string, skipped string, ended bool) {
		if ended {
			return
		}
		log = append(log, strings.TrimSpace(f.At.String()+" "+string(f.Action)+" "+f.File.Hit+skipped))
	})
	w.operation(2*clock.Second, 0)
	w.operation(3*clock.Second, 0) // only one operation fails
	w.operation(4*clock.Second, 1) // not allowed yet
	w.operation(6*clock.Second, 1)
	w.operation(7*clock.Second, 2)
	w.operation(7500*clock.Millisecond, 2) // all operations within 1s are slow
	w.operation(9*clock.Second, 2)
	w.run(clock.Instant(20 * clock.Second))
	in.Heal()
	wantLog := []string{"2s failrename rename of x", "6s power rename of x", "7s slowdisk rename of x", "1s failsync no such operation occurred"}
	if d := cmp.Diff(wantLog, log); d != "" {
		t.Errorf("the log of faults (-want +got):\n%s", d)
	}
	want := []string{
		"1s wait n1", "1s wait n2", "1s wait n3", "1s wait n3", "2s hit true", "3s hit false", "4s stop waiting", "4s hit false",
		"6s power n2", "6s hit true", "7s hit true", "7.5s hit true", "8s stop waiting", "8s start n2", "8s stop waiting", "9s hit false", "9s stop waiting",
	}
	slices.Sort(want)
	slices.Sort(w.calls)
	if d := cmp.Diff(want, w.calls); d != "" {
		t.Errorf("what the world felt (-want +got):\n%s", d)
	}
}

// The choice of these faults leaves all other faults of a schedule as they were.
func TestFaultsOnFilesDoNotChangeTheOthers(t *testing.T) {
	some := 0
	for seed := uint64(0); seed < 50; seed++ {
		draw := func(sc faults.Scope) faults.Schedule {
			s := engine.NewStream(seed, "faults")
			return faults.Draw(s, faults.DrawClimate(s, sc), sc)
		}
		with := scope
		with.Files, with.FileDraw = []faults.FileKind{{"log", faults.Operations()}}, engine.NewStream(seed, "files")
		all := draw(with)
		rest := slices.DeleteFunc(slices.Clone(all), func(f faults.Fault) bool {
			return f.File.Kind != "" || f.File.When != "" || catalog.Of(f.Action).Syntax.Has(catalog.NextOp)
		})
		if d := cmp.Diff(draw(scope).Sorted(), rest.Sorted()); d != "" {
			t.Fatalf("seed %d (-without +with):\n%s", seed, d)
		}
		if len(rest) < len(all) {
			some++
		}
	}
	if some < 10 || some > 40 {
		t.Errorf("%d of 50 schedules contain faults on files, want about half of them", some)
	}
}
