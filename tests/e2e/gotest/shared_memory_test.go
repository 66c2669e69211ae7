package gotest

import (
	"testing"

	"trial/tests/internal/usertest"
)

// Replicas and restarts of a Service share memory. That must give neither a false pass nor a false alarm.
func sharedMemory(t *testing.T, m usertest.Folder) {
	m.State(t, "MODE=pointer", usertest.Survived+`the package variable stateful.pointer \(stateful.go:`)
	m.State(t, "QUEUE=table", usertest.EndsGreen)
	m.State(t, "MODE=registers", usertest.Shared+`http.defaultServeMux`+usertest.NotKept)
	m.State(t, "MODE=panics", `panic: multiple registrations.*kept: `)
}
