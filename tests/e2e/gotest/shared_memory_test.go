package gotest

import (
	"testing"

	"trial/tests/internal/usertest"
)

// Replicas and restarts of a Service share memory. That must give neither a false pass nor a false alarm.
func sharedMemory(t *testing.T, m usertest.Folder) {
	m.State(t, "MODE=pointer", usertest.Survived(` stateful.pointer \(stateful.go:`))
	m.State(t, "QUEUE=table", usertest.Pass)
	relies := usertest.Gap("^memory of app").Red()
	m.State(t, "IN=OfBills MODE=seen", relies.Saying(`variable stateful.seen,`))
	m.State(t, "IN=OfBills MODE=total", relies.Saying(`variable stateful.total,`))
	m.State(t, "IN=OfBills", usertest.Pass)
	m.State(t, "IN=OfBills MODE=fatal", usertest.Fail.Saying(`\d: state_test.go:\d+: cannot charge 3 \(at `))
	m.State(t, "MODE=registers", usertest.Shared(`http.defaultServeMux`))
	m.State(t, "MODE=panics", usertest.Fail.Saying(`panic: multiple registrations.*kept: `))
}
