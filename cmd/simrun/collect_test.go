package main

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"

	"trial/cmd/simrun/internal/hunt"
	"trial/internal/cli"
	"trial/sim/testkit/trytest"
)

// Three parts of five: one ran twice because it was killed in the middle of a line, one has not ended.
func TestCollectMergesParts(t *testing.T) {
	dir := t.TempDir()
	plan, err := os.ReadFile("../../seeds/canary-b-acks-1.plan")
	if err != nil {
		t.Fatal(err)
	}
	run := func(seed, verdict string) string {
		return `{"seed":"` + seed + `","hash":"0x1","verdict":"` + verdict + `","rules":["W6"],"reason":"fail: rule W6"}` + "\n"
	}
	quoted, _ := json.Marshal(string(plan))
	failure := func(cpu string) string {
		return `{"type":"failure","kind":"W6 one","rule":"W6","reason":"fail: rule W6 <b>","cpuSeconds":` + cpu + `,"plan":` + string(quoted) + "}\n"
	}
	start := func(shard string) string { return `{"type":"start","shard":"` + shard + `"}` + "\n" }
	end := func(shard, unreached string) string {
		return `{"type":"summary","shard":"` + shard + `","cpuSeconds":2,"kinds":{"W6 one":1},"unreached":[` + unreached + "]}\n"
	}
	for name, text := range map[string]string{
		"0.jsonl":      start("0/5") + run("0x1", "pass") + run("0x2", "fail") + failure("9") + end("0/5", `"a","b"`),
		"1-first.log":  start("1/5") + run("0x3", "pass") + run("0x4", "pass")[:30],
		"1-second.log": "simrun: 3 of 9 runs after 10s\n" + start("1/5") + run("0x3", "pass") + run("0x4", "fail") + failure("4") + end("1/5", `"b"`),
		"2.log":        "[pod/x/simrun] " + start("2/5") + "[pod/x/simrun] " + run("0x5", "pass"),
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	out := filepath.Join(t.TempDir(), "plans")
	code, text, errs := simrun(t, "collect", dir, "--json", "-o", out)
	var got hunt.Report
	if err := json.Unmarshal([]byte(text), &got); err != nil || code != cli.ExitFail {
		t.Fatalf("exit %d, %v\n%s%s", code, err, text, errs)
	}
	if got.Runs != 5 || got.Seeds != 5 || got.Failed != 2 || len(got.Failures) != 1 || strings.Join(got.Unreached, " ") != "b" ||
		strings.Join(got.Unfinished, " ") != "2/5" || strings.Join(got.Missing, " ") != "3/5 4/5" {
		t.Errorf("%s", text)
	}
	if f := got.Failures[0]; f.Runs != 2 || f.Shards != 2 || f.CPUSeconds != 4 {
		t.Errorf("%+v", f)
	}
	if code, _, errs := simrun(t, "replay", got.Failures[0].File, "--for", "1s"); code == cli.ExitUsage {
		t.Errorf("the plan cannot be replayed: %s", errs)
	}
	if code, text, _ := simrun(t, "collect", dir); code != cli.ExitFail || !strings.Contains(trytest.Unbroken(text), "2 of 5 seeds failed. With 95 % confidence, at most 100 % of all seeds fail.") {
		t.Errorf("exit %d\n%s", code, text)
	}
}

// The beginning of an output is missing, and its plan is from another version.
func TestCollectNamesWhatItLacks(t *testing.T) {
	text := `{"shard":"0/1","seed":"0x8","hash":"0x1","verdict":"pass"}
{"type":"failure","kind":"W6 one","rule":"W6","reason":"fail: rule W6","plan":"plan 1\nlater version\n"}
{"type":"summary","shard":"0/1","runs":20,"kinds":{"W6 one":3}}
`
	name := filepath.Join(t.TempDir(), "part.jsonl")
	if err := os.WriteFile(name, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	code, out, errs := simrun(t, "collect", name, "-o", dir)
	for _, want := range []string{"fail: rule W6 3 runs failed in this way", "needs a different simrun build: line 2: later", "replay: simrun replay", "the output of 19 runs is missing"} {
		if code != cli.ExitFail || !strings.Contains(trytest.Unbroken(out), want) {
			t.Errorf("exit %d, no %q:\n%s%s", code, want, out, errs)
		}
	}
	if files, _ := os.ReadDir(dir); len(files) != 1 {
		t.Errorf("%d plans", len(files))
	}
}

func TestCollectDecodesLogsAndReplacesNoByte(t *testing.T) {
	const log = `{"shard":"0/1","seed":"0x8","hash":"0x1","verdict":"pass","reason":"fine"}` + "\r\n" + `{"type":"summary","shard":"0/1","runs":1}` + "\r\n"
	for text, want := range map[string]int{
		"\ufeff" + log: cli.ExitPass,
		"\xff\xfe" + strings.Join(strings.Split(log, ""), "\x00") + "\x00": cli.ExitPass,
		"caf\xe9\n[caf\xe9] " + log:                                        cli.ExitPass,
		strings.Replace(log, "fine", "caf\xe9", 1):                         cli.ExitUsage,
	} {
		name := filepath.Join(t.TempDir(), "part.log")
		if err := os.WriteFile(name, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
		if code, out, errs := simrun(t, "collect", name); code != want {
			t.Errorf("%q: exit %d, want %d:\n%s%s", text, code, want, out, errs)
		}
	}
}

func TestManifest(t *testing.T) {
	code, text, errs := simrun(t, "hunt", "--manifest", "--completions", "200", "--for", "20m", "--corpus", "x", "--set", "num.partitions=3", "--image", `a"b: c`)
	if code != cli.ExitPass {
		t.Fatalf("exit %d: %s", code, errs)
	}
	var job struct {
		Spec struct {
			Completions, Parallelism int
			Template                 struct {
				Spec struct {
					Containers []struct {
						Image string
						Args  []string
					}
					Volumes []struct{ Name string }
				}
			}
		}
	}
	if err := yaml.Unmarshal([]byte(text), &job); err != nil {
		t.Fatalf("%v\n%s", err, text)
	}
	pod := job.Spec.Template.Spec
	args := strings.Join(pod.Containers[0].Args, " ")
	if job.Spec.Completions != 200 || job.Spec.Parallelism != 200 || pod.Containers[0].Image != `a"b: c` || len(pod.Volumes) != 2 ||
		args != "hunt --json --shard=$(JOB_COMPLETION_INDEX)/200 --for=20m0s --set=num.partitions=3 --jobs=1 --corpus=/corpus" {
		t.Errorf("%s\n%s", args, text)
	}
}

func TestPercentRoundsUp(t *testing.T) {
	for share, want := range map[float64]string{1: "100", 0.1041: "11", 0.07412: "7.5", 0.0029957: "0.30", 2.9957e-7: "0.000030"} {
		if got := percent(share); got != want {
			t.Errorf("%v: %s, want %s", share, got, want)
		}
	}
}

func TestCollectRefusesAShardOfAnotherHunt(t *testing.T) {
	shard := func(flags string) string {
		_, out, _ := simrun(t, strings.Fields("hunt --json --seeds 1 --virtual 1s --scenario calm --shard "+flags)...)
		return fileWith(t, out)
	}
	first, second, otherSeeds := shard("0/2"), shard("1/2 --jobs 1 --first-seed 1"), shard("1/2 --first-seed 7")
	undigested := fileWith(t, `{"shard":"1/2","seed":"0x1","hash":"0x1","verdict":"pass"}`+"\n"+`{"type":"summary","shard":"1/2","runs":1}`)
	for want, files := range map[string][]string{
		"No failure in 2 runs":                      {first, second},
		"No failure in 4 runs":                      {first, second, shard("0/2 --first-seed 7"), otherSeeds},
		"differs from shard 0/2 in --first-seed":    {first, otherSeeds},
		"differs from shard 0/2 in --acks":          {first, second, shard("1/2 --acks all")},
		"--virtual and the version of Trial remove": {first, undigested},
	} {
		code, out, errs := simrun(t, append([]string{"collect"}, files...)...)
		if (code == cli.ExitPass) != strings.HasPrefix(want, "No failure") || !strings.Contains(trytest.Unbroken(out), want) {
			t.Errorf("exit %d, no %q in:\n%s%s", code, want, out, errs)
		}
	}
}

func TestAnIncompleteHuntIsNoSuccess(t *testing.T) {
	const (
		start   = `{"type":"start","shard":"0/1"}` + "\n"
		pass    = `{"shard":"0/1","seed":"0x1","hash":"0x1","verdict":"pass"}` + "\n"
		summary = `{"type":"summary","shard":"0/1","runs":1}` + "\n"
	)
	stopped := strings.Replace(summary, "}", `,"interrupted":true}`, 1)
	with := func(line, field string) string { return strings.Replace(line, "}", ","+field+"}", 1) }
	short := with(summary, `"undone":["too few runs"]`)
	alone := func(text string) string { return strings.ReplaceAll(text, `"shard":"0/1",`, "") }
	for _, c := range []struct {
		files []string
		code  int
		want  string
	}{
		{[]string{start + pass + summary}, cli.ExitPass, "No failure in 1 run in 1 shard."},
		{[]string{start + pass + stopped, start + pass + summary, start + pass}, cli.ExitPass, "No failure in 1 run in 1 shard."},
		{[]string{alone(pass)}, cli.ExitPass, "No failure in 1 run."},
		{[]string{start}, cli.ExitFail, "did not finish: 0/1"},
		{[]string{start + pass + stopped}, cli.ExitFail, "but the hunt is incomplete"},
		{[]string{strings.ReplaceAll(start+pass+summary, "0/1", "0/2"), ""}, cli.ExitFail, "no output from: 1/2"},
		{[]string{summary}, cli.ExitFail, "the output of 1 run is missing"},
		{[]string{strings.Replace(summary, "}", `,"kinds":{"W6 one":2}}`, 1)}, cli.ExitFail, "fail: W6 one 2 runs failed"},
		{[]string{alone(pass + stopped)}, cli.ExitFail, "did not finish:"},
		{[]string{alone(pass + pass[:40])}, cli.ExitFail, "did not finish:"},
		{[]string{alone(pass), ""}, cli.ExitFail, "no output from:"},
		{[]string{start + pass + short}, cli.ExitStuck, "no verdict: 0/1: too few runs"},
		{[]string{start + pass + short, start + pass + summary, start + pass + short}, cli.ExitPass, "No failure"},
		{[]string{start + strings.Replace(summary, ":1", ":0", 1)}, cli.ExitStuck, "no run has ended"},
		{[]string{`{"type":"start"}`}, cli.ExitStuck, "has no run"},
		{[]string{alone(pass + stopped + pass + summary)}, cli.ExitFail, "did not finish:"},
		{[]string{alone(with(pass, `"hunt":true`))}, cli.ExitFail, "did not finish:"},
		{[]string{alone(with(pass, `"hunt":true`) + summary)}, cli.ExitPass, "No failure"},
		{[]string{alone(with(pass, `"left":1`))}, cli.ExitFail, "did not finish:"},
		{[]string{alone(with(pass, `"left":1`) + pass)}, cli.ExitPass, "No failure"},
		{[]string{alone(with(strings.Replace(pass, "pass", "stuck", 1), `"undone":["too slow"]`))}, cli.ExitStuck, "too slow"},
		{[]string{alone(pass + strings.Replace(pass, "pass", "nondeterministic", 1))}, cli.ExitFail, "nondeterministic"},
	} {
		args := []string{"collect"}
		for _, text := range c.files {
			args = append(args, fileWith(t, text))
		}
		if code, out, errs := simrun(t, args...); code != c.code || !strings.Contains(trytest.Unbroken(out+errs), c.want) {
			t.Errorf("%q: exit %d, want %d and %q:\n%s%s", c.files, code, c.code, c.want, out, errs)
		}
	}
}

func TestAnInterruptedHuntSaysSo(t *testing.T) {
	var out strings.Builder
	h, err := hunt.Open(hunt.Config{})
	if err != nil {
		t.Fatal(err)
	}
	r := huntReport{&huntCommand{json: true}, h, cli.NewScreen(&out), &cli.Progress{}}
	if r.summary(true); !strings.HasSuffix(out.String(), `"interrupted":true}`+"\n") {
		t.Errorf("%.200s", out.String())
	}
}

// The Go runtime exits with status 2 after a panic.
func TestOnePartDoesNotEndTheJob(t *testing.T) {
	_, text, _ := simrun(t, "hunt", "--manifest", "--jobs", "8")
	if strings.Contains(text, "FailJob") || !strings.Contains(text, "values: [1, 2, 3]") || !strings.Contains(text, "memory: 8192Mi") {
		t.Error(text)
	}
}

// podLog returns both outputs of a command as kubectl logs --prefix prints them.
func podLog(t *testing.T, line string) (log string) {
	t.Helper()
	_, out, errs := simrun(t, strings.Fields(line)...)
	for text := range strings.Lines(out + errs) {
		if !json.Valid([]byte(text)) {
			t.Errorf("%s: not JSON: %s", line, text)
		}
		log += "[pod/x/simrun] " + text
	}
	return log
}

func TestCollectQuotesWhyAShardExited(t *testing.T) {
	t.Chdir(t.TempDir())
	const (
		hunted = `{"shard":"0/2","seed":"0x1","hash":"0x1","verdict":"pass"}` + "\n" + `{"type":"summary","shard":"0/2","runs":1}` + "\n"
		tried  = `{"verdict":"pass","part":{"number":2,"of":2,"checksum":"1"},"roundsPassed":1}` + "\n"
	)
	for _, c := range []struct{ line, other, want string }{
		{"hunt --json --shard 1/2 --try absent.yaml", hunted, "absent.yaml"},
		{"hunt --mistyped 3 --json --shard=1/2", hunted, "--mistyped"},
		{"hunt --json --shard=$(INDEX)/2", hunted, "$(INDEX)"},
		{"try --json --shard 1/2 absent.yaml", tried, "absent.yaml"},
		{"try --mistyped --json=true --shard=1/2", tried, "--mistyped"},
		{"try --json --shard=$(INDEX)/2 absent.yaml", tried, "absent.yaml"},
	} {
		log := podLog(t, c.line)
		for _, other := range []string{"", c.other} {
			for _, format := range []string{"--json=false", "--json"} {
				code, out, errs := simrun(t, "collect", format, fileWith(t, other+log))
				if code != cli.ExitFail || !strings.Contains(out, c.want) {
					t.Errorf("%s: exit %d, want %q in:\n%s%s", c.line, code, c.want, out, errs)
				}
			}
		}
	}
}

func TestTheLogOfAShardIsNoResult(t *testing.T) {
	t.Chdir(t.TempDir())
	const (
		tryLog  = `{"type":"log","command":"try","shard":"1/1","text":"3 scenarios after 10s"}` + "\n"
		report  = `{"verdict":"pass","part":{"number":1,"of":1,"checksum":"1"},"roundsPassed":1,"situations":[{"name":"s","result":"occurred"}]}` + "\n"
		huntLog = `{"type":"log","command":"hunt","shard":"0/1","text":"3 runs after 10s"}` + "\n"
	)
	for log, want := range map[string]int{tryLog + report + tryLog: cli.ExitPass, tryLog: cli.ExitUsage, huntLog: cli.ExitFail} {
		if code, out, errs := simrun(t, "collect", fileWith(t, log)); code != want {
			t.Errorf("%s: exit %d, want %d:\n%s%s", log, code, want, out, errs)
		}
	}
}

func TestOnlyShardsWithJSONLogAsJSON(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, line := range []string{"try --json", "try --shard 1/2", "try --json=false --shard 1/2", "try --json --shard 1/2 --attached", "try --json -- app --shard 1/2"} {
		args := strings.Fields(strings.Replace(line, "try", "try --mistyped", 1))
		if code, _, errs := simrun(t, args...); code != cli.ExitUsage || strings.HasPrefix(errs, "{") {
			t.Errorf("%s: exit %d, %s", line, code, errs)
		}
	}
}
