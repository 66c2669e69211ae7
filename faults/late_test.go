package faults_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"trial/clock"
	"trial/faults"
)

// changingWorld is a fakeWorld whose nodes can change roles. A test sends messages and makes changes visible.
type changingWorld struct {
	*fakeWorld
	first   func(from, to string)
	visible func()
}

type fakeCapture struct{ w *changingWorld }

func (c fakeCapture) Seal() { c.w.note("seal") }
func (c fakeCapture) Release(after faults.ChangeKind) int {
	c.w.note("release after %q", after)
	return 3
}

func (c fakeCapture) Abandon(retried func()) string {
	c.w.note("abandon")
	c.w.visible = retried
	return ""
}

func (w *changingWorld) Now() clock.Instant              { return w.now }
func (w *changingWorld) Note(format string, args ...any) { w.note(format, args...) }
func (w *changingWorld) Capture(nodes []string, class string, first func(from, to string)) (faults.Captured, bool) {
	w.note("capture %s %v", class, nodes)
	w.first = first
	return fakeCapture{w}, class != "laundry"
}
func (w *changingWorld) Change(kind faults.ChangeKind, node, peer string, visible func()) (func(), string) {
	w.note("%s %s, not %s", kind, node, peer)
	w.visible = visible
	if kind == faults.Reassigned {
		return nil, "it has no replicas"
	}
	return func() { w.note("undo") }, ""
}

func TestLateMessagesArriveAfterTheChange(t *testing.T) {
	at := func(s int64) clock.Instant { return clock.Instant(clock.Duration(s) * clock.Second) }
	for _, c := range []struct {
		line string
		do   func(w *changingWorld, in *faults.Injector)
		want string // the calls, and then the reasons of skipped faults
	}{
		{"1s late produce from clients after kill of receiver by 2s for 5s", func(w *changingWorld, _ *faults.Injector) {
			w.At(at(10), func() { w.first("c2", "n1") })
			w.At(at(11), func() { w.visible() })
		}, `1s capture produce [c1 c2]; 10s seal; 10s kill n1, not c2; 13s release after "kill"; 13s undo; ` +
			`13s late: 3 produce from c2 to n1 released after kill of receiver, 3s late`},
		{"1s late produce-answer from n1 after election of leader of t-0 for 5s", func(w *changingWorld, _ *faults.Injector) {
			w.At(at(2), func() { w.first("n1", "c1") })
		}, `1s capture produce-answer [n1]; 2s seal; 2s election n2, not n1; 7s release after ""; 7s undo; ` +
			`7s late: 3 produce-answer from n1 to c1 released before the end of election of leader of t-0, 5s late`},
		{"1s late vote from n1 after reassignment of sender for 5s", func(w *changingWorld, _ *faults.Injector) {
			w.At(at(2), func() { w.first("n1", "n2") })
		}, `1s capture vote [n1]; 2s seal; 2s reassignment n1, not n2; 2s release after ""; ` +
			`2s late: 3 vote from n1 to n2 released without reassignment of sender: it has no replicas`},
		{"1s late vote from rest for 5s", func(w *changingWorld, in *faults.Injector) {
			w.At(at(2), func() { w.first("n1", "n2") })
			w.At(at(3), in.Heal)
		}, `1s capture vote [n1 n2 n3]; 2s seal; 3s release after ""; 3s late: 3 vote from n1 to n2 released, 1s late`},
		{"1s late vote from n1 after fencing of sender for 5s", func(w *changingWorld, in *faults.Injector) { w.At(at(3), in.Heal) },
			`1s capture vote [n1]; 3s release after ""; no message of this class was sent`},
		{"1s late vote from n1 after power of sender for 5s", func(w *changingWorld, _ *faults.Injector) {
			w.At(at(2), func() { w.first("n1", "n2") })
		}, `1s capture vote [n1]; 2s seal; 2s release after ""; not allowed in budget mode: the delay could remove the other replicas from the ISR`},
		{"1s late markers from n1 after retry by 1s for 5s", func(w *changingWorld, _ *faults.Injector) {
			w.At(at(2), func() { w.first("n1", "n2") })
			w.At(at(3), func() { w.visible() })
		}, `1s capture markers [n1]; 2s seal; 2s abandon; 4s release after "retry"; 4s late: 3 markers from n1 to n2 released after retry, 2s late`},
		{"1s late sync-group from c1 after create-partitions for 5s", func(w *changingWorld, _ *faults.Injector) {
			w.At(at(2), func() { w.first("c1", "n2") })
			w.At(at(3), func() { w.visible() })
		}, `1s capture sync-group [c1]; 2s create-partitions n2, not c1; 3s release after "create-partitions"; 3s undo; ` +
			`3s late: 3 sync-group from c1 to n2 released after create-partitions, 1s late`},
		{"1s late laundry from n1 for 5s", func(*changingWorld, *faults.Injector) {}, "1s capture laundry [n1]; this simulation has no requests of class laundry"},
	} {
		s, err := faults.Parse(c.line)
		if err != nil {
			t.Fatal(err)
		}
		if got := strings.TrimSpace(s.String()); strings.Join(strings.Fields(got), " ") != c.line {
			t.Errorf("%q is printed as %q", c.line, got)
		}
		w := &changingWorld{fakeWorld: &fakeWorld{down: map[string]bool{}, froze: map[string]bool{}}}
		var skips []string
		in := faults.Apply(w, s, noPower{}, func(_ faults.Fault, _ []string, skipped string, _ bool) {
			if skipped != "" {
				skips = append(skips, skipped)
			}
		})
		c.do(w, in)
		w.run(at(20))
		if d := cmp.Diff(c.want, strings.Join(append(w.calls, skips...), "; ")); d != "" {
			t.Errorf("%s (-want +got):\n%s", c.line, d)
		}
		if in.Injected()+in.Skipped() != 1 || in.Skipped() != len(skips) {
			t.Errorf("%s: %d injected, %d skipped", c.line, in.Injected(), in.Skipped())
		}
	}
}

