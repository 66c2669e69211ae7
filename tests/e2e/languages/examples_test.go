//go:build linux && (amd64 || arm64)

package languages

import (
	"strings"
	"testing"

	"trial/internal/xslices"
	"trial/tests/internal/example"
)

func TestEachLanguageFailsWithItsMistakeAndPassesWithout(t *testing.T) {
	for _, c := range []struct{ language, situation string }{
		{"Go", "app: kill after commit"},
		{"Python", "app: kill before send"},
		{"Node", "app: kill after commit"},
		{"Java", "app: kill before send"},
	} {
		t.Run(c.language, func(t *testing.T) {
			t.Parallel()
			const flags = "--artifacts '' --shrink-runs 0 "
			x := xslices.Find(example.Services, func(s *example.Service) bool { return s.Name == c.language })
			dir := x.Build(t)
			r := example.Try(t, dir, flags+example.Situations(c.situation)+x.Faulty)
			if r.Verdict != "fail" || !strings.Contains(r.Failure, x.Failure) || r.FoundBy() != c.situation {
				t.Errorf("the mistake must give %q in %q", x.Failure, c.situation)
			}
			if r.Code.LinesRun == 0 {
				t.Error("the code was not watched")
			}
			example.MustPassIn(t, dir, c.situation, flags+x.Fixed)
		})
	}
}
