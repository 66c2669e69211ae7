package gotest

import (
	"path/filepath"
	"runtime"
	"slices"
	"testing"

	"trial/sim/service/baseline"
	"trial/tests/internal/usertest"
)

// A power failure in Live loses no data, so it can't give a complete pass to a service that had some to lose.
func unsyncedFiles(t *testing.T, m usertest.Folder) {
	if runtime.GOOS != "linux" {
		t.Skip("Live sees writes and syncs only on Linux")
	}
	const test = " ./user.test -test.run '^TestFiles$'"
	var got, want []string
	for _, s := range m.RunWithArtifacts(t, "FAULTS=power"+test, t.TempDir()).Page(t).Stories {
		if s.Kind == string(baseline.Incomplete) {
			got = append(got, s.Subject)
		}
	}
	for _, service := range []string{"again", "buffered", "copied", "renamed", "writeat", "writefile"} {
		want = append(want, "unsynced files of "+service)
	}
	if slices.Sort(got); !slices.Equal(got, want) {
		t.Errorf("gaps: %q, want %q", got, want)
	}
	gap := usertest.Gap("^unsynced files of writefile$").Red()
	m.Expect(t, "WRITERS=writefile FAULTS='kill power'"+test, gap)
	m.Expect(t, "WRITERS=writefile FAULTS=method"+test, gap)
	m.Expect(t, "WRITERS=writefile FAULTS=kill"+test, usertest.Pass)
	m.Expect(t, "WRITERS=safe FAULTS=power"+test, usertest.Pass)
}

// A panic counts against the service only if it would also happen outside Live.
func panicsOfLimits(t *testing.T, m usertest.Folder) {
	for _, mode := range []string{"listener", "conn", "method", "address", "outside", "test", "tls", "unix", "flush"} {
		m.Subtest(t, mode, func(t *testing.T, m usertest.Folder) {
			want, isBug := usertest.Fail.Saying(`NO VERDICT[^\n]*simrun try`), slices.Contains([]string{"tls", "unix", "flush"}, mode)
			if isBug {
				want = usertest.Fail.Saying(`kept: `)
			}
			m.Expect(t, "MODE="+mode+" ./user.test -test.run '^TestAssertion$'", want)
			if kept, _ := filepath.Glob(filepath.Join(m.Dir, "testdata/simtest/TestAssertion/*")); len(kept) > 0 != isBug {
				t.Errorf("regression cases: %q", kept)
			}
		})
	}
}
