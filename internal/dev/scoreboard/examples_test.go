//go:build unix

package main

import (
	"os"
	"os/exec"
	"strings"
	"testing"

	"trial/internal/testkit/tier"
)

func TestTheBoardOfTheExamples(t *testing.T) {
	tier.Need(t, tier.Full, "it makes 24 trials, with Python and Redis")
	const examples = "../../../examples/mistakes"
	clients := t.TempDir()
	install := exec.Command("sh", "-c", `python3 -m venv "$0" && "$0/bin/pip" install -q -r "$1/requirements.txt"`, clients, examples)
	output, err := install.CombinedOutput()
	if err != nil {
		t.Fatalf("%v\n%s", err, output)
	}
	t.Setenv("PATH", clients+"/bin:"+os.Getenv("PATH"))
	out, status := board(t, examples)
	t.Log("\n" + out)
	if status != 0 || !strings.Contains(out, "12 found") || !strings.Contains(out, "12 pass") {
		t.Errorf("status %d; want that each mistake is found, and each twin passes", status)
	}
}
