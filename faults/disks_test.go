package faults_test

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"trial/clock"
	"trial/faults"
)

// diskWorld is a fakeWorld with the interface Disks and two volumes a node.
type diskWorld struct {
	*fakeWorld
	broken map[string]bool
	limps  string // the node that continues without a volume
	spared bool   // Rot finds no byte that the budget allows
}

func newDiskWorld() *diskWorld {
	return &diskWorld{fakeWorld: &fakeWorld{down: map[string]bool{}, froze: map[string]bool{}}, broken: map[string]bool{}}
}

func (w *diskWorld) NumVolumes(string) int { return 2 }
func (w *diskWorld) FillDisk(n string, vs faults.Volumes, on bool) {
	w.note("fill %v %v", faults.Target{Node: n, Volumes: vs}, on)
}
func (w *diskWorld) Rot(n string, vs faults.Volumes, sparing bool) (func(), string) {
	if sparing && w.spared {
		return nil, "the last copy"
	}
	return func() { w.note("rot %v", faults.Target{Node: n, Volumes: vs}) }, ""
}
func (w *diskWorld) Misdirect(n string, vs faults.Volumes, sparing, on bool) {
	w.note("misdirect %v %v", faults.Target{Node: n, Volumes: vs}, on)
}
func (w *diskWorld) BreakDisk(n string, vs faults.Volumes) bool {
	if w.broken[n] {
		return false
	}
	w.broken[n] = true
	w.note("break %v", faults.Target{Node: n, Volumes: vs})
	return true
}
func (w *diskWorld) NewDisk(n string, vs faults.Volumes) {
	w.broken[n] = false
	w.note("new %v", faults.Target{Node: n, Volumes: vs})
}
func (w *diskWorld) Limps(n string) bool { return w.limps == n }

func injectAll(t *testing.T, w faults.World, b faults.Budget, text string, heal clock.Duration) (skips []string) {
	t.Helper()
	s, err := faults.Parse(text)
	if err != nil {
		t.Fatal(err)
	}
	if again, err := faults.Parse(s.String()); err != nil || !cmp.Equal(s, again) {
		t.Fatalf("it prints as\n%s\nwhich reads back as\n%s%v", s, again, err)
	}
	in := faults.Apply(w, s, b, func(f faults.Fault, _ []string, skipped string, _ bool) {
		if skipped != "" {
			skips = append(skips, f.String()+": "+skipped)
		}
	})
	run := w.(interface{ run(clock.Instant) }).run
	run(clock.Instant(heal))
	in.Heal()
	run(clock.Instant(clock.Minute))
	return skips
}

func TestFaultsOfDisks(t *testing.T) {
	w := newDiskWorld()
	w.limps = "n3"
	skips := injectAll(t, w, nil, `
		1s  slowdisk volume 1 of leader of t-0 by 20ms for 1s
		3s  failread n1, volume 0 of n3 for 1s
		5s  fulldisk volume 0 of n1, volume 1 of n1 for 1s
		7s  rot n1, volume 0 of n1
		8s  misdirect n2 for 1s
		10s losedisk volume 1 of n2 for 2s
		11s losedisk n2 for 2s
		14s rot volume 2 of n2
		15s losedisk n1 for 90s`, 20*clock.Second)
	want := []string{
		"1s slowdisk volume 1 of n2 0.02s false true", "2s slowdisk volume 1 of n2 0.02s false false",
		"3s fail n1 failread", "3s fail volume 0 of n3 failread", "4s fail n1 ", "4s fail volume 0 of n3 ",
		"4s kill n3", "4s start n3", // the process had continued without its disk
		"5s fill volume 0 of n1 true", "5s fill volume 1 of n1 true", "6s fill volume 0 of n1 false", "6s fill volume 1 of n1 false",
		"7s rot n1", // all volumes, which includes volume 0
		"8s misdirect n2 true", "9s misdirect n2 false",
		"10s break volume 1 of n2", "12s kill n2", "12s new volume 1 of n2", "12s start n2",
		"15s break n1", "15s kill n1", "15s new n1", "15s start n1", // Heal ends the fault early, so the time does not advance
	}
	if d := cmp.Diff(want, w.calls); d != "" {
		t.Errorf("what the world felt (-want +got):\n%s", d)
	}
	if d := cmp.Diff([]string{
		"losedisk n2 for 2s: it is broken already",
		"rot volume 2 of n2: it has 2 volumes, counted from 0",
	}, skips); d != "" {
		t.Errorf("what was skipped (-want +got):\n%s", d)
	}
}

