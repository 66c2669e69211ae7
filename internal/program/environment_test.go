package program

import (
	"runtime"
	"slices"
	"strings"
	"testing"

	"trial/internal/program/supervisor"
)

func valueIn(env []string, name string) string {
	for _, v := range env {
		if value, ok := strings.CutPrefix(v, name+"="); ok {
			return value
		}
	}
	return ""
}

func TestAllJVMsKnowTheOptionsThatTheyRead(t *testing.T) {
	ofJava8 := strings.Fields("IgnoreUnrecognizedVMOptions TieredStopAtLevel UsePerfData UnlockDiagnosticVMOptions GuaranteedSafepointInterval UseAVX Flags")
	m, _ := newFakeWorld(t).start(&Service{Name: "app", Root: &supervisor.Root{}})
	const archive = "-Xlog:cds*=off -XX:SharedArchiveFile=/a"
	for option := range strings.FieldsSeq(valueIn(m.Environment(archive), toolOptions)) {
		if name, _, _ := strings.Cut(strings.TrimLeft(strings.TrimPrefix(option, "-XX:"), "+-"), "="); !slices.Contains(ofJava8, name) {
			t.Errorf("Java 8 may exit at %s", option)
		}
	}
	for own, want := range map[string]string{
		launcherOptions + "=-Xmx1g":               archive + " -Xmx1g",
		toolOptions + "=-Xmx1g":                   archive,
		toolOptions + "=-XX:SharedArchiveFile=/b": "",
	} {
		if got := valueIn(m.Environment(archive, own), launcherOptions); got != want {
			t.Errorf("with %s the launcher gets %q, want %q", own, got, want)
		}
	}
	if !IsJavaGreeting("NOTE: Picked up JDK_JAVA_OPTIONS: -Xlog") || IsJavaGreeting("Picked up order 7") {
		t.Error("IsJavaGreeting is wrong")
	}
}

func TestOnlyTheFirstMachinesHaveTheGivenHostnames(t *testing.T) {
	m, _ := newFakeWorld(t).start(&Service{Name: "app", Hostnames: []string{"worker7"}})
	first := valueIn(m.Environment(""), "HOSTNAME")
	m.Replica++
	if second := valueIn(m.Environment(""), "HOSTNAME"); first != "worker7" || second != "app" {
		t.Error(first, second)
	}
}

func TestEachReleaseOfDotNetIsAskedToHideAVX512(t *testing.T) {
	m, _ := newFakeWorld(t).start(&Service{Name: "app", Root: &supervisor.Root{}})
	for _, name := range []string{"DOTNET_EnableAVX512F", "DOTNET_EnableAVX512"} {
		if hidden := valueIn(m.Environment(""), name) == "0"; hidden != (runtime.GOARCH == "amd64") {
			t.Errorf("%s is set: %v", name, hidden)
		}
	}
}
