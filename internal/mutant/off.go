//go:build !mutants || lint

package mutant

// Enabled reports whether this binary contains the mutants.
const Enabled = false
