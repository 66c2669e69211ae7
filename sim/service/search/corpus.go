package search

import (
	"cmp"
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"trial/internal/file/atomicfile"
	"trial/internal/file/textfile"
	"trial/internal/text/phrase"
	"trial/sim/service"
	"trial/sim/verdict"
)

// corpus keeps rounds for later searches. Each file has the faults of one round, as --faults takes them. Its name follows from what
// the round has shown first, so the corpus grows only with the behaviour of the services, and several machines may share it.
type corpus struct {
	dir   string // "" for none
	unfit int    // files that cannot be read, or whose faults the trial cannot have
	err   error  // of the first write that has failed
}

const corpusFolder, corpusSuffix = "situations", ".faults"

// largestRound is the limit of a file. A replay line must have room for it, and Linux limits an argument to 128 KiB.
const largestRound = 128 << 10

// CheckCorpus makes the folder of a corpus, or says why a search cannot write there.
func CheckCorpus(dir string) error { return os.MkdirAll(filepath.Join(dir, corpusFolder), 0o777) }

// read returns the rounds that are possible today, the failures first.
func (c *corpus) read(parse func(seed uint64, faults string) (Attempt, error)) (list []service.Round) {
	if c.dir == "" {
		return nil
	}
	files, _ := os.ReadDir(filepath.Join(c.dir, corpusFolder)) // a first search has none
	for _, file := range files {
		if !strings.HasSuffix(file.Name(), corpusSuffix) {
			continue
		}
		text, unread := textfile.ReadText(filepath.Join(c.dir, corpusFolder, file.Name()), "a round", largestRound)
		a, err := parse(0, text)
		if unread != nil || err != nil || len(a.Schedule) != 1 {
			c.unfit++
		} else {
			list = append(list, a.Schedule[0])
		}
	}
	return list
}

func (c *corpus) keep(what string, round service.Round)        { c.write("reaction", what, round) }
func (c *corpus) keepFailure(kind string, round service.Round) { c.write("failure", kind, round) }

// keepInCorpus saves the round of a failure that comes before the further search. That search has no advisory runs.
func (s *Search) keepInCorpus(o *Outcome) {
	if n := o.Blamed; n > 0 && !o.WarnsOnly() && !o.escalated && s.Further == nil {
		c := corpus{dir: s.Corpus}
		c.keepFailure(o.Key, o.Schedule[n-1].Announced())
		s.Notes = append(s.Notes, c.notes()...)
	}
}

// write replaces a file in one step, because another search may read the corpus now.
func (c *corpus) write(prefix, what string, round service.Round) {
	if c.dir == "" {
		return
	}
	name := filepath.Join(c.dir, corpusFolder, fmt.Sprintf("%s-%.6x%s", prefix, sha256.Sum256([]byte(what)), corpusSuffix))
	err := errors.Join(CheckCorpus(c.dir), atomicfile.Save(name, []byte(round.String()+"\n")))
	c.err = cmp.Or(c.err, err)
}

func (c *corpus) notes() (list []verdict.Note) {
	if c.unfit > 0 {
		list = append(list, verdict.Notef("corpus-skipped", "skipped %s in the corpus, whose faults do not apply to these services", phrase.Count(c.unfit, "file")))
	}
	if c.err != nil {
		first, _, _ := strings.Cut(c.err.Error(), "\n")
		list = append(list, verdict.Notef("write-failed", "the corpus is incomplete: %s", first))
	}
	return list
}
