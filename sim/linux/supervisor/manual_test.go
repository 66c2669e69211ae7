//go:build linux && (amd64 || arm64)

package supervisor

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"golang.org/x/sys/unix"
)

var classNames = [...]string{classSimulated: "simulated", classPassed: "passed", classHarmless: "harmless", classIgnored: "not simulated", classRefused: "refused"}

// markdown returns a table of the manual. Rows with the same class and note share a line. With byProcessor, the calls that
// arm64 lacks have a column of their own.
func markdown(rows []row, byProcessor bool) string {
	type line struct{ class, note string }
	var order []line
	names, onlyAMD64, ofARM64 := map[line][]string{}, map[line][]string{}, callNamesOf("arm64")
	for _, r := range slices.SortedStableFunc(slices.Values(rows), func(a, b row) int { return int(b.class - a.class) }) {
		l := line{classNames[r.class] + when(r.class == classRefused, ": "+unix.ErrnoName(r.errno)), r.note}
		if !slices.Contains(order, l) {
			order = append(order, l)
		}
		for name := range strings.FieldsSeq(r.names) {
			column := names
			if byProcessor && !slices.Contains(ofARM64, name) {
				column = onlyAMD64
			}
			column[l] = append(column[l], when(r.names != others, "`")+name+when(r.names != others, "`"))
		}
	}
	text := "| names | class | note |\n|---|---|---|\n"
	if byProcessor {
		text = "| amd64 and arm64 | only amd64 | class | note |\n|---|---|---|---|\n"
	}
	for _, l := range order {
		cells := strings.Join(names[l], " ") + when(byProcessor, " | "+strings.Join(onlyAMD64[l], " "))
		text += fmt.Sprintf("| %s | %s | %s |\n", cells, l.class, l.note)
	}
	return text
}

func TestTheManualHasTheLimits(t *testing.T) {
	const manual = "../../../docs/reference/linux.md"
	page := string(ok(os.ReadFile(manual)))
	for _, limit := range []string{fmt.Sprint(memorySize>>30, " GB"), thousands(mostProcesses), thousands(mostThreads), thousands(mostZombies),
		fmt.Sprint(mostFileBytes>>20, " MB"), thousands(mostInodes), thousands(mostFiles), fmt.Sprint(reserve>>20, " MB"), oldestLinux} {
		if !strings.Contains(page, " "+limit) {
			t.Errorf("the limits of %s lack %s", manual, limit)
		}
	}
}

func TestTheManualHasTheTables(t *testing.T) {
	const manual, generatedFrom = "calls.md", "<!-- The rest is generated: UPDATE_GOLDEN=1 go test ./sim/linux/supervisor -run Manual -->\n"
	page := string(ok(os.ReadFile(manual)))
	want, _, _ := strings.Cut(page, generatedFrom)
	want += generatedFrom
	titles, rows := tables()
	for i, title := range titles {
		want += "\n## " + title + "\n\n" + markdown(rows[i], i == 0)
	}
	if os.Getenv("UPDATE_GOLDEN") != "" {
		ok(0, os.WriteFile(manual, []byte(want), 0o644))
	} else if diff := cmp.Diff(want, page); diff != "" {
		t.Errorf("UPDATE_GOLDEN=1 updates %s: -tables +page\n%s", manual, diff)
	}
}

func thousands(n int) string { return fmt.Sprintf("%d,%03d", n/1000, n%1000) }
