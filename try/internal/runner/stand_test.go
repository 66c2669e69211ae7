package runner

import (
	"cmp"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"trial/internal/machine/lessgc"
	"trial/sim/linux"
	"trial/sim/service/promise"
	"trial/sim/service/search"
	"trial/sim/service/spec"
)

// stand is a trial whose programs only sleep. In their place a simulated client copies the records from orders to invoices.
// It makes a single run, and no fault reaches that client; see deployment for whole trials.
type stand struct {
	faults  string
	load    spec.Load
	lines   int // of the file of the load
	kind    promise.Kind
	within  time.Duration
	unless  []string
	configs map[string]string // of orders
	byValue bool              // work gets the value of a record in place of its key
	// work returns the keys of the effects of a record, and when they follow. The default is its own key, at once.
	work func(key string) ([]string, time.Duration)
}

// needsSeveral matches the faults that need several brokers or instances. These would be most of the cost of other runs.
var needsSeveral = regexp.MustCompile(`\bn\d|app-2|add-replica`)

func (s stand) spec(t *testing.T) *spec.Spec {
	dir := t.TempDir()
	if s.lines > 0 {
		s.load.File = "orders.jsonl"
		if err := os.WriteFile(filepath.Join(dir, s.load.File), []byte(strings.Repeat("{}\n", s.lines)), 0o666); err != nil {
			t.Fatal(err)
		}
	}
	s.load.Topic = "orders"
	described := &spec.Spec{Dir: dir, Faults: cmp.Or(s.faults, "calm"), Loads: []*spec.Load{&s.load}, Topics: []spec.Topic{{Name: "orders", Partitions: 1, Configs: s.configs}, {Name: "invoices", Partitions: 1}},
		Services: []*spec.Service{{Name: "app", Command: []string{"sleep", "1000000"}}},
		Promises: []*spec.Promise{{Kind: cmp.Or(s.kind, promise.AtLeastOnce), Topic: "invoices", Within: s.within, Unless: s.unless}}}
	if !needsSeveral.MatchString(s.faults) {
		described.Brokers, described.Services[0].Replicas = 1, 1
	}
	if err := described.Complete(); err != nil {
		t.Fatal(err)
	}
	return described
}

// played is a run of a stand that has ended.
type played struct {
	*run
	ended outcome
}

func (s stand) run(t *testing.T) (p played) {
	if why := linux.VirtualTime(); why != nil {
		t.Skip(why)
	}
	tr := newTrial(t.Context(), s.spec(t), Options{Patience: time.Minute})
	_, p.ended = observe(t.Context(), tr, attempt{Attempt: search.Attempt{Seed: 1, Schedule: tr.spec.Schedule}}, func(r *run) bool {
		p.run = r
		r.w.Abort(s.play(r))
		return true
	})
	if p.ended.Err != nil {
		t.Fatal(p.ended.Err)
	}
	return p
}

func (s stand) play(r *run) error {
	writer, err := r.w.Stage.Producer("writer")
	if err != nil {
		return err
	}
	worker, err := promise.NewReader(r.w.Stage, "worker", func(x promise.Record) {
		if s.byValue {
			x.Key = x.Value
		}
		keys, after := []string{x.Key}, time.Duration(0)
		if s.work != nil {
			keys, after = s.work(x.Key)
		}
		for _, key := range keys {
			r.w.At(x.At+after, func() { writer.Send("invoices", 0, []byte(key), []byte("invoice")) })
		}
	})
	if err != nil {
		return err
	}
	worker.Add("orders")
	var refresh func()
	refresh = func() {
		worker.Refresh()
		r.w.At(r.w.Now()+10*time.Second, refresh)
	}
	refresh()
	r.play()
	return nil
}

// except lets one record have other effects.
func except(odd string, after time.Duration, effects ...string) func(string) ([]string, time.Duration) {
	return func(key string) ([]string, time.Duration) {
		if key == odd {
			return effects, after
		}
		return []string{key}, 0
	}
}

func TestMain(m *testing.M) {
	lessgc.Set()
	_ = os.Unsetenv("GOFLAGS") // each spec searches the variables for secrets, and this one is long in CI
	m.Run()
}
