package trials_test

// Patterns for trytest.ExpectJSON that several tests use.
const (
	pass      = "verdict: pass"
	complete  = "verdict: pass, shortfalls: []"
	noWarning = "remarks: {not: [{level: warning}]}"
)