func TestTheBudgetLimitsCorruption(t *testing.T) {
	w := newDiskWorld()
	w.spared = true
	if skips := injectAll(t, w, noPower{}, "1s rot n1", clock.Second); len(skips) != 1 || !strings.Contains(skips[0], "the last copy") {
		t.Errorf("skipped %v, want one because of the last copy", skips)
	}
	if skips := injectAll(t, w, nil, "2s rot n1", 3*clock.Second); skips != nil || len(w.calls) != 1 {
		t.Errorf("without a budget: skipped %v, the world felt %v", skips, w.calls)
	}
}

func TestDiskFaultsNeedTheInterfaceDisks(t *testing.T) {
	w := &fakeWorld{down: map[string]bool{}, froze: map[string]bool{}}
	skips := injectAll(t, w, nil, "1s rot n1\n2s shortread n1 for 1s", 5*clock.Second)
	if len(skips) != 1 || !strings.Contains(skips[0], "does not support this disk fault") {
		t.Errorf("skipped %v", skips)
	}
	if d := cmp.Diff([]string{"2s fail n1 shortread", "3s fail n1 "}, w.calls); d != "" {
		t.Error(d)
	}
}

func TestOnlyDiskFaultsNameVolumes(t *testing.T) {
	for line, want := range map[string]string{
		"2s kill volume 1 of n2 for 3s":          "remove the volume",
		"2s cut n1 | volume 1 of n2 for 3s":      "remove the volume",
		"2s rot volume of n2":                    "as in: volume 1 of n2",
		"2s rot volume -1 of n2":                 "as in: volume 1 of n2",
		"2s rot volume 1 n2":                     "as in: volume 1 of n2",
		"2s rot n2 for 3s":                       "not expected here",
		"2s slowdisk volume 1 of by 2ms for 3s":  "target is missing",
		"2s fulldisk volume 70000 of n2 for 3s":  "as in: volume 1 of n2",
		"2s slowsync volume 1 of t-0 by 2s":      "for 3s",
		"2s losedisk volume 0 of leader for 10s": "need, a partition",
	} {
		if _, err := faults.ParseFault(line); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: error %v, want one that says %q", line, err, want)
		}
	}
}

func TestDiskFaultsShrinkToMilderOnes(t *testing.T) {
	s, err := faults.Parse("2s losedisk volume 1 of n2 for 3s\n4s misdirect n1 for 3s")
	if err != nil {
		t.Fatal(err)
	}
	got, _ := faults.Shrink(s, 200, func(c faults.Schedule) bool {
		if _, err := faults.Parse(c.String()); err != nil {
			t.Errorf("a candidate that does not parse: %v", err)
		}
		return len(c) == 2
	})
	if want := "  2s  kill n2 for 0.1s\n  4s  rot n1\n"; got.String() != want {
		t.Errorf("shrunk to\n%swant\n%s", got, want)
	}
}

type resumingWorld struct{ *diskWorld }

func (resumingWorld) MayResume(string) bool { return true }

func TestANodeThatMayResumeIsRestartedLater(t *testing.T) {
	for heal, at := range map[clock.Duration]string{20 * clock.Second: "4s", 3 * clock.Second: "2s"} {
		w := resumingWorld{newDiskWorld()}
		w.limps = "n1"
		injectAll(t, w, nil, "1s fulldisk n1 for 1s", heal)
		want := []string{"1s fill n1 true", "2s fill n1 false", at + " kill n1", at + " start n1"}
		if d := cmp.Diff(want, w.calls); d != "" {
			t.Errorf("with Heal at %v (-want +got):\n%s", heal, d)
		}
	}
}
