package unittests_test

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"trial/sim/service"
	"trial/sim/service/search"
)

func TestALargeFileOfACorpusIsLeftOut(t *testing.T) {
	dir := t.TempDir()
	for name, spaces := range map[string]int{"small": 0, "large": 128 << 10} {
		text := "1s kill app-1 for 1s" + strings.Repeat(" ", spaces)
		err := errors.Join(search.CheckCorpus(dir), os.WriteFile(filepath.Join(dir, "situations", name+".faults"), []byte(text), 0o666))
		if err != nil {
			t.Fatal(err)
		}
	}
	s := &search.Search{Plan: search.Plan{Corpus: dir}, Executor: new(script), Situations: new(service.Search)}
	if notes := s.Hunt().Notes(); len(s.Situations.Kept) != 1 || len(notes) != 1 {
		t.Errorf("%v, with the notes %v", s.Situations.Kept, notes)
	}
}
