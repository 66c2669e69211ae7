//go:build unix

package main

import (
	"os"
	"os/exec"
	"testing"

	"trial/internal/testkit/tier"
)

// Each twin runs the situation of its mistake, and in each turn one twin runs the whole default trial.
func TestTheBoardOfTheExamples(t *testing.T) {
	tier.Part(t, "programs", "it makes many trials, with Python and Redis")
	const examples = "../../examples/mistakes"
	clients := t.TempDir()
	install := exec.Command("sh", "-c", `python3 -m venv "$0" && "$0/bin/pip" install -q -r "$1/requirements.txt"`, clients, examples)
	output, err := install.CombinedOutput()
	if err != nil {
		t.Fatalf("%v\n%s", err, output)
	}
	t.Setenv("PATH", clients+"/bin:"+os.Getenv("PATH"))
	services, err := findServices([]string{examples})
	if err != nil || len(services) != 12 {
		t.Fatalf("%d services: %v", len(services), err)
	}
	simrun, err := findSimrun(t.Context(), t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	for i, s := range services {
		try := func(t *testing.T, v variant, flags ...string) *trial {
			r := runner{options: options{flags: flags}, simrun: simrun}
			result, err := r.result(t.Context(), s, v)
			if err != nil {
				t.Fatal(err)
			}
			return result
		}
		t.Run(s.name, func(t *testing.T) {
			r := row{name: s.name, faulty: try(t, faulty)}
			mistake, at := r.mistake()
			if mistake == found {
				r.twin = try(t, twin, "--situations", at.situation)
			}
			wantFoundAndCorrected(t, r)
			t.Run("whole", func(t *testing.T) {
				tier.Rotate(t, i, len(services))
				r.twin = try(t, twin)
				wantFoundAndCorrected(t, r)
			})
		})
	}
}

func wantFoundAndCorrected(t *testing.T, r row) {
	t.Helper()
	r.print(t.Output())
	if mistake, _ := r.mistake(); mistake != found || r.correction() != passes {
		t.Error("want that the mistake is found, and its twin passes")
	}
}
