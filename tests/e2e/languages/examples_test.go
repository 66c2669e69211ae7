//go:build linux && (amd64 || arm64)

package languages

import (
	"strings"
	"testing"

	"trial/internal/xslices"
	"trial/tests/internal/example"
)

func TestEachLanguageFailsWithItsMistakeAndPassesWithout(t *testing.T) {
	for _, c := range []struct{ language, situation, file string }{
		{"Go", "app: kill before send", "main.go"},
		{"Python", "app: kill before send", "billing.py"},
		{"Node", "app: kill before call to endpoint", "payments.mjs"},
		{"Java", "app: kill before send", "Billing.java"},
	} {
		t.Run(c.language, func(t *testing.T) {
			t.Parallel()
			const flags = "--replicas 1 --artifacts '' --shrink-runs 0 "
			x := xslices.Find(example.Services, func(s *example.Service) bool { return s.Name == c.language })
			dir := x.Build(t)
			r := example.Try(t, dir, flags+example.Situations(c.situation)+x.Faulty)
			if r.Verdict != "fail" || !strings.Contains(r.Failure, x.Failure) || r.FoundBy() != c.situation {
				t.Errorf("the mistake must give %q in %q", x.Failure, c.situation)
			}
			if !strings.Contains(r.Text, " "+c.file+":") {
				t.Errorf("the report must name a line of %s", c.file)
			}
			example.MustPassIn(t, dir, c.situation, flags+x.Fixed)
		})
	}
}
