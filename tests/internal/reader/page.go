package reader

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
)

// step is a file to save, a change of such a file, or a command.
type step struct {
	file, text string // of a file
	appends    bool   // the text goes at the end of the file
	old, new   string // of a change
	command    string
	fails      bool
	quote      string // the printed output; "" for none
	at         int    // of the quote in the page
}

var (
	block   = regexp.MustCompile("(?ms)^```(\\w*)\n(.*?)^```$")
	savedAs = regexp.MustCompile("\\s(as|Add\\sthis\\sto)\\s`([^`]+)`:\\s*$")
)

func stepsOf(page string) (steps []step) {
	shown := "" // the failure that a page has quoted before its command
	for _, m := range block.FindAllStringSubmatchIndex(page, -1) {
		language, text := page[m[2]:m[3]], page[m[4]:m[5]]
		switch name := savedAs.FindStringSubmatch(page[:m[0]]); {
		case name != nil:
			steps = append(steps, step{file: name[2], text: text, appends: name[1] != "as"})
		case language == "text" && strings.HasPrefix(text, goFailure):
			shown = text
		case language == "diff":
			for hunk := range strings.SplitSeq(text, "@@\n") {
				steps = append(steps, changeOf(hunk))
			}
		case language == "sh":
			for line := range strings.Lines(text) {
				command, remark, _ := strings.Cut(line, "  # ")
				s := step{command: strings.TrimSpace(command), fails: strings.HasPrefix(remark, "fails")}
				if s.fails {
					s.quote = shown
				}
				steps = append(steps, s)
			}
		case language == "console":
			steps = append(steps, sessionOf(text, m[4])...)
		}
	}
	return steps
}

func changeOf(hunk string) (s step) {
	for line := range strings.Lines(hunk) {
		if line[0] != '+' {
			s.old += line[1:]
		}
		if line[0] != '-' {
			s.new += line[1:]
		}
	}
	return s
}

// sessionOf returns the commands of a block that begins at the given position of its page.
func sessionOf(text string, at int) (steps []step) {
	for line := range strings.Lines(text) {
		at += len(line)
		if command, isCommand := strings.CutPrefix(line, "$ "); isCommand {
			steps = append(steps, step{command: strings.TrimSpace(command), at: at})
			continue
		}
		last := &steps[len(steps)-1]
		last.quote += line
		last.fails = last.fails || strings.HasPrefix(line, "FAIL: ") || strings.HasPrefix(line, goFailure)
	}
	return steps
}

var (
	progress       = regexp.MustCompile(`(?m)^simrun: \d+ .* after \d.*\n`)
	shrinkProgress = regexp.MustCompile(`(?m)^simtest: .*\n`)
	goStory        = regexp.MustCompile(`(?s)(_test\.go:\d+: .*?)\n +\d+ faults? `)
	verdictLine    = regexp.MustCompile(`(?m)^( *)(?:PASS|FAIL): `)
	label          = regexp.MustCompile(`(?m)^ *[a-z][a-z ]*:`)
	stable         = regexp.MustCompile(`(?m)^PASS: .*\n|^FAIL: [a-z-]+|^1 fault:|` + label.String() + `|\w+\.(py|mjs|java|go):\d+`)
)

// missing returns the stable parts of a quote that the output lacks. A note may depend on the timing of one run.
func missing(quote, output string) []string {
	return slices.DeleteFunc(stable.FindAllString(quote, -1), func(part string) bool { return part == "note:" || strings.Contains(output, part) })
}

// requoted returns the output in place of a quote, without the lines of progress.
func requoted(quote, output string) string {
	output = progress.ReplaceAllString(output, "")
	if m := verdictLine.FindStringSubmatchIndex(output); m != nil && strings.HasPrefix(quote, "...\n") { // go test indents a report
		output = "...\n" + strings.ReplaceAll(output[m[3]:], "\n"+output[m[2]:m[3]], "\n")
	}
	kept, isCut := strings.CutSuffix(quote, "\n...\n")
	if strings.HasPrefix(quote, "FAIL: ") && !isCut {
		return excerpt(quote, output)
	} else if !isCut {
		return output
	}
	end := cmp.Or(label.FindString(kept[strings.LastIndexByte(kept, '\n')+1:]), "result:")
	var b strings.Builder
	for line := range strings.Lines(output) {
		b.WriteString(line)
		if strings.HasPrefix(line, end) {
			break
		}
	}
	return b.String() + "...\n"
}

// excerpt returns the lines of an output whose labels a quote has, with the indented lines below them.
func excerpt(quote, output string) (text string) {
	wanted := false
	for line := range strings.Lines(output) {
		if head, _, _ := strings.Cut(line, ":"); line[0] != ' ' {
			wanted = strings.Contains("\n"+quote, "\n"+head+":")
		}
		if wanted {
			text += line
		}
	}
	return text
}
