//go:build linux && (amd64 || arm64)

package supervisor

import "slices"

// callRows returns the table of system calls. Each call of call_numbers.txt has exactly one row.
func callRows() []row { return slices.Concat(processCalls(), socketCalls(), fileCalls()) }

// optionTables returns the tables of the calls that have options.
func optionTables() []*options {
	return slices.Concat(socketOptionTables(), fileOptionTables(), []*options{&prctlOptions})
}
