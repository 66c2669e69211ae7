package linux

import (
	"fmt"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"trial/sim/linux/supervisor"
	"trial/sim/testkit/faultyhost"
	"trial/tests/internal/example"
	"trial/tests/internal/suite"
)

// counterSource prints the processor's counter, and then executes its arguments.
const counterSource = `int dprintf(int, const char *, ...), execv(const char *, char *const *);
int main(int n, char **args) { dprintf(1, "ticks %llu\n", __builtin_ia32_rdtsc()); return n > 1 ? execv(args[1], args + 1) : 0; }`

// counterImage has a static and a dynamic build of counterSource. Its loader has a path that the host does not have.
func counterImage(t *testing.T) *supervisor.Root {
	dir := example.Must(filepath.EvalSymlinks(t.TempDir()))
	build := exec.Command("sh", "-ec", `cat >main.c; cc -s -static -o static main.c; cc -s -Wl,-I,/ld.so,-rpath,/ -o dynamic main.c
		install /lib64/ld-linux-x86-64.so.2 ld.so; install "$(cc -print-file-name=libc.so.6)" .`)
	build.Dir, build.Stdin = dir, strings.NewReader(counterSource)
	suite.Must(t, build)
	files := map[string]*supervisor.RootFile{}
	for _, name := range []string{"static", "dynamic", "ld.so", "libc.so.6"} {
		file := filepath.Join(dir, name)
		files[name] = &supervisor.RootFile{Mode: unix.S_IFREG | 0o755, Size: example.Must(os.Stat(file)).Size(), Content: file}
	}
	return &supervisor.Root{Files: &supervisor.RootFile{Mode: unix.S_IFDIR | 0o755, Entries: files}}
}

func TestAnImageIsTheSameWithoutTheTrap(t *testing.T) {
	faultyhost.SameWithoutTrap(t, func() (output string) {
		root := counterImage(t)
		s := example.Must(supervisor.New(supervisor.Config{Seed: 1, Shortcuts: true, Epoch: time.Unix(1e9, 0)}))
		go s.Watch()
		defer s.Close()
		m := s.NewMachine(supervisor.MachineConfig{Name: "m", IP: netip.MustParseAddr("10.0.0.1"), Net: noNetwork{}, Root: root,
			Hosts: func() string { return "" }})
		programs := []string{"/dynamic", "/static", "/dynamic"}
		example.Must(m.Start(supervisor.Command{Args: programs, Dir: "/", Output: func(_ int, line string) { output += line + "\n" }}))
		for s.Next() < time.Minute {
			s.AdvanceTo(s.Next())
			example.Must(0, s.Step())
		}
		if strings.Count(output, "ticks ") != len(programs) {
			t.Error(output)
		}
		return fmt.Sprint(output, s.Hash())
	})
}
