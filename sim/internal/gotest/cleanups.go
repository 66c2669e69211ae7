package gotest

import (
	"cmp"
	"slices"
	"testing"
)

// cleanupsOf returns the functions that Cleanup of a testing.T or a rapid.T has registered. Neither package can run only some of them,
// but those of a run must run in its bubble. With an unknown version the list is empty, and they run at the end of the test.
func cleanupsOf(t any) *[]func() {
	return cmp.Or(Field[[]func()](t, "cleanups"), new([]func()))
}

// LaterCleanups returns a function that takes the cleanups which are registered from now on.
func LaterCleanups(t any) (take func() []func()) {
	list := cleanupsOf(t)
	before := len(*list)
	return func() []func() {
		later := slices.Clone((*list)[before:])
		*list = (*list)[:before]
		return later
	}
}

// AfterCleanups calls f when all other cleanups of a test have run.
func AfterCleanups(t *testing.T, f func()) {
	list := cleanupsOf(t)
	*list = slices.Insert(*list, 0, f)
}
