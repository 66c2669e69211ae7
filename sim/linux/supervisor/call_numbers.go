//go:build linux && (amd64 || arm64)

package supervisor

import (
	_ "embed"
	"fmt"
	"runtime"
	"slices"
	"strconv"
	"strings"
)

// numberTable has a line for each system call, and a column for each processor. A dash marks a call that the processor lacks.
//
//go:embed call_numbers.txt
var numberTable string

// callLimit is above the numbers of all system calls.
const callLimit = 512

// callNames are the system calls of this processor, by number.
var callNames = callNamesOf(runtime.GOARCH)

func callNamesOf(processor string) []string {
	head, body, _ := strings.Cut(numberTable, "\n")
	column, names := slices.Index(strings.Fields(head), processor), make([]string, callLimit)
	for line := range strings.Lines(body) {
		fields := strings.Fields(line)
		if nr, err := strconv.Atoi(fields[column]); err == nil {
			names[nr] = fields[0]
		}
	}
	return names
}

// callName returns the name of a system call.
func callName(nr uint64) string {
	if nr < callLimit && callNames[nr] != "" {
		return callNames[nr]
	}
	return fmt.Sprint("number ", nr)
}

// callNumber returns the number of a system call, or -1 if this processor lacks it.
func callNumber(name string) int { return slices.Index(callNames, name) }
