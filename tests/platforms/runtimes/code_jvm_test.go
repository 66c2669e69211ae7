//go:build linux && (amd64 || arm64)

package runtimes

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

	"trial/sim/linux"
	"trial/sim/linux/supervisor"
	"trial/tests/internal/example"
	"trial/tests/internal/suite"
)

const shopFile = "testdata/shop/Shop.java"

// SIM_JAVA may name another JVM, and SIM_CLIENT_JARS a class path with a Kafka client for it.
var chosenJava = cmp.Or(os.Getenv("SIM_JAVA"), "java")

// javaProgram compiles a source. It returns the folder of the classes, and a shell command that starts them with a JVM.
func javaProgram(t *testing.T, java, source, class string) (dir, command string) {
	args := suite.Java(t).Args
	libs := cmp.Or(os.Getenv("SIM_CLIENT_JARS"), args[len(args)-1])
	return javac(t, "8", "-proc:none", "-cp", libs, source), fmt.Sprintf("%s -cp '.:%s' %s", java, libs, class)
}

// tryShop returns the result of a trial in which a script starts the shop.
func tryShop(t *testing.T, java, faults string) example.Result {
	dir, command := javaProgram(t, java, shopFile, "shop.Shop")
	return example.Try(t, dir, fmt.Sprintf("%s--replicas 1 --patience 1m --faults %q -- sh -c %q", example.Copies, faults, command))
}

func TestLinesOfAJVMAreMomentsOfATrial(t *testing.T) {
	x := shop{file: "Shop.java", source: string(example.Must(os.ReadFile(shopFile)))}
	r := tryShop(t, chosenJava, fmt.Sprintf("brief: 0.1s stall app-1 before line %s for 2s; 0.2s kill app-1 before line %s for 1s", x.text("send"), x.text("commit")))
	if r.Verdict != "pass" || r.Runs[0].Faults != 2 || len(r.SkippedFaults) > 0 || r.Code.Lines == 0 {
		t.Errorf("%s, with %+v and the skipped faults %v", r.Verdict, r.Code, r.SkippedFaults)
	}
}

func TestCodeOfAJVMIsWatched(t *testing.T) {
	dir, command := javaProgram(t, chosenJava, shopFile, "shop.Shop")
	loadDir, load := javaProgram(t, chosenJava, "testdata/Orders.java", "Orders")
	begin := func(b *supervisor.Branch) *shop {
		x := openShop(t, b, "Shop.java", string(example.Must(os.ReadFile(shopFile))))
		x.add("load", loadDir, nil, "sh", "-c", load)
		x.runFor(3 * time.Second)
		x.m = x.add("app", dir, &linux.CodeSetting{}, "sh", "-c", command)
		for len(x.CodeEvents()) == 0 && x.Now() < time.Minute {
			x.runFor(time.Second)
		}
		x.runFor(3 * time.Second)
		for i := 0; i < 1000 && !x.Steady(); i++ {
			x.runFor(time.Millisecond)
		}
		example.Must(0, b.Point(x.Hash()))
		return x
	}
	strike := func(x *shop) {
		example.Must(0, x.live.Fault("stall app before line "+x.text("send")+" for 2s"))
		x.runFor(3 * time.Second)
		example.Must(0, x.live.Fault("kill app before line "+x.text("commit")+" for 1s"))
		x.runFor(20 * time.Second)
	}

	// The run that records is the first to read the directory of classes, and the branch remembers them.
	var snapshot supervisor.Snapshot
	defer snapshot.Release()
	example.Must(0, snapshot.Run(t.Context(), func(b *supervisor.Branch) { begin(b).Close() }))
	cold := begin(nil)
	defer cold.Close()
	strike(cold)
	want := cold.Hash()
	example.Must(0, snapshot.Run(t.Context(), func(b *supervisor.Branch) {
		x := begin(b)
		defer x.Close()
		strike(x)
		if !b.IsCopy() || x.Hash() != want {
			t.Errorf("the branch has the hash %x, and the cold run %x; %v", x.Hash(), want, snapshot.Err())
		}
	}))
	if cold.m.Starts != 2 || !strings.Contains(cold.output(), "stalls for 2s") || len(cold.Notes())+len(cold.Uninstrumented()) > 0 {
		t.Fatalf("%d starts, the lines %q, the notes %q %q, and the output\n%v", cold.m.Starts, cold.first, cold.Notes(), cold.Uninstrumented(), cold.Output)
	}
	checkJavaShop(t, cold)
}

