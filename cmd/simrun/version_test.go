package main

import (
	"encoding/json"
	"runtime"
	"runtime/debug"
	"strings"
	"testing"

	"trial/internal/cli"
)

func TestVersionComesFromTheBuildInfo(t *testing.T) {
	code, out, _ := simrun(t, "version")
	if code != cli.ExitPass || !strings.HasPrefix(out, "simrun ") || !strings.HasSuffix(out, ", "+runtime.Version()+", "+runtime.GOOS+"/"+runtime.GOARCH+"\n") {
		t.Errorf("exit %d: %s", code, out)
	}
	var v versionJSON
	if _, out, _ = simrun(t, "version", "--json"); json.Unmarshal([]byte(out), &v) != nil || v.Go != runtime.Version() || v.Version == "" {
		t.Errorf("--json prints %s", out)
	}
	vcs := []debug.BuildSetting{{Key: "vcs.revision", Value: "31129fcbef48a13c3389155c2b86c039cafbb551"}, {Key: "vcs.modified", Value: "true"}}
	for _, c := range []struct {
		info debug.BuildInfo
		want string
	}{
		{debug.BuildInfo{}, "simrun (devel), commit not recorded, "},
		{debug.BuildInfo{Main: debug.Module{Version: "v0.2.0"}}, "simrun v0.2.0, commit not recorded, "},
		{debug.BuildInfo{Main: debug.Module{Version: "v0.0.0-20261223183137-31129fcbef48"}}, "simrun v0.0.0-20261223183137-31129fcbef48, commit 31129fcbef48, "},
		{debug.BuildInfo{Main: debug.Module{Version: "v0.0.0", Replace: &debug.Module{Version: "v0.0.0-20261223183137-31129fcbef48"}}}, "simrun v0.0.0-20261223183137-31129fcbef48, commit 31129fcbef48, "},
		{debug.BuildInfo{Main: debug.Module{Version: "v0.2.0"}, Settings: vcs}, "simrun v0.2.0, commit 31129fcbef48a13c3389155c2b86c039cafbb551 with changes, "},
	} {
		if got := versionOf(&c.info).String(); !strings.HasPrefix(got, c.want) {
			t.Errorf("%+v prints %q, want %q", c.info, got, c.want)
		}
	}
}
