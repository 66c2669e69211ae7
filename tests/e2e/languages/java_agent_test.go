//go:build linux && (amd64 || arm64)

package languages

import (
	"errors"
	"path"
	"strings"
	"testing"
	"time"

	"trial/internal/data/xslices"
	"trial/sim/linux"
	"trial/sim/linux/supervisor"
	"trial/tests/internal/example"
)

// withoutGreeting returns the output of a JVM without the line in which it repeats Trial's options.
func withoutGreeting(w *linux.World) (lines []string) {
	for _, l := range w.Output {
		if l.Stream != 0 && !linux.IsJavaGreeting(l.Text) {
			lines = append(lines, l.Text)
		}
	}
	return lines
}

// The launcher compiles three source files: a compact one with an instance main method, and one with code before super().
func TestInstrumentationDoesNotChangeWhatJava25Does(t *testing.T) {
	dir := javaPrograms(t, "true")
	w, m, err := runScript(t, dir, commandOf(t, "java source/Main.java"), &linux.CodeSetting{})
	const want = "ann orders 1 item|odd|ann orders no x|odd|end|error: blocked"
	if got := strings.Join(withoutGreeting(w), "|"); got != want || err != nil || len(w.Uninstrumented()) > 0 {
		t.Fatalf("the output is %s, want %s; %v, %v", got, want, err, w.Uninstrumented())
	}
	for _, file := range []string{"Main.java", "shop/Order.java"} {
		if lines := w.Coverage()["app"][file]; !lines[lineWith(dir, "source/"+file, "handler")].Handled {
			t.Errorf("the handler of %s was not reported: %v", file, w.Coverage())
		}
	}
	caught := xslices.Filter(w.CodeEvents(), func(e linux.CodeEvent) bool { return e.Kind == linux.Caught && e.Place.Path == "Main.java" })
	if len(caught) != 2 || caught[0].Thread == caught[1].Thread || !strings.HasPrefix(caught[0].ThreadName, "virtual thread #") {
		t.Errorf("want the handler in two virtual threads, got %+v", caught)
	}
	printed := w.Output[len(w.Output)-1].At
	example.Must(0, w.Run(w.Now()+2*time.Minute)) // an idle carrier exits after 30s
	if at := m.ThreadExit(printed); at != 0 {
		t.Errorf("the blocked virtual thread is said to exit at %v", at)
	}
}

func TestAFailureOfTheJavaAgentEndsTheRun(t *testing.T) {
	dir := javaPrograms(t, quickJavac+"Breaks.java")
	w, _, err := runScript(t, dir, commandOf(t, "java -cp classes Breaks"), &linux.CodeSetting{})
	if _, ok := errors.AsType[*linux.AgentError](err); !ok || strings.Contains(outputOf(w), "Exception") {
		t.Errorf("the run ends with %v, after\n%s", err, outputOf(w))
	}
}

// With the agent this JVM would refuse to start.
func TestAJVMWithAnAOTCacheRunsUninstrumented(t *testing.T) {
	dir := javaPrograms(t, quickJavac+"Hello.java && jar cfe hello.jar Hello -C classes . && java -XX:AOTCacheOutput=hello.aot -jar hello.jar")
	w, _, err := runScript(t, dir, commandOf(t, "java @aot.options -jar hello.jar"), &linux.CodeSetting{})
	if got := withoutGreeting(w); strings.Join(got, "|") != "hello" || err != nil || len(w.Uninstrumented()) != 1 {
		t.Errorf("the output is %q; %v, %v", got, err, w.Uninstrumented())
	}
}

// HotSpot alone refuses to archive classes if the class path has a directory.
func TestClassesInADirectoryAreArchived(t *testing.T) {
	dir := javaPrograms(t, quickJavac+"Lists.java && cd other && "+quickJavac+"Lists.java")
	run := func(s *linux.Service, options func(*linux.Machine) string) string {
		w, _ := example.OpenWorld(nil)
		t.Cleanup(w.Close)
		s.Name, s.Names, s.Restart = "app", []string{"app"}, linux.Never
		s.Command = func(m *linux.Machine) ([]string, []string) {
			return commandOf(t, "java -cp classes "+options(m)+" Lists"), m.Environment()
		}
		example.Must(0, w.Add(s))
		example.Must(0, w.Run(w.Now()+10*time.Second))
		return strings.Join(withoutGreeting(w), "\n") + "\n"
	}
	maker := &linux.Service{Dir: dir, Volumes: []string{supervisor.ArchiveVolume}}
	run(maker, func(*linux.Machine) string {
		return "-XX:ArchiveClassesAtExit=" + path.Join(supervisor.ArchiveVolume, supervisor.ClassArchive)
	})
	files := map[string][]byte{}
	for _, name := range []string{supervisor.ClassArchive, supervisor.ClassDirectories} {
		files[name] = maker.Machines()[0].ReadFile(path.Join(supervisor.ArchiveVolume, name))
	}
	uses := func(m *linux.Machine) string {
		return "-Xlog:class+load -XX:SharedArchiveFile=" + m.File(supervisor.ClassArchive)
	}
	output := run(&linux.Service{Dir: dir, Files: files, Code: &linux.CodeSetting{}}, uses)
	if !strings.Contains(output, "\nlists 1\n") {
		t.Errorf("the program doesn't see its directory:\n%s", output)
	}
	if output := run(&linux.Service{Dir: dir, Files: files}, uses); !strings.Contains(output, " Lists source: shared objects file") {
		t.Errorf("the class is not from the archive:\n%s", output)
	}
	if output := run(&linux.Service{Dir: dir + "/other", Files: files}, uses); !strings.Contains(output, "\nother\n") {
		t.Errorf("a JVM in another directory doesn't run its own class:\n%s", output)
	}
}
