// Package testcontainers runs the examples with Testcontainers. It needs five languages, and a container engine that has Trial's
// image. Run it after a change of examples/languages or of simrun container.
package testcontainers

import (
	"testing"

	"trial/tests/internal/simruntest"
)

func TestExamplesWithTestcontainers(t *testing.T) {
	for _, c := range []struct{ language, passed, line string }{
		{"java", "Tests run: [1-9]", "mvn -B test -Dtest=ContainerTest"},
		{"python", `[1-9]\d* passed`, "python3 -m venv venv && venv/bin/pip install -q -r requirements.txt && venv/bin/pytest test_container.py"},
		{"node", "pass [1-9]", "npm install --no-audit --no-fund --omit=optional && node --test container.test.mjs"},
		{"dotnet", "Passed: +[1-9]", "dotnet test --filter ContainerTest"},
		{"rust", `[1-9]\d* passed`, "cargo test container"},
	} {
		t.Run(c.language, func(t *testing.T) { simruntest.RunExample(t, c.language, c.passed, c.line) })
	}
}
