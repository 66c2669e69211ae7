// Package build measures what a new clone waits for. It clones the last commit, and needs an idle computer.
package build

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"trial/tests/internal/suite"
	"trial/tools/evidence"
)

// clone is a temporary checkout of the project, with empty build caches.
type clone struct {
	b           *testing.B
	dir, caches string
	env         []string
	table       evidence.Table
}

func newClone(b *testing.B, table string) *clone {
	c := &clone{b: b, dir: filepath.Join(b.TempDir(), "trial"), caches: b.TempDir()}
	suite.Must(b, exec.Command("git", "clone", "-q", suite.Path(), c.dir))
	c.env = append(os.Environ(), "GOFLAGS=", "GOGC=", "XDG_CACHE_HOME="+c.caches, "GOCACHE="+c.caches+"/go", "TRIAL_CACHE="+c.caches+"/trial")
	c.table = evidence.Table{Name: table, Command: "go test -C tests -timeout 1h -bench " + strings.TrimPrefix(b.Name(), "Benchmark") + " ./benchmarks/build"}
	c.table.Add("command", "seconds", "CPU seconds")
	return c
}

// measure runs a line of the shell, adds its row, and returns its output.
func (c *clone) measure(name, line string) string {
	cmd := exec.Command("sh", "-c", line)
	cmd.Dir, cmd.Env = c.dir, c.env
	begun := time.Now()
	output := suite.Must(c.b, cmd)
	cpu := suite.CPU(cmd)
	c.table.Add(name, int(time.Since(begun).Seconds()), int(cpu.Seconds()))
	return output
}

func (c *clone) publish() {
	err := c.table.Write(suite.Path())
	if err != nil {
		c.b.Fatal(err)
	}
}

func BenchmarkReadme(b *testing.B) {
	c := newClone(b, "readme")
	readme, err := os.ReadFile(filepath.Join(c.dir, "README.md"))
	commands := regexp.MustCompile("```sh\n(.*)\n(.*)\n```").FindStringSubmatch(string(readme))
	if commands == nil {
		b.Fatalf("the README has no block with two commands: %v", err)
	}
	c.measure("the README's first command", commands[1])
	c.measure("the README's second command", commands[2])
	c.publish()
}

// The caches of downloads are empty, too.
func BenchmarkCI(b *testing.B) {
	c := newClone(b, "ci")
	c.env = append(c.env, "GOFLAGS=-modcacherw", "GOMODCACHE="+c.caches+"/mod", "npm_config_cache="+c.caches+"/npm",
		"MAVEN_OPTS="+os.Getenv("MAVEN_OPTS")+" -Dmaven.repo.local="+c.caches+"/maven")
	b.Log(c.measure("`.ci/run`", ".ci/run"))
	c.publish()
}