func checkJavaShop(t *testing.T, x *shop) {
	events := x.CodeEvents()
	for _, l := range x.Output {
		if strings.Contains(l.Text, "WARNING") || strings.Contains(l.Text, "[error]") {
			t.Errorf("the JVM prints %s", l.Text)
		}
	}
	handlers := map[int]bool{}
	for n, l := range x.Coverage()["app"]["shop/Shop.java"] {
		if l.Handler {
			handlers[n] = l.Handled
		}
	}
	if want := map[int]bool{x.line("swallows"): true, x.line("rethrows"): true, x.line("never"): false}; fmt.Sprint(handlers) != fmt.Sprint(want) || len(x.Coverage()["app"]) != 1 {
		t.Errorf("handlers %v in %d files, want %v", handlers, len(x.Coverage()["app"]), want)
	}
	first := func(kind linux.CodeEventKind, comment string) linux.CodeEvent {
		i := slices.IndexFunc(events, func(e linux.CodeEvent) bool {
			return e.Kind == kind && e.Place.Line == x.line(comment) && e.Place.Path == "shop/Shop.java"
		})
		if i < 0 {
			t.Fatalf("no event at the line %q among %+v", comment, events[:min(len(events), 6)])
		}
		return events[i]
	}
	if e := first(linux.Caught, "rethrows"); e.Error.Type != "java.lang.NumberFormatException" || e.Raised == nil || len(e.Frames) != 2 {
		t.Errorf("%+v", e)
	}
	if e := first(linux.Caught, "swallows"); e.Raised != nil || e.Error.Frames[0].Line != x.line("origin") || e.Record == nil || e.Record.Topic != "orders" ||
		!strings.Contains(e.Values, "rec-") {
		t.Errorf("%+v", e)
	}
	if e := first(linux.Uncaught, "task"); e.Ends != "task" || !strings.Contains(e.Values, "rec-") {
		t.Errorf("%+v", e)
	}
	if e := first(linux.Called, "send"); e.Call != "KafkaProducer.send" || e.Library != "" || !strings.Contains(e.Values, "rec-") {
		t.Errorf("%+v", e)
	}
	// The second JVM loads the classes at once. It repeats the record whose commit the kill has prevented.
	sent, repeated := map[string]bool{}, false
	for _, e := range events {
		if e.Kind == linux.Called && e.Place.Line == x.line("send") {
			repeated, sent[e.Values] = repeated || sent[e.Values], true
		}
	}
	if !repeated {
		t.Errorf("none of the sends of %d records stems from the second JVM", len(sent))
	}
	if e := first(linux.Called, "commit"); e.Call != "KafkaConsumer.commitSync" || e.ThreadName != "main" {
		t.Errorf("%+v", e)
	}
}

func TestJVMWithoutInstrumentationRuns(t *testing.T) {
	runtime := filepath.Join(t.TempDir(), "runtime")
	suite.Must(t, exec.Command(suite.Tool(t, "jlink"), "--add-modules", "java.management,java.security.sasl,java.security.jgss,java.xml", "--output", runtime))
	r := tryShop(t, runtime+"/bin/java", "none")
	if r.Verdict != "pass" || r.Code.Lines > 0 {
		t.Errorf("%s, with %+v", r.Verdict, r.Code)
	}
}
