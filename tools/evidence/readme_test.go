package evidence

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

const root = "../.."

func cell(t *testing.T, table, row, column string) string {
	text, err := Cell(root, table, row, column)
	if err != nil {
		t.Fatal(err)
	}
	return text
}

func number(t *testing.T, table, row, column string) float64 {
	n, err := strconv.ParseFloat(cell(t, table, row, column), 64)
	if err != nil {
		t.Fatal(err)
	}
	return n
}

// figures returns what the README must say, by the tables of the evidence.
func figures(t *testing.T) []string {
	minutes := func(command string) float64 { return number(t, "readme", command, "CPU seconds") / 60 }
	independent := func(what string) string { return cell(t, "independent", what, "result") }
	return []string{
		fmt.Sprintf("under faults, in about %.0f CPU minutes", minutes("the README's first command")),
		fmt.Sprintf("unit tests, in about %.0f CPU minutes", minutes("the README's second command")),
		independent("throughput against Kafka 4.4.0") + " as many records a second as Kafka 4.4.0",
		independent("unsafe designs found") + " unsafe designs",
		independent("application bugs found") + " application bugs",
		independent("broker bugs found") + " broker bugs",
		independent("false alarms") + " fresh seeds",
	}
}

var (
	codeBlock = regexp.MustCompile("(?s)```.*?```")
	anyFigure = regexp.MustCompile(`[\d.,]*\d ?(%|×|(x|m?s|[kMG]B|times|cores|(out )?of \d+|(CPU )?(second|minute|hour)s?)\b)`)
)

// differences lists the figures that a README lacks, and those that no table has.
func differences(readme string, figures []string) (list []string) {
	text := strings.Join(strings.Fields(codeBlock.ReplaceAllString(readme, "")), " ")
	for _, figure := range figures {
		if !strings.Contains(text, figure) {
			list = append(list, "by the evidence it must say: "+figure)
		}
		text = strings.ReplaceAll(text, figure, "")
	}
	for _, other := range anyFigure.FindAllString(text, -1) {
		list = append(list, "no table gives: "+other)
	}
	return list
}

func TestTheReadmeHasTheFiguresOfTheEvidence(t *testing.T) {
	readme, err := os.ReadFile(root + "/README.md")
	if err != nil {
		t.Fatal(err)
	}
	for _, difference := range differences(string(readme), figures(t)) {
		t.Error("README.md:", difference)
	}
}

func TestAnotherFigureIsNoticed(t *testing.T) {
	got := differences("It is [2\ntimes] as fast with 2 timestamps, 50x in 5 ms, and finds [4 of 8].\n```\nin 5 seconds\n```", []string{"[2 times]", "[3 of 8]"})
	want := []string{"by the evidence it must say: [3 of 8]", "no table gives: 50x", "no table gives: 5 ms", "no table gives: 4 of 8"}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
