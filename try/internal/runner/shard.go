package runner

import (
	"crypto/sha256"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"trial/try/internal/report"
)

// stamped are the endings of files that differ between two builds of the same source.
var stamped = []string{".jar", ".war", ".zip", ".pyc"}

// part identifies the shard of a search, after its run without faults. The checksum is the same in each checkout.
func (x *search) part() *report.Part {
	s, h := x.spec, sha256.New()
	dir, _ := filepath.Abs(s.Dir)
	line := report.Line{Seed: x.o.FirstSeed, Args: x.o.Line.Args}
	line.Flags = slices.DeleteFunc(slices.Clone(x.o.Line.Flags), func(f report.Flag) bool { return f.Name == "test" || f.Name == "artifacts" })
	line.Args = slices.DeleteFunc(slices.Clone(line.Args), func(arg string) bool { return filepath.IsAbs(strings.TrimPrefix(arg, "@")) }) // may be temporary
	fmt.Fprintln(h, strings.ReplaceAll(line.Text(s), dir, ""), s.Describe(), s.Promises, x.o.Mistakes, s.RecordFile(filepath.Join(dir, x.o.Name)))
	for _, file := range slices.Sorted(slices.Values(x.last.Files)) {
		name, err := filepath.Rel(dir, file)
		if err == nil && filepath.IsLocal(name) && !slices.Contains(stamped, filepath.Ext(name)) {
			fmt.Fprintln(h, name, s.RecordFile(file))
		}
	}
	if x.last.Verdict() == report.Pass {
		for _, listed := range x.newSituations(&x.last).Selected() {
			fmt.Fprintln(h, listed.Name)
		}
	}
	return &report.Part{Shard: x.o.Shard, Trial: x.o.Name, Checksum: fmt.Sprintf("%.4x", h.Sum(nil))}
}
