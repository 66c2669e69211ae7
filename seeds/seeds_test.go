package seeds

import (
	"flag"
	"hash/crc32"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"trial/internal/mutant"
	"trial/internal/testkit/tier"
	"trial/sim/cluster"
	"trial/sim/cluster/plan"
)

// otherEngines are the folders with plans that do not run on Trial's engine.
var otherEngines = []string{"kafka", "zookeeper"}

// stored returns the paths of all plans for Trial's engine.
func stored(t *testing.T) []string {
	t.Helper()
	var files []string
	err := fs.WalkDir(os.DirFS("."), ".", func(name string, _ fs.DirEntry, err error) error {
		if slices.Contains(otherEngines, name) {
			return fs.SkipDir
		}
		if strings.HasSuffix(name, ".plan") {
			files = append(files, name)
		}
		return err
	})
	if err != nil || len(files) == 0 {
		t.Fatalf("found %d plans: %v", len(files), err)
	}
	return files
}

// sampled reports whether a plan runs in this tier. The name decides, so a new plan does not change the sample.
func sampled(name string) bool {
	const oneIn = 30
	return tier.Is(tier.Long) || crc32.ChecksumIEEE([]byte(filepath.Base(name)))%oneIn == 0
}

// The full tier runs every plan twice, and the long tier once. The others run a sample, the plans that a pattern of -run
// names, and in a binary with mutants all plans that need them.
func TestCorpus(t *testing.T) {
	named := strings.Contains(flag.Lookup("test.run").Value.String(), "/")
	requests := apis{seen: map[int16]plan.Senders{}}
	t.Cleanup(func() { requests.check(t) })
	for _, name := range stored(t) {
		t.Run(strings.TrimSuffix(filepath.Base(name), ".plan"), func(t *testing.T) {
			t.Parallel()
			text := read(t, name)
			needsMutants := strings.Contains(text, "\nmutant")
			if !mutant.Enabled && needsMutants {
				t.Skip("needs the planted bugs: go test -tags mutants ./seeds")
			}
			f, err := Parse(text)
			if err != nil {
				t.Fatalf("seeds/%s: %v", name, err)
			}
			if !needsMutants && !named && !sampled(name) {
				tier.Need(t, tier.Long, "it is not in the sample")
			}
			o := requests.options(t, &f.Plan)
			if !tier.Is(tier.Full) {
				err = f.compare(cluster.Run(f.Plan, o))
			} else {
				err = f.run(o)
			}
			if err != nil {
				t.Errorf("%v\nreplay: simrun replay seeds/%s", err, name)
			}
		})
	}
}

// A coverage plan must exist for every loss case that the checkers only count.
func TestCanariesCoverTheLedger(t *testing.T) {
	seen := map[string]bool{}
	for _, name := range stored(t) {
		text := read(t, name)
		if strings.Contains(text, "\nmutant") {
			continue // this plan can be parsed only in a binary with mutants
		}
		f, err := Parse(text)
		if err != nil {
			t.Fatalf("seeds/%s: %v", name, err)
		}
		for _, c := range f.Loses {
			seen[c] = true
		}
	}
	for _, c := range []string{"B", "C1", "C2", "C3", "D", "E", "G", "H", "I"} {
		if !seen[c] {
			t.Errorf("no plan shows loss case %s: simrun shrink SEED --mode unbounded --loses %s -o FILE writes one", c, c)
		}
	}
}

// minimal is a plan without clients, so that its verdict is empty.
const minimal = "plan 1\nscenario mixed\nmode unbounded\nfor 1s\nbrokers 1\n" +
	"net latency=0.001s jitter=0s tail.one.in=0 tail=0s bytes.per.ms=100000 tcp.timeout=10s\n" +
	"disk latency=0.0001s jitter=0s sync=0.001s bytes.per.ms=100000\n" +
	"topic t partitions=1 replicas=1\n"

func TestTheRunnerSaysWhatIsWrong(t *testing.T) {
	for _, c := range []struct{ text, want string }{
		{"plan 1\n# expect pass\n", "line 1 is"},
		{"# expect pass\n" + minimal, "it must be a comment"},
		{"# A story.\n" + minimal, "the expected result is missing"},
		{"# A story.\n# expect\n" + minimal, "needs a value"},
		{"# A story.\n# expect pass\n# loses X9\n" + minimal, "there is no such loss case; the cases are A, B"},
		{"# A story.\n# expect W2\n# loses B\n" + minimal, "for plans that pass"},
		{"# A story.\n# expect pass\nplan 1\nbrokers many\n", "line 4"},
		{"# A story.\n# expect pass\n" + minimal, "first was empty, want pass"},
		{"# A story.\n# expect empty\n" + minimal, ""},
	} {
		f, err := Parse(c.text)
		if err == nil {
			err = f.Run()
		}
		if c.want == "" && err != nil || c.want != "" && (err == nil || !strings.Contains(err.Error(), c.want)) {
			t.Errorf("%q: %v, want %q", c.text, err, c.want)
		}
	}
	calm := "# A story.\n# expect pass\n# %s\n" + minimal + "client c1 lister partitions=1\nclient c2 producer partitions=1 rate=5\n"
	for directive, want := range map[string]string{
		"loses B": "loss case B did not occur; other cases: none", "reaches no.such": "probe no.such was not reached; other probes:",
	} {
		f, err := Parse(strings.Replace(calm, "%s", directive, 1))
		if err == nil {
			err = f.Run()
		}
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %q", directive, err, want)
		}
	}
}
