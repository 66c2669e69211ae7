package interop

import (
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/host/serve"
)

// The page that contains the comparison of responses, and the lines around the part that
// the test writes.
const (
	answersDoc   = "testdata/answers.md"
	answersBegin = "<!-- answers: written by TestKafkaAnswersAlike with INTEROP_DOCS=1 -->\n"
	answersEnd   = "<!-- end of answers -->\n"
)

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

func (o offer) String() string {
	switch {
	case o == offer{}:
		return "none"
	case o.min == o.max:
		return fmt.Sprint(o.min)
	}
	return fmt.Sprintf("%d-%d", o.min, o.max)
}

// answers formats the result for the page: the reasons for differences, and how often they
// applied to each API.
func (h *hunt) answers() string {
	var b strings.Builder
	runs := fmt.Sprintf("with seed %d", h.seed)
	if h.runs > 1 {
		runs = fmt.Sprintf("in %d runs with different seeds", h.runs)
	}
	fmt.Fprintf(&b, "%d generated requests were compared, %s. %d differences were found, for these reasons:\n\n", h.sent.Load(), runs, h.differing())
	for i := range reasons {
		fmt.Fprintf(&b, "%d. %s\n", i+1, reasons[i].why)
	}
	if n := len(h.found); n > 0 {
		fmt.Fprintf(&b, "\n%d kinds of differences have no reason yet.\n", n)
	}
	const head = "\n| API | versions here | Kafka 4.4 | requests | without an error | explained differences (reason) |\n|---|---|---|---|---|---|\n"
	b.WriteString(head)
	l := h.lanes[0]
	h.rows(&b, "", ranges(&l.trial.link), ranges(&l.kafka.link))
	b.WriteString("\nRequests to the listener of the controller:\n" + head)
	h.rows(&b, toController, ranges(&l.trial.control), ranges(&l.kafka.control))
	return b.String()
}

// rows writes one line per API of a listener.
func (h *hunt) rows(b *strings.Builder, listener string, here, there map[int16]offer) {
	for _, key := range slices.Sorted(maps.Keys(there)) {
		name := kmsg.NameForKey(key) + listener
		t := h.tally[name]
		if t == nil {
			t = &tally{}
		}
		fmt.Fprintf(b, "| %s | %s | %s | %d | %d | %s |\n", kmsg.NameForKey(key), here[key], there[key], t.sent, t.succeeded, byReason(t.explained))
	}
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

func (h *hunt) differing() (n int) {
	for _, t := range h.tally { // unordered: a sum
		for _, times := range t.explained { // unordered: a sum
			n += times
		}
	}
	return n
}

// writeAnswers writes the result of a run to the page.
func (h *hunt) writeAnswers() { writePart(h.t, answersBegin, h.answers(), answersEnd) }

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

// The page must contain the API versions that brokers support now, and the current reasons
// for differences.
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
	c := ours(t, serve.Config{Data: t.TempDir()})
	s := &link{addr: c.Addrs()[0]}
	defer s.hangUp()
	served := ranges(s)
	if len(served) == 0 {
		t.Fatal("the broker advertises nothing")
	}
	for key, o := range served { // unordered: each is a separate error
		if !strings.Contains(string(doc), fmt.Sprintf("\n| %s | %s |", kmsg.NameForKey(key), o)) {
			t.Errorf("%s: no line about %s %s; run TestKafkaAnswersAlike with INTEROP_DOCS=1", answersDoc, kmsg.NameForKey(key), o)
		}
	}
}
