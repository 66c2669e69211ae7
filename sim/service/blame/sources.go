package blame

import (
	"regexp"
	"slices"
	"strings"

	"trial/internal/data/xslices"
	"trial/sim/linux"
)

// File is a text of the user.
type File struct {
	Path  string
	Lines []string
}

// Project has the files in which a setting may be.
type Project struct {
	Loaded   []File // by the service
	Complete bool   // Loaded has all files of its code
	// Others searches the service's folder for files with matching names. It is not known whether the service reads these files.
	Others func(matches func(name string) bool) []File
}

var (
	configFile = regexp.MustCompile(`\.(properties|ya?ml|conf|toml|ini|env)$|(^|/)(appsettings|config)[\w.]*\.json$`)
	comment    = regexp.MustCompile(`^\s*(#|//|/\*|\*|import\b|from\b.*\bimport\b)`)
	remark     = regexp.MustCompile(`^\s*(#\s|//|/\*|\*)`)
	usesKafka  = regexp.MustCompile(`(?i)kafka|consum|subscri|faust|kgo|sarama`)
	ownClient  = regexp.MustCompile(`(?i)consumer`)
)

// lacks reports whether the service has loaded files, and no line of them matches.
func (p Project) lacks(pattern *regexp.Regexp) bool {
	return len(p.Loaded) > 0 && !slices.ContainsFunc(p.Loaded, func(x File) bool { return slices.ContainsFunc(x.Lines, pattern.MatchString) })
}

// hasCode reports whether a loaded file matches without its comments. The pattern may span lines.
func (p Project) hasCode(pattern *regexp.Regexp) bool {
	return slices.ContainsFunc(p.Loaded, func(x File) bool {
		return pattern.MatchString(strings.Join(slices.DeleteFunc(slices.Clone(x.Lines), remark.MatchString), "\n"))
	})
}

// IsComment reports whether a line is a comment or an import.
func IsComment(line string) bool { return comment.MatchString(line) }

// IsConfig reports whether a file has settings instead of code.
func IsConfig(path string) bool { return configFile.MatchString(path) }

// mostSettings is the number of lines that a report names for a behaviour.
const mostSettings = 2

// Locate adds the lines with the settings of a library to the places of a finding, and the advice that fits to its text. It returns
// false if the finding rests on code that is not watched. Baselines depend on the result and the places; reports use Shown.
func (f *Finding) Locate(p Project) bool {
	if f.FromSource && !f.locateRelease(p) {
		return false
	}
	b := f.Behaviour
	if b == nil {
		return true
	}
	if !f.Proven && p.lacks(usesKafka) {
		return false
	}
	lines, prevented := b.search(p.Loaded, true)
	if len(lines) == 0 {
		others, _ := b.search(p.Others(func(name string) bool { return IsConfig(name) || len(p.Loaded) == 0 && b.sources.MatchString(name) }), false)
		if len(others) == 1 { // of several, any may be unused
			lines, prevented = others, false
		}
	}
	if prevented && !f.Proven {
		return len(f.Places) > 0 // a library has a method that commits
	}
	if !f.Proven && len(lines) == 0 && b.isAutoCommit() && p.lacks(ownClient) {
		return f.Text != "" // a framework has made the consumer, with settings that the run does not show
	}
	f.isAdvised = !prevented && b.advice.fits(p)
	if len(f.Places) == 0 && slices.Contains(b.options, readMessage) && (f.isAdvised || !f.FromSource) { // that call is a line of the user
		f.Text = ""
	}
	if f.isAdvised {
		f.Code, f.Text = b.advice.code, strings.TrimPrefix(f.Text+". "+b.advice.text, ". ")
	}
	if len(lines) <= mostSettings {
		f.Places = append(slices.Clip(f.Places), lines...)
	}
	return true
}

// search returns the lines that choose the behaviour, or else those that may. prevented says that files only choose against it.
func (b *Behaviour) search(files []File, loaded bool) (lines []Place, prevented bool) {
	for _, o := range b.options {
		wrong, right, open := o.Search(files)
		prevented = prevented || len(wrong)+len(open) == 0 && len(right) > 0
		if len(wrong) == 0 && loaded {
			wrong = open
		}
		for _, p := range wrong {
			lines = xslices.AppendNew(lines, p)
		}
	}
	return lines, prevented
}

// spelled returns the pattern for all spellings of a name, such as AUTO_OFFSET_RESET and autoOffsetReset. It keeps the pattern ".*".
func spelled(name string) string {
	return strings.NewReplacer(".*", ".*", ".", `[._-]?`).Replace(name)
}

// Search sorts the lines with the name of an option by their values. Those in open have a variable or an expression.
func (o Option) Search(files []File) (wrong, right, open []Place) {
	name := regexp.MustCompile(`(?i)(?:^|[^a-z])` + spelled(o.Name) + `(?:_class)?(?:_config)?\b["'\]]*\s*[:=,(]?(?P<value>[^,]*)(?P<rest>.*)`)
	has := func(values, value, rest string) bool {
		if strings.HasPrefix(values, ".*") { // the value may have commas
			value += rest
		}
		return values != "" && regexp.MustCompile(`(?i)(^|[^\w-])(`+spelled(values)+`)\b`).MatchString(value)
	}
	for _, file := range files {
		for i, line := range file.Lines {
			match := name.FindStringSubmatch(line)
			if match == nil || comment.MatchString(line) {
				continue
			}
			p := Place{linux.CodeFrame{Path: file.Path, Line: i + 1}, Setting}
			switch value, rest := match[name.SubexpIndex("value")], match[name.SubexpIndex("rest")]; {
			case has(o.Wrong, value, rest):
				wrong = append(wrong, p)
			case has(o.Right, value, rest):
				right = append(right, p)
			case o.Wrong == "":
				wrong = append(wrong, p)
			default:
				open = append(open, p)
			}
		}
	}
	return wrong, right, open
}
