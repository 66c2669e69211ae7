package detruntime

import (
	"cmp"
	"context"
	"errors"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
)

var errOtherSource = errors.New("the present source does not give this test binary: a file has changed, or the binary has a flag that it does not record, such as -overlay")

// verify returns an error unless the present source and the known flags give the running binary. Go's builds are reproducible, so an
// equal binary proves that.
func (o *origin) verify(ctx context.Context) error {
	same := o.exact && o.isUntouched(ctx)
	if same {
		return nil
	}
	want, err := hashFile(o.exe)
	if err != nil {
		return err
	}
	for _, build := range []func(context.Context) string{o.buildToRun, o.buildToKeep} {
		got, _ := hashFile(build(ctx)) // a build that fails has no file
		if got == want {
			return nil
		}
	}
	return errOtherSource
}

// listSources prints the directory, the go.mod and the files of each package that a user can edit.
const listSources = `{{if not .Standard}}{{.Dir}}|{{with .Module}}{{.GoMod}}{{end}}|{{join .GoFiles "|"}}|{{join .CgoFiles "|"}}|{{join .EmbedFiles "|"}}` +
	`|{{join .CFiles "|"}}|{{join .CXXFiles "|"}}|{{join .HFiles "|"}}|{{join .SFiles "|"}}{{end}}`

// isUntouched reports whether no source is newer than the start of go test. That is quicker than another link.
func (o *origin) isUntouched(ctx context.Context) bool {
	flags := slices.DeleteFunc(slices.Clone(o.flags), func(f string) bool { return strings.HasPrefix(f, "-cover") })
	out, err := o.run(ctx, exec.Command("go", slices.Concat([]string{"list", "-test", "-deps", "-f", listSources}, flags, o.packages)...))
	if err != nil || slices.ContainsFunc(slices.Concat(flags, o.env), func(s string) bool { return strings.Contains(s, "-overlay") }) {
		return false
	}
	for line := range strings.Lines(out) {
		names := strings.Split(strings.TrimSpace(line), "|")
		for i, name := range names {
			isGenerated := i > 1 && filepath.IsAbs(name)
			if i == 0 || name == "" || isGenerated {
				continue
			}
			info, err := os.Stat(absolute(name, names[0]))
			if err != nil || info.ModTime().After(o.begun) {
				return false
			}
		}
	}
	return true
}

// buildToRun returns the binary that go test would run, which has no debug information.
func (o *origin) buildToRun(ctx context.Context) string {
	if o.begun.IsZero() {
		return ""
	}
	_ = o.goTest(ctx, "-count=1", "-work", "-exec=go version") // this command does not start the binary, and refuses its flags
	found, _ := fs.Glob(os.DirFS(o.scratch), "*/*/"+filepath.Base(o.exe))
	return filepath.Join(o.scratch, cmp.Or(found...))
}

// buildToKeep returns the binary of go test -c. It begins with a copy, because Go does not link a file again that is up to date.
func (o *origin) buildToKeep(ctx context.Context) string {
	target := filepath.Join(o.scratch, filepath.Base(o.exe))
	content, err := os.ReadFile(o.exe)
	err = cmp.Or(err, os.WriteFile(target, content, 0o755), o.goTest(ctx, "-c", "-o", target))
	if err != nil {
		return ""
	}
	return target
}

func (o *origin) goTest(ctx context.Context, args ...string) error {
	if o.fuzz != "" {
		args = append(args, "-fuzz="+o.fuzz)
	}
	_, err := o.run(ctx, exec.Command("go", slices.Concat([]string{"test", "-vet=off"}, args, o.flags, o.packages)...))
	return err
}
