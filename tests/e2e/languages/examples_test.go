//go:build linux && (amd64 || arm64)

package languages

import (
	"testing"

	"trial/internal/data/xslices"
	"trial/tests/internal/example"
)

// prompt saves the 15 virtual minutes for which Trial waits for a lost record.
const prompt = "--within 90s "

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
			r := example.Try(t, dir, flags+prompt+example.Situations(c.situation)+x.Faulty)
			r.Expect(t, "verdict: fail", x.Failure, "inCode: [{places: [{file: '~(^|/)"+c.file+"$', line: '>0'}]}]")
			if r.FoundBy() != c.situation {
				t.Errorf("the bug was found in %q, want %q", r.FoundBy(), c.situation)
			}
			example.MustPassIn(t, dir, c.situation, flags+x.Fixed)
		})
	}
}
