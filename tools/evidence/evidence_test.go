package evidence

import (
	"os"
	"path/filepath"
	"testing"
	"testing/fstest"
)

func TestATableReplacesOnlyItsPlace(t *testing.T) {
	const before, after = "<!-- open -->\ntext\n<!-- speed -->\n", "<!-- end -->\n<!-- other -->\nkept\n<!-- end -->\n"
	dir := t.TempDir()
	err := os.CopyFS(dir, fstest.MapFS{Page: {Data: []byte(before + "old\n" + after)}})
	if err != nil {
		t.Fatal(err)
	}
	table := Table{Name: "speed", Command: "run"}
	table.Add("service", "seconds")
	table.Add("a | b\nc", 7)
	err = table.write(dir, "at `abc`")
	page, _ := os.ReadFile(filepath.Join(dir, Page))
	want := before + "| service | seconds |\n|---|---|\n| a \\| b c | 7 |\n\nWritten by `run`\nat `abc`.\n" + after
	if err != nil || string(page) != want {
		t.Errorf("%v; got\n%s\nwant\n%s", err, page, want)
	}
	got, err := Cell(dir, "speed", `a \| b c`, "seconds")
	if got != "7" {
		t.Errorf("the cell is %q: %v", got, err)
	}
	_, err = Cell(dir, "speed", "d", "seconds")
	if err == nil {
		t.Error("a missing row is no error")
	}
	for _, name := range []string{"absent", "open"} {
		err = Table{Name: name}.write(dir, "")
		if err == nil {
			t.Errorf("the table %s was written without both of its marks", name)
		}
	}
}
