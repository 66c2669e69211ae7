package programs

import (
	"cmp"
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"trial/internal/testkit/tier"
)

// shell runs a command in a folder, and returns its standard output.
func shell(t testing.TB, dir, command string) (string, error) {
	cmd := exec.CommandContext(t.Context(), "sh", "-c", command)
	var stderr strings.Builder
	cmd.Dir, cmd.Stderr = dir, &stderr
	out, err := cmd.Output()
	if err != nil {
		t.Logf("%s: %v\n%s", command, err, &stderr)
	}
	return string(out), err
}

// withSimrun puts simrun and Debian's PostgreSQL into PATH.
func withSimrun(t testing.TB) {
	tier.Need(t, tier.Full, "it needs other languages")
	dir := t.TempDir()
	if _, err := shell(t, "../..", "go build -o "+dir+" ./cmd/simrun"); err != nil {
		t.Fatal(err)
	}
	postgres, _ := filepath.Glob("/usr/lib/postgresql/*/bin")
	t.Setenv("PATH", strings.Join(append(append([]string{dir}, postgres...), os.Getenv("PATH")), ":"))
}

// build returns a copy of a folder in which a command has run.
func build(t testing.TB, folder, command string) string {
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS(folder)); err != nil {
		t.Fatal(err)
	}
	if out, err := shell(t, dir, command); err != nil {
		t.Fatal(out)
	}
	return dir
}

type result struct {
	Verdict, Failure string
	Faults           []string
	Runs             []struct {
		Hash    string
		Records int
		Checks  map[string]int
	}
	Situations []struct{ Result string }
}

func try(t *testing.T, dir, arguments string) (r result) {
	out, _ := shell(t, dir, "exec simrun try --json "+arguments)
	if err := json.Unmarshal([]byte(out), &r); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	t.Logf("%s: %s", arguments, out)
	return r
}

const (
	maven    = "mvn -q -B package"
	pip      = "python3 -m venv venv && venv/bin/pip install -q "
	npm      = "npm install --no-audit --no-fund"
	copies   = "--in orders --out invoices "
	labels   = "--in orders --out labels "
	totals   = "--in orders --out totals --promise once --volume state -- java -cp 'target/*' "
	payments = "--in orders --calls /charge --promise once -- node "
)

// The corrected services must pass all situations. SIM_RUNS below 50 replaces those by so many random rounds.
func TestEachMistakeIsFoundAndItsCorrectionPasses(t *testing.T) {
	withSimrun(t)
	for _, x := range []struct{ folder, build, faulty, fixed, want string }{
		{"python", pip + "-r requirements.txt", copies + "-- venv/bin/python billing.py", copies + "-- venv/bin/python billing_fixed.py", "not in invoices"},
		{"java", maven, copies + "-- java -cp 'target/*' Billing", copies + "-- java -cp 'target/*' BillingFixed", "not in invoices"},
		{"share:java", maven, labels + "-- java -cp 'target/*' Shipping", labels + "-- java -cp 'target/*' ShippingFixed", "accepted it"},
		{"node", npm, payments + "payments.mjs", payments + "payments-fixed.mjs", "no effect"},
		{"streams", maven, totals + "Totals", totals + "TotalsFixed", "in totals more than once"},
		{"spring", maven, "trial.yaml", "fixed.yaml", "more than one effect"},
	} {
		t.Run(x.folder, func(t *testing.T) {
			dir, rounds := build(t, strings.TrimPrefix(x.folder, "share:"), x.build), tier.Runs(t, 50, 50, 50)
			search := "--situations all "
			if rounds < 50 {
				search = "--rounds " + strconv.Itoa(rounds) + " "
			}
			if r := try(t, dir, x.faulty); r.Verdict != "fail" || !strings.Contains(r.Failure, x.want) || len(r.Faults) < 1 || len(r.Faults) > 3 {
				t.Errorf("the mistake must give %q with up to three faults", x.want)
			}
			if r := try(t, dir, search+x.fixed); r.Verdict != "pass" {
				t.Errorf("the corrected service fails: %s", r.Failure)
			}
		})
	}
}

// SIM_RUNS sets the number of rounds.
func TestKafkaStreamsCountsOnceInAStreamsGroup(t *testing.T) {
	withSimrun(t)
	rounds := "--rounds " + strconv.Itoa(tier.Runs(t, 20, 20, 20))
	r := try(t, build(t, "streams", maven), rounds+" --in orders --out totals --promise once --volume state -- java -cp 'target/*' TotalsStreamsGroup")
	if r.Verdict != "pass" || r.Runs[0].Checks["G12"] == 0 {
		t.Errorf("want a pass in which rule G12 has seen tasks, got %s %s", r.Verdict, r.Failure)
	}
}

func TestProgramsOfOthersKeepOnlySyncedData(t *testing.T) {
	withSimrun(t)
	dir := build(t, "stores", pip+"-r requirements.txt")
	for _, x := range []struct{ file, machine, unsafe string }{{"redis.yaml", "redis", "no"}, {"sqlite.yaml", "app-1", "off"}} {
		t.Run(x.file, func(t *testing.T) {
			power := x.file + " --faults '5s power " + x.machine + " for 1s / 5s power " + x.machine + " for 1s'"
			volumes := x.file + strings.ReplaceAll(" --faults '2s fulldisk M for 3s / 2s failappend M for 3s / 2s power M before sync for 1s'", "M", x.machine)
			for _, arguments := range []string{power, volumes, x.file + " --rounds 10"} {
				if r := try(t, dir, arguments); r.Verdict != "pass" {
					t.Error(r.Failure)
				}
			}
			t.Setenv("SYNC", x.unsafe)
			// The seed decides how much of the unsynced data survives, and so whether a query has seen the first lost row.
			r := try(t, dir, power)
			if !strings.Contains(r.Failure, "later it was gone") && !strings.Contains(r.Failure, x.machine+" had the effect, and lost it in the power failure") {
				t.Errorf("without syncs: %s %s", r.Verdict, r.Failure)
			}
		})
	}
}

func TestProgramsOfOthersRunUnchanged(t *testing.T) {
	withSimrun(t)
	const jars = "mvn -q -B dependency:copy-dependencies -DoutputDirectory=target"
	const kafka = "-- java -cp 'target/*' org.apache.kafka."
	for _, x := range []struct{ name, build, arguments string }{
		{"WordCountDemo", jars, "--in streams-plaintext-input --out streams-wordcount-output --key 'w{{n}}' --value 'w{{n}}' " + kafka + "streams.examples.wordcount.WordCountDemo"},
		{"VerifiableConsumer", jars, "--in orders --lines '.*record_data.*' " + kafka + "tools.VerifiableConsumer --bootstrap-server '{{brokers}}' --topic orders --group-id g --verbose"},
		{"Connect", jars, "connect.yaml"},
		{"Quix", pip + "quixstreams", copies + "--promise once -- venv/bin/python quix.py"},
		{"kcat", "", `--in orders --lines '.+' -- kcat -b '{{brokers}}' -G g -X auto.offset.reset=earliest -q -u -f '%k\n' orders`},
		{"Rust", "cargo build -q --manifest-path rust/Cargo.toml", copies + "-- rust/target/debug/billing"},
	} {
		t.Run(x.name, func(t *testing.T) {
			if r := try(t, build(t, "others", cmp.Or(x.build, "true")), "--rounds 3 "+x.arguments); r.Verdict != "pass" {
				t.Error(r.Failure)
			}
		})
	}
}
