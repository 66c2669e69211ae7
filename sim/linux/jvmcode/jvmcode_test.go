package jvmcode

import (
	"archive/zip"
	"bytes"
	"encoding/binary"
	"io/fs"
	"os"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"trial/sim/linux/jvmcode/internal/classfile"
	"trial/sim/testkit/jartest"
)

func agentClass(t testing.TB, name string) []byte {
	t.Helper()
	jar, err := zip.NewReader(bytes.NewReader(Agent), int64(len(Agent)))
	if err != nil {
		t.Fatal(err)
	}
	data, err := fs.ReadFile(jar, "trial/agent/"+name+".class")
	if err != nil {
		t.Fatal(err)
	}
	return data
}

// classNamed returns a class of the agent with another name.
func classNamed(t *testing.T, name string) []byte {
	constant := func(s string) []byte { return append(binary.BigEndian.AppendUint16([]byte{1}, uint16(len(s))), s...) }
	return bytes.Replace(agentClass(t, "Channel"), constant("trial/agent/Channel"), constant(name), 1)
}

func linesOf(c *Class, kind SiteKind) (lines []int) {
	for _, s := range c.Sites {
		if s.Kind == kind {
			lines = append(lines, s.Line)
		}
	}
	return lines
}

func TestSitesOfAClass(t *testing.T) {
	c, _, err := Rewrite(agentClass(t, "Probes"), 0)
	if err != nil || c.Path != "trial/agent/Probes.java" {
		t.Fatal(c, err)
	}
	source, _ := os.ReadFile("agent/Probes.java")
	for _, s := range c.Sites {
		if s.Kind == Handler && (s.From < 2 || !strings.Contains(strings.Join(strings.Split(string(source), "\n")[s.From-2:s.From], ""), "try")) {
			t.Errorf("the handler at line %d guards from line %d", s.Line, s.From)
		}
	}
	for i, text := range strings.Split(string(source), "\n") {
		if got := slices.Contains(linesOf(c, Handler), i+1); got != strings.Contains(text, "} catch (") {
			t.Errorf("line %d is a handler: %v\n%s", i+1, got, text)
		}
		if strings.Contains(text, "if (") && !slices.Contains(linesOf(c, Line), i+1) {
			t.Errorf("line %d has no site\n%s", i+1, text)
		}
	}
}

func TestFind(t *testing.T) {
	classes := func(prefix, manifest string, names ...string) map[string][]byte {
		files := map[string][]byte{manifestName: []byte(manifest)}
		for _, name := range names {
			files[prefix+name+".class"] = classNamed(t, name)
		}
		return files
	}
	jar := func(manifest string, names ...string) []byte { return jartest.Of(t, classes("", manifest, names...)) }
	const main, other, kafka, unknown = "com/shop/billing/app/Main", "com/shop/billing/Tax", "org/apache/kafka/Client", "net/else/Tool"
	boot := classes("BOOT-INF/classes/", "Main-Class: org.springframework.boot.loader.JarLauncher\r\nStart-Class: com.shop.bil\r\n ling.app.Main\r\n", main, "extra/X")
	boot["BOOT-INF/lib/module.jar"], boot["BOOT-INF/lib/tool.jar"] = jar("", other), jar("", unknown)
	machine := fstest.MapFS{}
	for name, data := range map[string][]byte{
		"app/boot.jar": jartest.Of(t, boot), "app/shaded.jar": jar("Main-Class: com.shop.billing.app.Main\n", main, other, kafka, unknown, "com/shop/billing/shaded/x/Y"),
		"app/thin.jar": jar("Main-Class: Main\nClass-Path: lib/tool.jar missing.jar thin.jar\n", "Main", "util/Ids"), "app/lib/tool.jar": jar("", unknown),
		"app/kafka.jar": jar("", kafka), "app/broken.jar": []byte("no jar"), "app/classes/a/B.class": classNamed(t, "a/B"), "app/classes/a/Bad.class": {1},
		"q/quarkus-run.jar": jar("Main-Class: " + quarkusLauncher), "q/app/shop.jar": jar("", main), "mods/shop.jar": jar("", main),
	} {
		machine[name] = &fstest.MapFile{Data: data}
	}
	guess := func(_ string, guess bool) bool { return guess }
	for _, c := range []struct {
		classPath, modulePath, command string
		owns                           Owns
		want                           []string
	}{
		{"boot.jar", "", "boot.jar --port 1", guess, []string{main, "extra/X", other}},
		{"shaded.jar", "", "shaded.jar", guess, []string{other, main}},
		{"/app/thin.jar", "", "/app/thin.jar", guess, []string{"Main", "util/Ids"}},
		{"broken.jar:classes:kafka.jar:lib/tool.jar", "", "a.B", guess, []string{"a/B"}},
		{"kafka.jar:lib/tool.jar", "", "org.apache.kafka.Client", guess, nil},
		{"kafka.jar:lib/tool.jar", "", "org.apache.kafka.Client", func(p string, _ bool) bool { return strings.HasPrefix(p, "net/") }, []string{unknown}},
		{"../q/quarkus-run.jar", "", "../q/quarkus-run.jar", guess, []string{main}},
		{"", "/mods", "shop/com.shop.billing.app.Main", guess, []string{main}},
	} {
		var got []string
		for _, class := range Find(machine, Launch{"/app", c.classPath, c.modulePath, c.command}, c.owns) {
			got = append(got, class.Name)
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: got %v, want %v", c.command, got, c.want)
		}
	}
}

