//go:build (full || lint) && linux && (amd64 || arm64)

package runner

import (
	"cmp"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"trial/internal/testkit/tier"
	"trial/sim/program"
	"trial/sim/service"
	"trial/sim/service/promise"
	"trial/sim/service/search"
	"trial/try/internal/spec"
)

// shopTrial returns a trial of testdata/shop, which a script starts with a command such as java.
func shopTrial(t *testing.T, java string) *trial {
	args := tier.Java(t).Args
	dir, libs := t.TempDir(), cmp.Or(os.Getenv("SIM_CLIENT_JARS"), args[len(args)-1])
	out, err := exec.Command(tier.Tool(t, "javac"), "-proc:none", "--release", "8", "-cp", libs, "-d", dir, "testdata/shop/Shop.java").CombinedOutput()
	if err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	s := &spec.Spec{Dir: dir, Loads: []*spec.Load{{Topic: "orders"}}, Promises: []*spec.Promise{{Kind: promise.AtLeastOnce, Topic: "invoices"}},
		Services: []*spec.Service{{Name: "app", Replicas: 1, Command: []string{"sh", "-c", fmt.Sprintf("%s -cp '.:%s' shop.Shop", java, libs)}}}}
	if err := s.Complete(); err != nil {
		t.Fatal(err)
	}
	tr := newTrial(t.Context(), s, Options{FirstSeed: 1, Patience: time.Minute})
	t.Cleanup(tr.warm.release)
	return tr
}

func shopLine(comment string) int {
	source, _ := os.ReadFile("testdata/shop/Shop.java")
	return 1 + slices.IndexFunc(strings.Split(string(source), "\n"), func(l string) bool { return strings.HasSuffix(l, "// "+comment) })
}

// SIM_JAVA may name another JVM, and SIM_CLIENT_JARS a class path with a Kafka client for it.
func TestCodeOfAJVMIsWatched(t *testing.T) {
	tr := shopTrial(t, cmp.Or(os.Getenv("SIM_JAVA"), "java"))
	text := fmt.Sprintf("0.1s stall app-1 before line Shop.java:%d for 2s; 0.2s kill app-1 before line Shop.java:%d for 1s", shopLine("send"), shopLine("commit"))
	schedule, err := service.ParseSchedule(text, tr.spec.CheckFault)
	if err != nil {
		t.Fatal(err)
	}
	a := attempt{Attempt: search.Attempt{Purpose: search.Shrinking, Seed: 1, Schedule: schedule, Length: search.BriefRounds, Hasty: true}}

	// The run that records is the first to read the directory of classes, and the branch remembers them.
	tr.prepare(t.Context())
	tr.execute(t.Context(), attempt{Attempt: search.Attempt{Seed: 1, Branch: true}})
	branched := a
	branched.Branch = true
	if cold, branch := tr.executeFrom(t.Context(), branched, nil), tr.execute(t.Context(), branched); !branch.branched || branch.Hash != cold.Hash || len(branch.Skipped) > 0 {
		t.Errorf("the branch has the hash %x, and the cold run %x; %v, %q", branch.Hash, cold.Hash, branch.Skipped, tr.warm.coldNotes())
	}

	events, o := observe(t.Context(), tr, a, func(r *run) []program.CodeEvent {
		r.play()
		return r.w.Programs.CodeEvents()
	})
	if o.Failed() || len(o.Skipped) > 0 || len(o.Limits) > 0 {
		t.Fatalf("%v, %+v, %v, %v, %v", o.Err, o.Failure, o.Skipped, o.Limits, o.Output)
	}
	for _, l := range o.Output {
		if strings.Contains(l.Text, "WARNING") || strings.Contains(l.Text, "[error]") {
			t.Errorf("the JVM prints %s", l.Text)
		}
	}
	handlers := map[int]bool{}
	for n, l := range o.Code["app"]["shop/Shop.java"] {
		if l.Handler {
			handlers[n] = l.Handled
		}
	}
	if want := map[int]bool{shopLine("swallows"): true, shopLine("rethrows"): true, shopLine("never"): false}; fmt.Sprint(handlers) != fmt.Sprint(want) || len(o.Code["app"]) != 1 {
		t.Errorf("handlers %v in %d files, want %v", handlers, len(o.Code["app"]), want)
	}
	first := func(kind program.CodeEventKind, comment string) program.CodeEvent {
		i := slices.IndexFunc(events, func(e program.CodeEvent) bool {
			return e.Kind == kind && e.Place.Line == shopLine(comment) && e.Place.Path == "shop/Shop.java"
		})
		if i < 0 {
			t.Fatalf("no event at the line %q among %+v", comment, events[:min(len(events), 6)])
		}
		return events[i]
	}
	if e := first(program.Caught, "rethrows"); e.Error.Type != "java.lang.NumberFormatException" || e.Raised == nil || len(e.Frames) != 2 {
		t.Errorf("%+v", e)
	}
	if e := first(program.Caught, "swallows"); e.Raised != nil || e.Error.Frames[0].Line != shopLine("origin") || e.Record == nil || e.Record.Topic != "orders" ||
		!strings.Contains(e.Values, "rec-") {
		t.Errorf("%+v", e)
	}
	if e := first(program.Uncaught, "task"); e.Ends != "task" || !strings.Contains(e.Values, "rec-") {
		t.Errorf("%+v", e)
	}
	if e := first(program.Called, "send"); e.Call != "KafkaProducer.send" || e.Library != "" || !strings.Contains(e.Values, "rec-") {
		t.Errorf("%+v", e)
	}
	// The second JVM loads the classes at once. It repeats the record whose commit the kill has prevented.
	sent, repeated := map[string]bool{}, false
	for _, e := range events {
		if e.Kind == program.Called && e.Place.Line == shopLine("send") {
			repeated, sent[e.Values] = repeated || sent[e.Values], true
		}
	}
	if !repeated {
		t.Errorf("none of the sends of %d records stems from the second JVM", len(sent))
	}
	if e := first(program.Called, "commit"); e.Call != "KafkaConsumer.commitSync" || e.ThreadName != "main" {
		t.Errorf("%+v", e)
	}
}

func TestJVMWithoutInstrumentationRuns(t *testing.T) {
	runtime := filepath.Join(t.TempDir(), "runtime")
	out, err := exec.Command(tier.Tool(t, "jlink"), "--add-modules", "java.management,java.security.sasl,java.security.jgss,java.xml", "--output", runtime).CombinedOutput()
	if err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	tr := shopTrial(t, runtime+"/bin/java")
	if o := tr.execute(t.Context(), attempt{Attempt: search.Attempt{Seed: 1}}); o.Failed() || len(o.Code["app"]) > 0 {
		t.Errorf("%v, %+v, %v, %v", o.Err, o.Failure, o.Code, o.Output)
	}
}
