package report

import (
	"cmp"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"trial/internal/data/xslices"
	"trial/internal/file/textfile"
	"trial/internal/text/escape"
	"trial/internal/text/secret"
	"trial/sim/linux"
	"trial/sim/report/timeline"
	"trial/sim/service/blame"
	"trial/sim/service/spec"
	"trial/try/internal/ruling"
)

// Finding is a fact about the user's code or a library that belongs to a failure.
type Finding struct {
	// Code identifies the kind of finding, or the advice in its text. Unlike the text, it does not change between releases.
	Code   string  `json:"code,omitempty"`
	Text   string  `json:"text"`
	Places []Place `json:"places"`
	// Situation is the advisory one whose warning has the finding. It is "" for the failure of the report.
	Situation string `json:"situation,omitempty"`
	// Aside says that the proof of the cause does not involve the lines or the setting. A short report leaves them out.
	Aside bool `json:"aside,omitempty"`
}

// Place is a line of the user.
type Place struct {
	// File is relative to the root of the repository if InProject is set. Otherwise it is as the machine sees it.
	File      string     `json:"file"`
	InProject bool       `json:"inProject"`
	Line      int        `json:"line"`
	Function  string     `json:"function,omitempty"`
	Role      blame.Role `json:"role"`
	Source    string     `json:"source,omitempty"`

	short   string   // the end of File that tells it from the other files of the service
	first   int      // the number of the first line in excerpt
	excerpt []string // with the lines around it
}

// The limits of the source in a report.
const contextLines, longestSource, largestFile = 3, 160, 1 << 20

// findings returns those of a failure, which may be nil, with the lines of the project.
func findings(s *spec.Spec, f *ruling.Failure) (list []Finding) {
	if f == nil {
		return nil
	}
	x := NewSources(s)
	for _, found := range f.InCode {
		isAside := found.Weak || found.Aside || f.NamesBug && found.Behaviour != nil
		holds := found.Behaviour == nil || found.Locate(x.project(found).WithoutProse())
		shown, isShown := found.Shown()
		if holds && isShown {
			found.Finding = shown
			list = append(list, Finding{Code: found.Code, Text: found.Text, Places: x.places(found), Aside: isAside})
		}
	}
	return list
}

// places returns the lines of a finding with their source. The result is never nil.
func (x *Sources) places(f ruling.Finding) []Place {
	return append([]Place{}, xslices.Map(x.withCondition(f), func(p blame.Place) Place { return x.place(f, p) })...)
}

// condition matches a line that chooses whether its block runs.
var condition = regexp.MustCompile(`^\s*(\}\s*)?(if|elif|else if)\b`)

// withCondition returns the places of a finding. An unusual line that begins a block gets the condition of that block.
func (x *Sources) withCondition(f ruling.Finding) []blame.Place {
	if len(f.Places) == 0 || f.Places[0].Role != blame.Unusual {
		return f.Places
	}
	at := f.Places[0]
	lines := splitLines(f.Sources[at.Path])
	if len(lines) == 0 {
		lines = x.lines(x.Find(f.Service, at.Path))
	}
	if at.Line > len(lines) {
		return f.Places
	}
	depth := func(n int) int { return len(lines[n-1]) - len(strings.TrimLeft(lines[n-1], " \t")) }
	n := at.Line - 1
	for n > 0 && (lines[n-1] == "" || blame.IsComment(lines[n-1])) {
		n--
	}
	if n < 1 || depth(n) >= depth(at.Line) || !condition.MatchString(lines[n-1]) {
		return f.Places
	}
	at.Line, at.Role = n, blame.Condition
	return slices.Insert(slices.Clone(f.Places), 1, at)
}

// lines returns those of a result of Find, or nil.
func (x *Sources) lines(file string) []string {
	if !filepath.IsAbs(file) {
		file = filepath.Join(x.Root, file)
	}
	if info, err := os.Stat(file); err != nil || !info.Mode().IsRegular() || info.Size() > largestFile {
		return nil
	}
	text, _ := os.ReadFile(file)
	return splitLines(text)
}

func splitLines(text []byte) []string {
	return xslices.Map(slices.Collect(strings.Lines(textfile.Decode(string(text)))), func(line string) string { return strings.TrimRight(line, " \t\r\n") })
}

// unusedFile matches the files of tests and documents, which no service reads.
var unusedFile = regexp.MustCompile(`(?i)(^|/)(tests?|testdata|docs?|vendor)/|[._]test\.|(^|/)test_`)

// project returns the files in which the settings of a service may be. Their paths are results of Find.
func (x *Sources) project(f ruling.Finding) (p blame.Project) {
	for _, name := range f.Files {
		file := x.Find(f.Service, name)
		if lines := x.lines(file); lines != nil {
			p.Load(file, lines, f.Unreached[name])
		}
	}
	p.Complete = len(p.Loaded) == len(f.Files)
	v := x.spec.Service(f.Service)
	folder := v.Dir
	if c := v.Container; c != nil && c.Build != nil {
		folder = c.Build.Context
	} else if c != nil {
		folder = x.spec.Dir
	}
	folder, _ = filepath.Abs(folder)
	p.Others = func(matches func(string) bool) (files []blame.File) {
		const mostFiles = 2000
		all := slices.Concat(slices.Collect(maps.Values(x.below(folder)))...)
		all = xslices.Filter(all, func(file string) bool {
			return matches(filepath.ToSlash(file)) && !unusedFile.MatchString(filepath.ToSlash(file[len(folder):]))
		})
		if len(all) > mostFiles { // the folder is not that of one project
			return nil
		}
		return xslices.Map(xslices.Union(all), func(file string) blame.File { return blame.File{Path: x.relative(file), Lines: x.lines(file)} })
	}
	return p
}

