package serve_test

import (
	"bufio"
	"os"
	"testing"

	"trial/tests/internal/assignors"
)

// The assignors must return the results of Kafka's assignors, which TestAssignorsAsKafka has stored in a table.
func TestAssignorsAsInTable(t *testing.T) {
	f, err := os.Open("testdata/assignments.txt")
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	lines := bufio.NewScanner(f)
	lines.Buffer(nil, 1<<20)
	n := 0
	for lines.Scan() {
		in := lines.Text()
		if !lines.Scan() {
			t.Fatalf("no result of %s", in)
		}
		n++
		if got := assignors.Assign(in); got != lines.Text() {
			t.Errorf("%s\ngives  %s\nKafka: %s", in, got, lines.Text())
		}
	}
	if n < 100 {
		t.Errorf("only %d cases", n)
	}
}
