// Package pinned shows that Trial compiles with the oldest franz-go that a user may pin. Run it after a new use of franz-go.
package pinned

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"golang.org/x/tools/go/packages"

	"trial/tests/internal/suite"
)

func TestTrialCompilesWithAPinnedFranzGo(t *testing.T) {
	dir := t.TempDir()
	for name, more := range map[string]string{"go.sum": "", "go.mod": "replace github.com/twmb/franz-go => github.com/twmb/franz-go v1.18.0\n"} {
		text, err := os.ReadFile(suite.Path(name))
		err = errors.Join(err, os.WriteFile(filepath.Join(dir, name), append(text, more...), 0o666))
		if err != nil {
			t.Fatal(err)
		}
	}
	loaded, err := packages.Load(&packages.Config{
		Dir: suite.Path(), Env: append(os.Environ(), "CGO_ENABLED=0"), BuildFlags: []string{"-mod=mod", "-modfile=" + filepath.Join(dir, "go.mod")},
		Mode: packages.NeedName | packages.NeedImports | packages.NeedDeps | packages.NeedTypes | packages.NeedTypesSizes | packages.NeedSyntax,
	}, "./try", "./cmd/simrun", "./sim/simtest/...", "./sim/bubble/acked")
	if err != nil || packages.PrintErrors(loaded) > 0 {
		t.Errorf("Trial does not compile: %v", err)
	}
}
