package detruntime

import (
	"path/filepath"
	"testing"
)

func TestTheModuleCacheMayEndWithASlash(t *testing.T) {
	modules := t.TempDir()
	tool, err := Toolchain{Root: filepath.Join(modules, "go"), Version: "go1.26.0", ModCache: modules + "/"}.outsideModCache(t.TempDir())
	if err != nil || !tool.linked() {
		t.Errorf("%+v, %v", tool, err)
	}
}
