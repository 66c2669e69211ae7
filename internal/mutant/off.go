//go:build !mutants

package mutant

// Enabled reports whether the build has the tag mutants.
const Enabled = false