func TestErrorsOfLateFaultsShowAValidForm(t *testing.T) {
	for rest, want := range map[string]string{
		"after":                        "known are kill, power",
		"after explosion of n1":        "known are kill, power",
		"after kill n1":                "after kill of receiver",
		"after kill of clients":        "name one",
		"after kill of leader":         "need, a partition",
		"after kill of n1 by 0s":       "above zero",
		"after kill of volume 1 of n1": "not to single volumes",
		"by 20ms after kill of peer":   "not expected",
	} {
		if _, err := faults.ParseFault(fmt.Sprintf("1s late vote from n1 %s for 5s", rest)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: error %v, want one that says %q", rest, err, want)
		}
	}
	s, err := faults.Parse("1s late vote from n1 after kill of n9 for 5s")
	if err != nil {
		t.Fatal(err)
	}
	if err := faults.Check(s, scope.Brokers, nil); err == nil || !strings.Contains(err.Error(), `names the node "n9"`) {
		t.Errorf("error %v does not name n9", err)
	}
}

func TestLateFaultsShrinkToADelay(t *testing.T) {
	s, err := faults.Parse("5s late vote from rest after power of sender by 2s for 4s")
	if err != nil {
		t.Fatal(err)
	}
	for need, want := range map[faults.ChangeKind]string{
		"":            "late vote from rest for 1s",
		faults.Killed: "late vote from rest after kill of sender for 1s",
	} {
		got, _ := faults.Shrink(s, 100, func(c faults.Schedule) bool {
			return len(c) == 1 && (need == "" || c[0].After.Kind == need || c[0].After.Kind == faults.PoweredOff)
		})
		if len(got) != 1 || !strings.HasPrefix(got[0].String(), strings.TrimSuffix(want, "1s")) {
			t.Errorf("shrunk to %v, want %s", got, want)
		}
	}
}

// lateDiskWorld has volumes, and delays messages.
type lateDiskWorld struct {
	*changingWorld
	faults.Disks
}

func TestALogDirectoryFailsWhileAMessageIsLate(t *testing.T) {
	disks := newDiskWorld()
	w := lateDiskWorld{&changingWorld{fakeWorld: disks.fakeWorld}, disks}
	s, err := faults.Parse("1s late vote from rest after losedisk of volume 1 of receiver by 1s for 5s")
	if err != nil {
		t.Fatal(err)
	}
	faults.Apply(w, s, nil, func(faults.Fault, []string, string, bool) {})
	w.At(clock.Instant(2*clock.Second), func() { w.first("n1", "n2") })
	w.run(clock.Instant(20 * clock.Second))
	got := strings.Join(w.calls, "; ")
	for _, want := range []string{"2s break volume 1 of n2", `3s release after "losedisk"`, "7s new volume 1 of n2"} {
		if !strings.Contains(got, want) {
			t.Errorf("%q is missing in %s", want, got)
		}
	}
}
