package report

import (
	"slices"
	"testing"

	"trial/try/internal/spec"
)

func TestADoubtAboutAnImageMakesAPassIncomplete(t *testing.T) {
	s := &spec.Spec{Doubts: []string{"app was not built"}}
	r := New(s, Options{})
	r.readAccount()
	if !slices.Equal(r.Shortfalls, s.Doubts) {
		t.Error(r.Shortfalls)
	}
}
