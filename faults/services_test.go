package faults_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"trial/clock"
	"trial/faults"
)

// serviceWorld has machines that run services.
type serviceWorld struct {
	*fakeWorld
	names []string
}

func (w *serviceWorld) Services() []string { return w.names }

// "service K" counts the machines by name, from 1, and starts again after the last one. The number of
// machines is that at the time of the fault.
func TestServicesAreFoundWhenTheFaultStarts(t *testing.T) {
	s, err := faults.Parse(`
		1s kill service 1 for 1s
		2s kill service 2, service 1 for 0.5s
		3s pause service 11 for 1s
		5s cut service 4 > n1 for 1s`)
	if err != nil {
		t.Fatal(err)
	}
	if err := faults.Check(s, scope.Brokers, nil); err != nil {
		t.Fatal(err)
	}
	w := &serviceWorld{fakeWorld: &fakeWorld{down: map[string]bool{}, froze: map[string]bool{}}}
	var skips []string
	faults.Apply(w, s, nil, func(f faults.Fault, _ []string, skipped string, _ bool) {
		if skipped != "" {
			skips = append(skips, f.String()+": "+skipped)
		}
	})
	w.run(clock.Instant(1500 * clock.Millisecond))
	w.names = []string{"pay-10", "pay-2", "audit-3"}
	w.run(clock.Instant(10 * clock.Second))
	want := []string{
		"2s kill pay-2", "2s kill audit-3", "2.5s start pay-2", "2.5s start audit-3",
		"3s pause pay-2 true", "4s pause pay-2 false", "5s cut audit-3>n1 true", "6s cut audit-3>n1 false",
	}
	if d := cmp.Diff(want, w.calls); d != "" {
		t.Errorf("calls of the world (-want +got):\n%s", d)
	}
	if want := []string{"kill service 1 for 1s: " + faults.ErrNobody.Error()}; !slices.Equal(skips, want) {
		t.Errorf("skipped %q, want %q", skips, want)
	}
}

// Clients could already be called "service" before this target existed.
func TestAClientCanBeCalledService(t *testing.T) {
	s, err := faults.Parse("1s kill service, n1 for 3s\n2s cut service | rest for 1s")
	if err != nil {
		t.Fatal(err)
	}
	if err := faults.Check(s, scope.Brokers, []string{"service"}); err != nil {
		t.Error(err)
	}
	if err := faults.Check(s, scope.Brokers, nil); err == nil || !strings.Contains(err.Error(), "service 1") {
		t.Errorf("error %v does not show how to name a service", err)
	}
	w := &fakeWorld{down: map[string]bool{}, froze: map[string]bool{}}
	faults.Apply(w, s[:1], nil, nil)
	w.run(clock.Instant(2 * clock.Second))
	if want := []string{"1s kill service", "1s kill n1"}; !slices.Equal(w.calls, want) {
		t.Errorf("calls %q, want %q", w.calls, want)
	}
}
