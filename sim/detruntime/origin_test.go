package detruntime

import (
	"slices"
	"strings"
	"testing"
)

func TestOnlyTheFlagsOfTheBuildArePassedOn(t *testing.T) {
	flags, files := buildFlags(strings.Fields("test -v -race --tags a,b -run x.go -gcflags -N -count 2 -overlay=o.json a_test.go -args -tags=mine"))
	if want := []string{"-race", "-tags=a,b", "-gcflags=-N", "-overlay=o.json"}; !slices.Equal(flags, want) || !slices.Equal(files, []string{"a_test.go"}) {
		t.Errorf("flags %q, files %q", flags, files)
	}
}