func TestLinesOfInlineFunctions(t *testing.T) {
	m := parseSourceMap("SMAP\nA.kt\nKotlin\n*S Kotlin\n*F\n+ 1 A.kt\nAKt\n+ 2 _Collections.kt\nkotlin/C\n*L\n1#1,20:1\n7#1,2:21\n1855#2,2:23\n1900:25\n"+
		"*S KotlinDebug\n*F\n+ 1 A.kt\nAKt\n*L\n12#1:23,2\n*E\n", "1")
	for number, want := range map[int]int{1: 1, 20: 20, 22: 8, 23: 0, 25: 0} {
		if got := m.line(number); got != want {
			t.Errorf("number %d is line %d, want %d", number, got, want)
		}
	}
}

func TestCopyOfAnInlineClassHasTheCallersLines(t *testing.T) {
	source, lines := sourceOf(&classfile.Class{Name: "a/AppKt$main$$inlined$map$1", Source: "Flow.kt",
		SourceMap: "SMAP\nFlow.kt\nKotlin\n*S Kotlin\n*F\n+ 1 Flow.kt\nk/FlowKt$map$1\n+ 2 App.kt\na/AppKt\n*L\n1#1,70:1\n19#2:71\n*E\n"})
	if source != "App.kt" || lines.line(71) != 19 || lines.line(66) != 0 {
		t.Errorf("%s, %v", source, lines)
	}
}

func TestAJVMThatWouldFailGetsNoAgent(t *testing.T) {
	machine := fstest.MapFS{"jdk/lib/modules": {}, "jdk/lib/libinstrument.so": {}, "small/lib/modules": {},
		"app/aot": {Data: []byte("-ea\n-XX:AOTCache=a.aot\n")}, "app/plain": {Data: []byte("# -XX:AOTCache=a.aot\n")}}
	for _, c := range []struct{ program, arg, env, want string }{
		{"/jdk/bin/java", "-XX:SharedArchiveFile=a.jsa", "UNUSED=-XX:AOTCache=a.aot", ""},
		{"/bin/sh", "java -XX:AOTCache=a.aot", "", ""},
		{"/jdk/bin/java", "@aot", "", "AOTCache"},
		{"/jdk/bin/java", "", "JAVA_TOOL_OPTIONS=-XX:VMOptionsFile=/app/aot", "AOTCache"},
		{"/jdk/bin/java", "@plain", "", ""},
		{"/small/bin/java", "", "", "java.instrument"},
		{"/jdk/bin/java", "-XX:+AutoCreateSharedArchive", "", "AutoCreateSharedArchive"},
		{"/jdk/bin/java", "", "JDK_JAVA_OPTIONS=-ea -XX:AOTCache=a.aot", "AOTCache"},
	} {
		if got := WhyNoAgent(machine, "/app", c.program, []string{c.arg}, []string{c.env}); !strings.Contains(got, c.want) || (got == "") != (c.want == "") {
			t.Errorf("%+v: %q", c, got)
		}
	}
}
