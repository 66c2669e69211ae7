package linux

import (
	"runtime"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"trial/sim/linux/supervisor"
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
	const archive = "-Xlog:cds*=off -XX:SharedArchiveFile=/a"
	m, _ := newFakeWorld(t).start(&Service{Name: "app", Root: &supervisor.Root{}, JavaArchive: func(*Machine) string { return archive }})
	for option := range strings.FieldsSeq(valueIn(m.Environment(), toolOptions)) {
		if name, _, _ := strings.Cut(strings.TrimLeft(strings.TrimPrefix(option, "-XX:"), "+-"), "="); !slices.Contains(ofJava8, name) {
			t.Errorf("Java 8 may exit at %s", option)
		}
	}
	files := fstest.MapFS{"options": {Data: []byte("-XX:AOTCache=a.aot")}}
	for _, c := range []struct {
		arg, variable string
		getsArchive   bool
	}{
		{"-Xmx1g", launcherOptions + "=-Xmx1g", true},
		{"-Xmx1g", toolOptions + "=-XX:SharedArchiveFile=/b", false},
		{"-XX:AOTCache=a.aot", "A=b", false},
		{"@options", "A=b", false},
	} {
		prefixes := m.archivePrefixes()
		env := supervisor.WithPrefixes(m.Environment(c.variable), prefixes)
		if prefixes[0].Refuses(files, "/", "java", []string{"java", c.arg}, env) == c.getsArchive || !strings.HasPrefix(valueIn(env, launcherOptions), archive) {
			t.Errorf("%+v: the environment is %q", c, env)
		}
	}
	if !IsJavaGreeting("NOTE: Picked up JDK_JAVA_OPTIONS: -Xlog") || IsJavaGreeting("Picked up order 7") {
		t.Error("IsJavaGreeting is wrong")
	}
}

func TestOnlyTheFirstMachinesHaveTheGivenHostnames(t *testing.T) {
	m, _ := newFakeWorld(t).start(&Service{Name: "app", Hostnames: []string{"worker7"}})
	first := valueIn(m.Environment(), "HOSTNAME")
	m.Replica++
	if second := valueIn(m.Environment(), "HOSTNAME"); first != "worker7" || second != "app" {
		t.Error(first, second)
	}
}

func TestEachReleaseOfDotNetIsAskedToHideAVX512(t *testing.T) {
	m, _ := newFakeWorld(t).start(&Service{Name: "app", Root: &supervisor.Root{}})
	for _, name := range []string{"DOTNET_EnableAVX512F", "DOTNET_EnableAVX512"} {
		if hidden := valueIn(m.Environment(), name) == "0"; hidden != (runtime.GOARCH == "amd64") {
			t.Errorf("%s is set: %v", name, hidden)
		}
	}
}
