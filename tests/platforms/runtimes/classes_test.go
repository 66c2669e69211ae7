package runtimes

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

	"trial/sim/linux/jvmcode"
	"trial/sim/testkit/jartest"
	"trial/tests/internal/example"
	"trial/tests/internal/suite"
)

// javac returns the folder to which it has compiled some sources.
func javac(t *testing.T, release string, args ...string) string {
	t.Helper()
	dir := t.TempDir()
	args = append([]string{"-J-XX:TieredStopAtLevel=1", "-Xlint:-options", "--release", release, "-d", dir}, args...)
	suite.Must(t, exec.Command(suite.Tool(t, "javac"), args...))
	return dir
}

// compile returns the class files of some sources.
func compile(t *testing.T, release string, sources ...string) map[string][]byte {
	t.Helper()
	return classFiles(os.DirFS(javac(t, release, sources...)))
}

// classFiles leaves out the files with a hyphen, such as module-info.class and those below META-INF.
func classFiles(root fs.FS) map[string][]byte {
	files := map[string][]byte{}
	example.Must(0, fs.WalkDir(root, ".", func(name string, _ fs.DirEntry, err error) error {
		if err == nil && strings.HasSuffix(name, ".class") && !strings.Contains(name, "-") {
			files[name], err = fs.ReadFile(root, name)
		}
		return err
	}))
	return files
}

func handlerLines(c *jvmcode.Class) (lines []int) {
	for _, s := range c.Sites {
		if s.Kind == jvmcode.Handler {
			lines = append(lines, s.Line)
		}
	}
	return lines
}

func TestAgentIsUpToDate(t *testing.T) {
	sources, _ := filepath.Glob(suite.Path("sim/linux/jvmcode/agent/*.java"))
	files := compile(t, "8", sources...)
	files["META-INF/MANIFEST.MF"] = []byte("Manifest-Version: 1.0\nPremain-Class: trial.agent.Agent\n")
	built := jartest.Of(t, files)
	if os.Getenv("UPDATE_GOLDEN") != "" {
		if err := os.WriteFile(suite.Path("sim/linux/jvmcode/agent.jar"), built, 0o644); err != nil {
			t.Fatal(err)
		}
	} else if !bytes.Equal(built, jvmcode.Agent) {
		t.Error("agent.jar is not what javac makes of its sources: run this test with UPDATE_GOLDEN=1 and JDK 25")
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
		c, _, err := jvmcode.Rewrite(data, 0)
		if err != nil {
			t.Fatal(err)
		}
		got = append(got, handlerLines(c)...)
	}
	slices.Sort(got)
	if !slices.Equal(got, want) {
		t.Errorf("handlers at %v, want %v", got, want)
	}
}

// Kafka's jars have the code of javac and of Scala's compiler.
func TestJVMVerifiesRewrittenClasses(t *testing.T) {
	java := suite.Java(t)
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
		for class, data := range classFiles(jar) {
			c, rewritten, err := jvmcode.Rewrite(data, 70_000)
			if err != nil {
				t.Fatalf("%s: %v", class, err)
			}
			files[class] = rewritten
			if strings.HasSuffix(c.Path, ".scala") {
				scalaHandlers += len(handlerLines(c))
			}
		}
	}
	jar := filepath.Join(t.TempDir(), "rewritten.jar")
	if err := os.WriteFile(jar, jartest.Of(t, files), 0o644); err != nil {
		t.Fatal(err)
	}
	java.Args = append(java.Args[:len(java.Args)-1], jar+":"+libs, "testdata/Link.java", jar)
	out, err := java.CombinedOutput()
	if linked, _ := strconv.Atoi(string(out)); err != nil || linked < len(files)*9/10 || scalaHandlers < 100 {
		t.Errorf("%d classes, with %d handlers in Scala: %v\n%s", len(files), scalaHandlers, err, out)
	}
}
