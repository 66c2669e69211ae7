// Package binary (internal) builds the programs of a release, and collects the licenses of their code.
//
// # Invariants
//
//   - the same source and Go release give the same bytes on every machine
//
// Not here: archives (tools/release/pack) and the container image (tools/image).
package binary

import (
	"fmt"
	"os"
	"os/exec"
	"slices"
)

const stripped = "-ldflags=-s -w"

// Setting returns the flag of Build that sets a string variable, such as main.name.
func Setting(variable, value string) string { return stripped + " -X " + variable + "=" + value }

// Build builds the package pkg of the module in dir, without cgo, and writes the file bin. flags are
// further flags of go build.
func Build(dir, pkg, bin, goos, goarch string, flags ...string) error {
	cmd := exec.Command("go", slices.Concat([]string{"build", "-trimpath", stripped, "-o", bin}, flags, []string{pkg})...)
	cmd.Dir = dir
	cmd.Env = append(os.Environ(), "GOOS="+goos, "GOARCH="+goarch, "CGO_ENABLED=0", "GOFLAGS=", "GOWORK=off", "GOEXPERIMENT=", "GOAMD64=v1", "GOARM64=v8.0")
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("building %s for %s/%s: %w\n%s", pkg, goos, goarch, err, out)
	}
	return nil
}
