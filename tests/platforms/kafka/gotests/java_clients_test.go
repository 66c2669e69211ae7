//go:build linux

package gotests

import (
	"os"
	"os/exec"
	"slices"
	"testing"

	"trial/sim/simtest"
	"trial/tests/internal/clientscripts"
	"trial/tests/internal/suite"
)

func TestJavasClientsFollowTheScripts(t *testing.T) {
	const envClasses = "SCRIPT_PLAYER_CLASSES" // the process of each run inherits it, and need not compile again
	t.Setenv("SIM_PROCESS", "plain")           // a program needs no second build
	java := suite.Java(t).Args
	classPath := &java[len(java)-1]
	if os.Getenv(envClasses) == "" {
		t.Setenv(envClasses, t.TempDir())
		out, err := exec.Command(suite.Tool(t, "javac"), "-proc:none", "-cp", *classPath, "-d", os.Getenv(envClasses), "testdata/ScriptPlayer.java").CombinedOutput()
		if err != nil {
			t.Fatalf("%v\n%s", err, out)
		}
	}
	*classPath += ":" + os.Getenv(envClasses)
	clientscripts.Each(t, func(t *testing.T, s clientscripts.Script) {
		simtest.Live(t, simtest.Config{Topics: clientscripts.Config.Topics, Seeds: 1, Idle: true}, func(c *simtest.LiveCluster) {
			app := c.Program("app", 1, slices.Concat(java, []string{"ScriptPlayer", s.Protocol.String()}, s.Calls)...)
			s.Follow(c.Cluster, app.Lines(`^result: (.*)`))
		})
	})
}
