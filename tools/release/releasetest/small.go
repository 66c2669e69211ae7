// Package releasetest (internal) has a small repository for the tests of a release.
//
// Not here: the release itself (tools/release).
package releasetest

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// Small is a repository with a small module. It has everything that a release needs from this
// module, and compiles quickly.
var Small = map[string]string{
	"go.mod":     "module small\n\ngo 1.27\n",
	"LICENSE":    "License of small\n",
	"NOTICE":     "small\n",
	".gitignore": "*.log\n",
	"README.md": `Import ` + "`small/sim/simtest`" + ` or write

    require small v0.0.0
    go install example.test/kafka/trial/cmd/simrun@v0.1.0

to /var/tmp/small/sim. The folder small/examples has only other modules.
`,
	"testdata/kept.log":    "small\r\n",
	"testdata/binary":      "\x00 small/sim ",
	"examples/shop/go.mod": "module example.com/shop\n\nrequire (\n\texample.com/a v1.0.0\n\tsmall v0.0.0\n)\n\nreplace small => ../..\n",
	"examples/shop/s.go":   "package shop\n\nimport _ \"small/sim/simtest\"\n",
	"tests/go.mod":         "module small/tests\n\nrequire small v0.0.0\n\nreplace small => ../\n",
	"tests/e2e/a_test.go":  "package e2e\n\nimport _ \"small/tests/internal/suite\"\n",
	"sim/client/go.mod":    "module small/sim/client\n\nrequire example.com/a v1.0.0\n",
	"sim/client/main.go":   "package main\n\nfunc main() {}\n",
	"sim/simtest/run.go": `// Package simtest is small/sim/simtest.
package simtest

import (
	"testing"
	"time"
)

type Config struct{ Topics []Topic }
type Topic struct {
	Name       string
	Partitions int32
}
type Cluster struct{}
type Producer struct{ done bool }

func (c *Cluster) Producer(name string) *Producer { return &Producer{} }
func (c *Cluster) Await(done bool)                {}
func (p *Producer) Settled() bool                 { return p.done }

func (p *Producer) SendEvery(d time.Duration, n int, topic string, f func(i int) (key, value string)) {
	f(n)
}

const mod = "module small\nrequire small v0.0.0\n\tsmall/sim"
const id = "small"

func Run(t *testing.T, c Config, f func(c *Cluster)) { f(&Cluster{}) }
`,
	"sim/seeds.go": "package sim\n\nconst Verdict = \"2 pass\"\n",
	"cmd/simrun/main.go": `package main

import (
	"os"
	"runtime/debug"
	"strings"

	"small/sim"
)

func main() {
	info, _ := debug.ReadBuildInfo()
	os.Stdout.WriteString(strings.Join(os.Args[1:], " ") + ": " + info.Main.Version + " " + sim.Verdict + "\n")
	for _, s := range info.Settings {
		os.Stdout.WriteString(s.Value + "\n")
	}
}
`,
}

// Repository commits files in a new repository.
func Repository(t *testing.T, files map[string]string) string {
	t.Helper()
	dir := t.TempDir()
	Write(t, dir, files)
	for _, args := range []string{"init -q", "add -f .", "-c user.name=A -c user.email=a@example.com commit -q -m first"} {
		Git(t, dir, strings.Fields(args)...)
	}
	return dir
}

// Write saves files below a folder.
func Write(t *testing.T, dir string, files map[string]string) {
	t.Helper()
	for name, text := range files {
		file := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(file, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
}

// Git runs a git command that must succeed, and returns its output.
func Git(t *testing.T, dir string, args ...string) string {
	t.Helper()
	out, err := exec.Command("git", append([]string{"-C", dir, "-c", "core.autocrlf=false"}, args...)...).CombinedOutput()
	if err != nil {
		t.Fatalf("git %s: %v\n%s", args, err, out)
	}
	return strings.TrimSpace(string(out))
}
