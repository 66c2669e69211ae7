package search

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestALargeFileOfACorpusIsLeftOut(t *testing.T) {
	c := corpus{dir: t.TempDir()}
	for name, spaces := range map[string]int{"small": 0, "large": largestRound} {
		text := "1s kill app-1 for 1s" + strings.Repeat(" ", spaces)
		err := errors.Join(CheckCorpus(c.dir), os.WriteFile(filepath.Join(c.dir, corpusFolder, name+corpusSuffix), []byte(text), 0o666))
		if err != nil {
			t.Fatal(err)
		}
	}
	rounds := c.read(new(script).Parse)
	if len(rounds) != 1 || len(c.notes()) != 1 {
		t.Errorf("%v, with the notes %v", rounds, c.notes())
	}
}
