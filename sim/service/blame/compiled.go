package blame

import (
	"bytes"
	"cmp"
	"debug/buildinfo"
	"debug/elf"
	"debug/gosym"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"

	"trial/internal/data/xslices"
	"trial/sim/linux"
)

// A prebuilt Go program has no events. But it lists its source files, so a report can say which of their lines can commit. The run
// does not show whether such a line has run.

// GoFiles returns the user's source files of an executable, or nil if it is no Go program.
func GoFiles(executable []byte) []string {
	info, err := buildinfo.Read(bytes.NewReader(executable))
	if err != nil {
		return nil
	}
	file, err := elf.NewFile(bytes.NewReader(executable))
	if err != nil {
		return nil
	}
	section := cmp.Or(file.Section(".gopclntab"), file.Section(".data.rel.ro.gopclntab"))
	if section == nil {
		return nil
	}
	data, _ := section.Data() // without it the table has no files
	table, err := gosym.NewTable(nil, gosym.NewLineTable(data, 0))
	if err != nil {
		return nil
	}
	return OwnFiles(slices.Sorted(maps.Keys(table.Files)), info.Main.Path)
}

// OwnFiles leaves out the files of Go and of other modules. With -trimpath, the path of a file begins with that of its module.
func OwnFiles(all []string, module string) []string {
	goRoot := ""
	for _, name := range all {
		if root, ok := strings.CutSuffix(name, "/runtime/proc.go"); ok {
			goRoot = root + "/"
		}
	}
	return xslices.Filter(all, func(name string) bool {
		own := goRoot != "" && path.IsAbs(name) && !strings.HasPrefix(name, goRoot) || strings.HasPrefix(name, cmp.Or(module, ".")+"/")
		return own && strings.HasSuffix(name, ".go") && !strings.Contains(name, "@v") && !strings.Contains(name, "/vendor/")
	})
}

var (
	methodCall = regexp.MustCompile(`[\w.]*\.\w+\(`)
	// manualCommits matches what keeps the clients for Go from committing by themselves.
	manualCommits = regexp.MustCompile(`DisableAutoCommit\(|\.FetchMessage\(|"enable\.auto\.commit":\s*"?false`)
)

// commitWords has a substring of each method and option that locateRelease looks for.
var commitWords = []string{"commit", "offset", "message", "ack", "txn"}

// mayConcernCommits is a quick filter. Without it, the regular expressions take seconds for a large module.
func mayConcernCommits(line string) bool {
	line = strings.ToLower(line)
	return slices.ContainsFunc(commitWords, func(word string) bool { return strings.Contains(line, word) })
}

// commitsIn reports whether a line has the call that both reads and commits in the library of a behaviour.
func (b *Behaviour) commitsIn(line string) bool {
	return b != nil && slices.Contains(b.options, readMessage) && strings.Contains(line, "."+readMessage.Name)
}

// locateRelease completes a finding about a program without events. It returns false if its source leaves a doubt.
func (f *Finding) locateRelease(p Project) bool {
	var marked, committed []Place
	manual, implicit := false, false
	for _, file := range p.Loaded {
		for i, line := range file.Lines {
			if !mayConcernCommits(line) || comment.MatchString(line) {
				continue
			}
			at := linux.CodeFrame{Path: file.Path, Line: i + 1}
			e := &linux.CodeEvent{Kind: linux.Called, Call: strings.ReplaceAll(strings.Join(methodCall.FindAllString(line, -1), " "), "(", "")}
			manual = manual || manualCommits.MatchString(line)
			implicit = implicit || f.Behaviour.commitsIn(line)
			if callsKafka(e, marks) {
				marked = append(marked, Place{at, Acknowledgement})
			} else if callsKafka(e, commits) {
				committed = append(committed, Place{at, Commit})
			}
		}
	}
	switch {
	case !p.Complete:
		return false
	case implicit && (manual || len(marked)+len(committed) > 0):
		f.Code, f.Text = "source-several-commits", "your source commits in more than one way, and the run does not show which one sent this commit"
	case implicit:
		f.Code, f.Text = "source-no-commit", "your source contains no explicit commit"
	case f.groups > 1 && len(marked)+len(committed) > 0: // the line may belong to another consumer
		return false
	case len(marked) == 1 && !manual:
		f.Code, f.Text, f.Places, f.Behaviour = "source-mark", "this is the only line in your source that marks records as processed", marked, nil
	case len(marked) == 0 && len(committed) == 1 && manual:
		f.Code, f.Text, f.Places, f.Behaviour = "source-commit", "this is the only line in your source that commits offsets", committed, nil
	case len(marked)+len(committed) == 0 && !manual:
		f.Code, f.Text = "source-no-commit", "your source contains no explicit commit or acknowledgement"
	default:
		return false
	}
	return true
}
