package simtest

import (
	"maps"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"trial/internal/testkit/tier"
)

// faulty are the services of examples/services, with the part of the failure that names the mistake.
var faulty = map[string]string{
	"payments":   `committed offset \d+, so the group does not read .* again. At that time (it was not finished|none of the \d+ records)`,
	"invoices":   `committed offset \d+, so the group does not read .* again. At that time none of the \d+ records`,
	"thumbnails": `committed offset \d+, so the group does not read .* again. At that time .* was not finished, but .* was`,
	"stock":      `updates.InOrderByKey: `,
	"checkout":   `without waiting for other replicas \(acks=1\)`,
	"bookings":   `accounts.Once: .* more than one effect`,
	"outbox":     `from outbox-\d comes after .* from outbox-\d`,
	"reports":    `reports.InOrderByKey: `,
	"shipping":   `accepted it, so the group does not deliver it again. At that time it was not finished`,
	"alerts":     `because group alerts had no committed offset there \(auto.offset.reset=latest\)`,
}

// Trial finds the mistakes of the example services, and the corrected services pass.
func TestExampleServices(t *testing.T) {
	tier.Need(t, tier.Full, "it builds and tests another module")
	run := func(where, seeds string, names []string, args ...string) {
		for _, n := range names {
			args = append(args, "./"+n, "./"+n+"/fixed")
		}
		cmd := exec.Command("go", args...)
		cmd.Dir = "../../examples/services"
		cmd.Env = append(os.Environ(), "GOWORK=off", "SIM_SEED=fixed", "SIM_SHRUNK=", "SIM_PLAN=", "SIM_RUNS="+seeds, "SIM_PROCESS="+where)
		b, _ := cmd.CombinedOutput() // an error is expected
		out := string(b)
		for _, n := range names {
			if !regexp.MustCompile(faulty[n]).MatchString(out) || !strings.Contains(out, "FAIL\texample.com/services/"+n+"\t") {
				t.Errorf("%s: the mistake was not found", n)
			}
			if !strings.Contains(out, "ok  \texample.com/services/"+n+"/fixed\t") {
				t.Errorf("%s: the corrected service fails", n)
			}
		}
		if t.Failed() {
			t.Log(out)
		}
	}
	t.Run("without the patched runtime", func(t *testing.T) {
		run(plainProcess, "4", []string{"outbox"}, "test", "-vet=off", "-count=1", "-mod=readonly")
	})
	seeds := strconv.Itoa(tier.Runs(t, 0, 0, 30))
	for i, n := range slices.Sorted(maps.Keys(faulty)) {
		t.Run(n, func(t *testing.T) {
			tier.Rotate(t, i, 3)
			run("", seeds, []string{n}, "test", "-vet=off", "-count=1")
		})
	}
}

// franz-go, kafka-go and sarama work with their default diallers, and rapid and the fuzzer find mistakes on them.
func TestExampleClients(t *testing.T) {
	tier.Need(t, tier.Full, "it builds and tests another module")
	m, goTest := module{"../../examples/services"}, "GOWORK=off SIM_SEED=fixed go test -mod=readonly -count=1 -timeout=1h "
	m.says(t, goTest+"./diallers ./register", `^ok [^\n]*\nok `)
	m.says(t, goTest+"./clients -run 'Rapid|Fuzz' -rapid.seed=1 -rapid.nofailfile", `(\[rapid\] failed after .*){2}FAIL: FuzzPool.*FAIL: FuzzKeyFirst`)
}

// A new dependency of this package must also be in the go.mod of the examples.
func TestExampleServicesRequireWhatTheirTestsNeed(t *testing.T) {
	tier.Need(t, tier.Long, "it loads another module")
	cmd := exec.Command("go", "-C", "../../examples/services", "list", "-mod=readonly", "-deps", "-test", "-f", "{{/* only errors */}}", "./...")
	cmd.Env = append(os.Environ(), "GOWORK=off")
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Errorf("in examples/services: %v\n%s", err, out)
	}
}
