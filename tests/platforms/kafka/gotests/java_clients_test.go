//go:build linux

package gotests

import (
	"os"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"testing"

	"trial/sim/cluster/plan"
	"trial/sim/simtest"
	"trial/tests/internal/clientscripts"
	"trial/tests/internal/suite"
)

func TestJavasClientsFollowTheScripts(t *testing.T) {
	java := compilePlayer(t)
	clientscripts.Each(t, func(t *testing.T, s clientscripts.Script) { s.Compare(t, playInJava(t, java, s), s.Java) })
}

// TestRandomScripts plays the seeds in RANDOM_SCRIPTS, such as 100-140, on both clients. It is a search, and not a gate:
// a result can depend on latency. With -v it prints Java's results as lines for scripts.txt, or for CLIENT_SCRIPTS.
func TestRandomScripts(t *testing.T) {
	from, to, _ := strings.Cut(os.Getenv("RANDOM_SCRIPTS"), "-")
	first, _ := strconv.ParseUint(from, 10, 64)
	last, err := strconv.ParseUint(to, 10, 64)
	if err != nil {
		t.Skip("set RANDOM_SCRIPTS to a range of seeds, such as 100-140")
	}
	java := compilePlayer(t)
	for seed := first; seed <= last; seed++ {
		s := clientscripts.Random(seed)
		t.Run(s.Name, func(t *testing.T) {
			want := playInJava(t, java, s)
			s.Compare(t, s.Play(t), want)
		})
	}
}

func TestTheDefaultsAreJavas(t *testing.T) {
	java := compilePlayer(t)
	out, err := exec.Command(java[0], append(java[1:], "defaults")...).Output()
	if err != nil {
		t.Fatal(err)
	}
	javas := strings.Split(strings.ToLower(string(out)), "\n")
	simtest.Run(t, clientscripts.Config, func(c *simtest.Cluster) {
		all := clientscripts.Defaults(c)
		others := slices.DeleteFunc(slices.Clone(all), func(setting string) bool {
			return slices.Contains(javas, strings.Replace(setting, "share ", "consumer ", 1))
		})
		documented := []string{"consumer allow.auto.create.topics=false"}
		c.Logf("%d defaults compared", len(all))
		c.Check(slices.Equal(others, documented), "these defaults are not Java's: %q", others)
	})
}

// compilePlayer returns the command of Java's player.
func compilePlayer(t *testing.T) []string {
	t.Setenv("SIM_PROCESS", "same") // a program needs no second build, and the results stay in this process
	java, classes := suite.Java(t).Args, t.TempDir()
	classPath := &java[len(java)-1]
	out, err := exec.Command(suite.Tool(t, "javac"), "-proc:none", "-cp", *classPath, "-d", classes, "testdata/ScriptPlayer.java").CombinedOutput()
	if err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	*classPath += ":" + classes
	return append(java, "ScriptPlayer")
}

func playInJava(t *testing.T, java []string, s clientscripts.Script) (results []string) {
	cfg := clientscripts.Config
	cfg.AllowCrashLoops = true                          // some commits are rejected on purpose
	cfg.Plan = func(p *plan.Plan) { p.Buggify = false } // no short fetch responses, as in Run
	simtest.Live(t, cfg, func(c *simtest.LiveCluster) {
		results = s.FollowProgram(c.Cluster, c.Program("app", 1, slices.Concat(java, []string{s.Protocol.String()}, s.Calls)...))
	})
	t.Log("Java: " + s.Transcript(results))
	return results
}
