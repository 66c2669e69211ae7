// Package simruntest runs the built simrun for the suites: in a shell, on described engines, and in the surroundings of a trial.
//
// Not here: the commands of the manual (reader).
package simruntest

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"trial/sim/testkit/trytest"
	"trial/tests/internal/suite"
)

// Folder is a temporary working directory, whose commands find simrun in their PATH.
type Folder struct {
	Dir string
	Bin string // the first folder of PATH
	Env []string
	t   *testing.T
}

// NewFolder returns an empty folder, in which the given program is simrun.
func NewFolder(t *testing.T, simrun string) *Folder {
	bin := t.TempDir()
	trytest.Must(0, os.Symlink(simrun, filepath.Join(bin, "simrun")))
	return &Folder{Dir: t.TempDir(), Bin: bin, Env: append(os.Environ(), "PATH="+bin+":"+os.Getenv("PATH")), t: t}
}

// Path returns the absolute path of a file that is named as in a command.
func (f *Folder) Path(name string) string {
	if filepath.IsAbs(name) {
		return name
	}
	return filepath.Join(f.Dir, name)
}

// Read returns the text of a file.
func (f *Folder) Read(name string) string {
	f.t.Helper()
	return trytest.ReadText(f.t, f.Path(name))
}

// Write saves a file, and returns its name.
func (f *Folder) Write(name, text string) string {
	trytest.Must(0, os.WriteFile(f.Path(name), []byte(text), 0o666))
	return name
}

// Link gives a file from elsewhere a name in the folder.
func (f *Folder) Link(name, file string) { trytest.Must(0, os.Symlink(file, f.Path(name))) }

// Copy adds the files of another folder.
func (f *Folder) Copy(from string) { trytest.Must(0, os.CopyFS(f.Dir, os.DirFS(from))) }

// Command returns a shell that will run a line.
func (f *Folder) Command(ctx context.Context, line string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, "sh", "-c", line)
	cmd.Dir, cmd.Env = f.Dir, f.Env
	return cmd
}

// Shell runs a line.
func (f *Folder) Shell(line string) (code int, stdout, stderr string) {
	f.t.Helper()
	return Timed(f.t, f.Command(f.t.Context(), line))
}

// Expect runs simrun with the arguments of a line, and returns its standard output. The patterns ignore line breaks.
func (f *Folder) Expect(line string, wantCode int, patterns ...string) string {
	f.t.Helper()
	code, stdout, stderr := f.Shell("simrun " + line)
	trytest.Expect(f.t, code, trytest.Unbroken(stdout+stderr), wantCode, patterns...)
	return stdout
}

// RunExample runs a line in a copy of a project of examples/languages. Its output must match passed, which
// shows that its filter has selected a test.
func RunExample(t *testing.T, language, passed, line string) {
	f := NewFolder(t, suite.Simrun(t))
	f.Copy(suite.Path("examples/languages", language))
	f.Env = append(f.Env, "TMPDIR="+t.TempDir()) // for the data of killed brokers
	code, stdout, stderr := f.Shell(line)
	trytest.Expect(t, code, stdout+stderr, 0, passed)
}

// Timed is suite.Run, and logs the processor time.
func Timed(t *testing.T, cmd *exec.Cmd) (code int, stdout, stderr string) {
	t.Helper()
	code, stdout, stderr = suite.Run(t, cmd)
	t.Logf("%5.1f CPU s  %s", suite.CPU(cmd).Seconds(), cmd.Args[1:])
	return code, stdout, stderr
}
