//go:build full || lint

package jvmcode

import (
	"archive/zip"
	"bytes"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"trial/internal/testkit/tier"
)

// compile returns the class files of some sources.
func compile(t *testing.T, release string, sources ...string) map[string][]byte {
	t.Helper()
	dir := t.TempDir()
	args := append([]string{"-J-XX:TieredStopAtLevel=1", "-Xlint:-options", "--release", release, "-d", dir}, sources...)
	if out, err := exec.Command(tier.Tool(t, "javac"), args...).CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	files := map[string][]byte{}
	for _, name := range classesBelow(os.DirFS(dir)) {
		files[name+".class"], _ = os.ReadFile(filepath.Join(dir, name+".class"))
	}
	return files
}

func TestAgentIsUpToDate(t *testing.T) {
	sources, _ := filepath.Glob("agent/*.java")
	files := compile(t, "8", sources...)
	files[manifestName] = []byte("Manifest-Version: 1.0\nPremain-Class: trial.agent.Agent\n")
	built := jarOf(t, files)
	if os.Getenv("UPDATE_GOLDEN") != "" {
		if err := os.WriteFile("agent.jar", built, 0o644); err != nil {
			t.Fatal(err)
		}
	} else if !bytes.Equal(built, Agent) {
		t.Error("agent.jar is not what javac makes of its sources: run this test with UPDATE_GOLDEN=1 and JDK 17")
	}
}

func TestOnlyCatchBlocksAreHandlers(t *testing.T) {
	source, _ := os.ReadFile("testdata/Shapes.java")
	var want []int
	for i, line := range strings.Split(string(source), "\n") {
		if strings.HasSuffix(line, "// handler") {
			want = append(want, i+1)
		}
	}
	var got []int
	for _, data := range compile(t, "17", "testdata/Shapes.java") {
		c, _, err := Rewrite(data, 0)
		if err != nil {
			t.Fatal(err)
		}
		got = append(got, linesOf(c, Handler)...)
	}
	slices.Sort(got)
	if !slices.Equal(got, want) {
		t.Errorf("handlers at %v, want %v", got, want)
	}
}

// Kafka's jars have the code of javac and of Scala's compiler.
func TestJVMVerifiesRewrittenClasses(t *testing.T) {
	java := tier.Java(t)
	libs := java.Args[len(java.Args)-1]
	jars, _ := filepath.Glob(libs)
	files, scalaHandlers := map[string][]byte{}, 0
	for _, name := range jars {
		if base := filepath.Base(name); !strings.HasPrefix(base, "kafka_") && !strings.HasPrefix(base, "kafka-clients") {
			continue
		}
		jar, err := zip.OpenReader(name)
		if err != nil {
			t.Fatal(err)
		}
		defer jar.Close()
		for _, class := range entriesOf(&jar.Reader).classes {
			data, _ := fs.ReadFile(jar, class+".class")
			c, rewritten, err := Rewrite(data, 70_000)
			if err != nil {
				t.Fatalf("%s: %v", class, err)
			}
			files[class+".class"] = rewritten
			if strings.HasSuffix(c.Path, ".scala") {
				scalaHandlers += len(linesOf(c, Handler))
			}
		}
	}
	jar := filepath.Join(t.TempDir(), "rewritten.jar")
	if err := os.WriteFile(jar, jarOf(t, files), 0o644); err != nil {
		t.Fatal(err)
	}
	java.Args = append(java.Args[:len(java.Args)-1], jar+":"+libs, "testdata/Link.java", jar)
	out, err := java.CombinedOutput()
	if linked, _ := strconv.Atoi(string(out)); err != nil || linked < len(files)*9/10 || scalaHandlers < 100 {
		t.Errorf("%d classes, with %d handlers in Scala: %v\n%s", len(files), scalaHandlers, err, out)
	}
}