// place adds the source to a line. The file of the machine has priority, because an image may be older than the project.
func (x *Sources) place(f ruling.Finding, at blame.Place) Place {
	p := Place{File: at.Path, Line: at.Line, Function: at.Function, Role: at.Role, short: linux.ShortestPath(at.Path, f.Files)}
	file := at.Path
	if at.Role == blame.Setting || f.FromSource { // its path is a result of Find
		p.short = filepath.Base(file)
	} else {
		file = x.Find(f.Service, at.Path)
	}
	lines := x.lines(file)
	lineOf := func(lines []string) []string {
		return lines[min(max(at.Line-1, 0), len(lines)):min(at.Line, len(lines))]
	}
	own := splitLines(f.Sources[at.Path])
	if len(lineOf(lines)) > 0 && (len(own) == 0 || slices.Equal(lineOf(own), lineOf(lines))) {
		p.File, p.InProject = file, filepath.IsLocal(file)
	} else {
		lines = own
	}
	if len(lineOf(lines)) == 0 {
		return p
	}
	around := contextLines
	if blame.IsConfig(file) { // the other settings may be secrets
		around = 0
	}
	safe := func(line string) string { return safeSource(x.spec, line) }
	p.first = max(at.Line-around, 1)
	p.excerpt = xslices.Map(lines[p.first-1:min(at.Line+around, len(lines))], safe)
	p.Source = safe(strings.TrimSpace(lines[at.Line-1]))
	return p
}

// safeSource returns a line without secrets and control characters, and not too long.
func safeSource(s *spec.Spec, line string) string {
	line = secret.HideInSource(s.Hide(line))
	if len(line) > longestSource {
		line = strings.ToValidUTF8(line[:longestSource], "") + "..."
	}
	return escape.Text(strings.ReplaceAll(line, "\t", "    "))
}

// roleWords come before the name of a line.
var roleWords = map[blame.Role]string{blame.Handler: "caught at ", blame.Exception: "raised at ", blame.Caller: "  called from ", blame.Setting: "see ",
	blame.Condition: "  because of ", blame.Further: "then "}

func (p Place) title() string {
	text := fmt.Sprint(roleWords[p.Role], cmp.Or(p.short, p.File), ":", p.Line) // JSON has only the file
	if p.Function != "" {
		text += " in " + p.Function
	}
	return text
}

func (p Place) String() string { return strings.TrimSuffix(p.title()+": "+p.Source, ": ") }

// findingsText returns the lines of a failure about its code. Each one begins with a line feed.
func findingsText(all []Finding) (text string) {
	for _, f := range all {
		text += "\n  code: " + f.Text
		for _, p := range f.Places {
			text += "\n    " + p.String()
		}
	}
	return text
}

// pageCode returns the findings of a failure for its timeline.
func pageCode(s *spec.Spec, f *ruling.Failure) []timeline.Code {
	return xslices.Map(findings(s, f), func(f Finding) timeline.Code {
		return timeline.Code{Text: f.Text, Excerpts: append([]timeline.Excerpt{}, xslices.Map(f.Places, func(p Place) timeline.Excerpt {
			return timeline.Excerpt{Title: strings.TrimSpace(p.title()), File: p.short, Line: p.Line, First: p.first, Lines: p.excerpt}
		})...)}
	})
}

// The characters that GitHub escapes in the message of a workflow command, and in its properties.
var (
	commandMessage  = strings.NewReplacer("%", "%25", "\r", "%0D", "\n", "%0A")
	commandProperty = strings.NewReplacer("%", "%25", "\r", "%0D", "\n", "%0A", ":", "%3A", ",", "%2C")
)

// Annotations returns a workflow command of GitHub Actions for each place in the project.
func (r *Report) Annotations() (text string) {
	headline := r.Headline
	for _, f := range r.InCode {
		for _, p := range xslices.Filter(f.Places, func(p Place) bool { return p.InProject }) {
			level := "error"
			if p.Role == blame.Caller || p.Role == blame.Further || p.Role == blame.Condition {
				level = "notice"
			} else if f.Situation != "" {
				level = "warning"
			}
			message := cmp.Or(f.Situation, headline) + findingsText([]Finding{f})
			text += fmt.Sprintf("::%s file=%s,line=%d,title=%s::%s\n", level, commandProperty.Replace(escape.Text(p.File)), p.Line,
				commandProperty.Replace("Trial: "+string(p.Role)), commandMessage.Replace(escape.Text(message)))
		}
	}
	for _, other := range r.Others {
		text += other.Annotations()
	}
	return text
}
