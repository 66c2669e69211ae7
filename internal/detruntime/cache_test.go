package detruntime

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"trial/internal/testkit/tier"
)

func TestACacheThatCannotBeWrittenIsReplaced(t *testing.T) {
	tier.Need(t, tier.Normal, "it starts the go command")
	for _, variable := range []string{"XDG_CACHE_HOME", "HOME", "LocalAppData", "TRIAL_CACHE"} {
		t.Setenv(variable, filepath.Join(os.DevNull, "none"))
	}
	for _, variable := range []string{"GOCACHE", "TRIAL_CACHE"} {
		want := t.TempDir()
		t.Setenv(variable, want)
		got, err := currentUser().cache()
		if err != nil || !strings.HasPrefix(got, want) {
			t.Errorf("%s=%s: %q, %v", variable, want, got, err)
		}
	}
}

func TestTheModuleCacheMayEndWithASlash(t *testing.T) {
	modules := t.TempDir()
	tool, err := Toolchain{Root: filepath.Join(modules, "go"), Version: "go1.26.0", ModCache: modules + "/"}.outsideModCache(t.TempDir())
	if err != nil || !tool.linked() {
		t.Errorf("%+v, %v", tool, err)
	}
}
