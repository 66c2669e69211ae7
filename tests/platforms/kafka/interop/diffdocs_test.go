package interop

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// answersDoc is the page with the result of the comparison.
const answersDoc = "testdata/answers.md"

// ranges returns the versions that a broker advertises, by API key.
func ranges(s *link) map[int16]offer {
	all := map[int16]offer{}
	if r, ok := s.ask(kmsg.NewPtrApiVersionsRequest()).(*kmsg.ApiVersionsResponse); ok {
		for _, k := range r.ApiKeys {
			all[k.ApiKey] = offer{k.ApiKey, k.MinVersion, k.MaxVersion}
		}
	}
	return all
}

// byReason formats numbers of differences, each with the number of its reason.
func byReason(explained map[*reason]int) string {
	var why []string
	for i := range reasons {
		if n := explained[&reasons[i]]; n > 0 {
			why = append(why, fmt.Sprintf("%d (%d)", n, i+1))
		}
	}
	return strings.Join(why, ", ")
}

// writePart replaces the text between two lines of the page.
func writePart(t *testing.T, begin, text, end string) {
	doc, err := os.ReadFile(answersDoc)
	if err != nil {
		t.Fatal(err)
	}
	head, rest, ok := strings.Cut(string(doc), begin)
	_, tail, ok2 := strings.Cut(rest, end)
	if !ok || !ok2 {
		t.Fatalf("%s has no place for the answers", answersDoc)
	}
	if err := os.WriteFile(answersDoc, []byte(head+begin+text+end+tail), 0o644); err != nil {
		t.Fatal(err)
	}
}

// The page must contain the current reasons for differences.
func TestTheTableOfAnswersIsOfToday(t *testing.T) {
	doc, err := os.ReadFile(answersDoc)
	if err != nil {
		t.Fatal(err)
	}
	for i := range reasons {
		if !strings.Contains(string(doc), fmt.Sprintf("\n%d. %s\n", i+1, reasons[i].why)) {
			t.Errorf("reason %d of the table is not in %s: %s", i+1, answersDoc, reasons[i].why)
		}
	}
}
