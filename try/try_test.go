package try

import (
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"testing/fstest"
	"time"
)

func TestATrialBecomesACommandLine(t *testing.T) {
	trial := Trial{Command: "./app", Args: []string{"-v"}, In: "a", Env: []string{"A=1,2"}, Promises: []string{"once"}, Flags: []string{"--rate", "2"}}
	const want = "try --attached --json --in=a --promise=once --env=A=1,2 --rate 2 -- ./app -v"
	if got := strings.Join(trial.arguments(), " "); got != want {
		t.Errorf("%s, want %s", got, want)
	}
}

func TestAnUnclearTrialIsRefused(t *testing.T) {
	for _, trial := range []Trial{{Package: ".", Command: "a"}, {Command: "a", File: "b"}, {Args: []string{"a"}}, {Flags: []string{"--", "a"}}} {
		if trial.check() == nil {
			t.Errorf("%+v is accepted", trial)
		}
	}
}

func TestOnlyAWholePassIsAPass(t *testing.T) {
	for output, want := range map[string]Verdict{
		`{"verdict":"pass"}`: Pass, `{"verdict":"pass","shortfalls":["x"]}`: Incomplete, `{"verdict":"broken"}`: Broken,
		`{"verdict":"stuck"}`: "", `{"verdict":"interrupted"}`: "", `{}`: "", ``: "",
	} {
		r, err := parseResult([]byte(output))
		if (err != nil) != (want == "") || err == nil && r.Verdict != want {
			t.Errorf("%s: %+v, %v; want %q", output, r, err, want)
		}
	}
}

func TestAFailureIsAValue(t *testing.T) {
	r, err := parseResult([]byte(`{"verdict":"fail","failure":"text","replay":"line",
		"broken":{"kind":"lost","record":{"topic":"a","offset":7},"events":[{"atMs":1500,"text":"commit","wrong":true}]}}`))
	want := &Failure{Kind: "lost", Record: &Record{Topic: "a", Offset: 7}, Events: []Event{{1500 * time.Millisecond, "commit", true}}, Replay: "line"}
	if err != nil || !reflect.DeepEqual(r.Failure, want) {
		t.Errorf("%+v, %v", r, err)
	}
}

func TestEachTrialOfATestHasItsOwnName(t *testing.T) {
	first, second := nextName(t), nextName(t)
	if first != t.Name() || second != t.Name()+" 2" {
		t.Errorf("%q and %q", first, second)
	}
}

func TestTheCommandOfATestSelectsOnlyThatTest(t *testing.T) {
	got := testCommand("TestA/it's_(1)")
	if want := ` -run '^TestA$/^it'"'"'s_\(1\)$' trial/try`; !strings.HasSuffix(got, want) {
		t.Errorf("%s, want the end %s", got, want)
	}
}

func TestTheCommandOfATestEntersANestedModule(t *testing.T) {
	root := t.TempDir()
	err := os.CopyFS(root, fstest.MapFS{".git": {}, "go.mod": {}, "kafkatest/go.mod": {}})
	if err != nil {
		t.Fatal(err)
	}
	nested := filepath.Join(root, "kafkatest")
	for dir, want := range map[string]string{root: "", filepath.Join(root, "billing"): "", nested: "-C " + nested} {
		if got := strings.Join(dirFlags(dir), " "); got != want {
			t.Errorf("%s has %q, want %q", dir, got, want)
		}
	}
}
