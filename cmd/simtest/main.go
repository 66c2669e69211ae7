// Command simtest is "simrun test" as a program of its own: go test with the deterministic runtime, and with the same
// arguments. It contains no simulator, so "go tool simtest" does not compile Trial once more than the tests do.
package main

import (
	"errors"
	"fmt"
	"os"

	"trial/internal/text/escape"
	"trial/sim/detruntime"
)

func main() {
	stderr := escape.NewWriter(os.Stderr)
	status, err := detruntime.RunTests(os.Args[1:], func(note string) { fmt.Fprintln(stderr, "simtest:", note) })
	if err != nil {
		fmt.Fprintln(stderr, "simtest:", err)
		if status = 1; errors.As(err, new(*detruntime.FlagError)) {
			status = 2
		}
	}
	stderr.Flush()
	os.Exit(status)
}
