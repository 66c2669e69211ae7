package commands

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"os"
	"regexp"
	"strconv"
	"strings"

	"mvdan.cc/sh/v3/interp"
)

// eachLine calls use with each line of the files, or of the standard input.
func eachLine(files []string, use func(line string)) error {
	return inputs(files, func(r io.Reader) error {
		for lines := bufio.NewReader(r); ; {
			line, err := lines.ReadString('\n')
			if line != "" {
				use(strings.TrimSuffix(line, "\n"))
			}
			if err == io.EOF {
				return nil
			} else if err != nil {
				return err
			}
		}
	})
}

// cut prints one field of each line.
func cut(args []string) error {
	f := newFlags("cut")
	delimiter := f.StringP("delimiter", "d", "\t", "character between fields")
	field := f.IntP("fields", "f", 0, "number of one field, from 1")
	if err := f.parse(args); err != nil {
		return err
	}
	if *field < 1 || len([]rune(*delimiter)) != 1 {
		return errors.New("write a character and a field, as in cut -d: -f1")
	}
	return eachLine(f.Args(), func(line string) {
		switch fields := strings.Split(line, *delimiter); {
		case len(fields) == 1:
			fmt.Println(line)
		case len(fields) < *field:
			fmt.Println()
		default:
			fmt.Println(fields[*field-1])
		}
	})
}

// grep prints the lines that match a pattern.
func grep(args []string) error {
	f := newFlags("grep")
	extended := f.BoolP("extended-regexp", "E", false, "the pattern is an extended regular expression")
	fixed := f.BoolP("fixed-strings", "F", false, "the pattern is text")
	anyCase := f.BoolP("ignore-case", "i", false, "ignore case")
	invert := f.BoolP("invert-match", "v", false, "select the other lines")
	quiet := f.BoolP("quiet", "q", false, "print nothing")
	if err := f.parse(args); err != nil {
		return err
	}
	if f.NArg() == 0 {
		return errors.New("the pattern is missing")
	}
	pattern := f.Arg(0)
	if *fixed {
		pattern = regexp.QuoteMeta(pattern)
	} else if !*extended {
		pattern = fromBasic(pattern)
	}
	if *anyCase {
		pattern = "(?i)" + pattern
	}
	re, err := regexp.Compile(pattern)
	if err != nil {
		return err
	}
	var result error = interp.ExitStatus(1)
	err = eachLine(f.Args()[1:], func(line string) {
		if re.MatchString(line) == *invert {
			return
		}
		if result = nil; !*quiet {
			fmt.Println(line)
		}
	})
	if err != nil {
		return err
	}
	return result
}

var escapeOrOperator = regexp.MustCompile(`\\.|[(){}|+?]`)

// fromBasic translates a basic regular expression, in which (){}|+? are operators only after a backslash.
func fromBasic(pattern string) string {
	return escapeOrOperator.ReplaceAllStringFunc(pattern, func(s string) string {
		switch {
		case len(s) == 1:
			return `\` + s
		case strings.Contains("(){}|+?", s[1:]):
			return s[1:]
		}
		return s
	})
}

// sed deletes lines or replaces text.
func sed(args []string) error {
	f := newFlags("sed")
	inPlace := f.BoolP("in-place", "i", false, "change the files")
	extended := f.BoolP("regexp-extended", "E", false, "patterns are extended regular expressions")
	scripts := f.StringArrayP("expression", "e", nil, "/PATTERN/d or s/PATTERN/TEXT/[g]")
	if err := f.parse(args); err != nil {
		return err
	}
	files := f.Args()
	if len(*scripts) == 0 {
		*scripts, files = []string{f.Arg(0)}, files[min(1, len(files)):]
	}
	var edits []edit
	for _, script := range *scripts {
		e, err := parseEdit(script, *extended)
		if err != nil {
			return err
		}
		edits = append(edits, e)
	}
	if !*inPlace {
		return editLines(os.Stdout, files, edits)
	}
	for _, name := range files {
		var out strings.Builder
		if err := editLines(&out, []string{name}, edits); err != nil {
			return err
		}
		if err := os.WriteFile(name, []byte(out.String()), 0o666); err != nil {
			return err
		}
	}
	return nil
}

// edit is a command of sed.
type edit struct {
	pattern     *regexp.Regexp
	delete, all bool
	template    string // for Regexp.Expand
}

var errEdit = errors.New("this sed has only the commands /PATTERN/d and s/PATTERN/TEXT/[g]")

func parseEdit(script string, extended bool) (e edit, err error) {
	body, replaces := strings.CutPrefix(script, "s")
	if body == "" || body[0] >= 0x80 {
		return e, errEdit
	}
	parts := splitUnescaped(body[1:], body[0])
	switch {
	case !replaces && body[0] == '/' && len(parts) == 2 && parts[1] == "d":
		e.delete = true
	case replaces && len(parts) == 3 && (parts[2] == "" || parts[2] == "g"):
		e.all, e.template = parts[2] == "g", toTemplate(parts[1])
	default:
		return e, errEdit
	}
	if !extended {
		parts[0] = fromBasic(parts[0])
	}
	e.pattern, err = regexp.Compile(parts[0])
	return e, err
}

// splitUnescaped splits text at each delimiter that does not follow a backslash, and removes these backslashes.
func splitUnescaped(text string, delimiter byte) []string {
	parts := []string{""}
	for i := 0; i < len(text); i++ {
		last := &parts[len(parts)-1]
		switch {
		case text[i] == delimiter:
			parts = append(parts, "")
		case text[i] == '\\' && i+1 < len(text):
			if i++; text[i] != delimiter {
				*last += `\`
			}
			*last += text[i : i+1]
		default:
			*last += text[i : i+1]
		}
	}
	return parts
}

var reference = regexp.MustCompile(`\\.|[&$]`)

// toTemplate translates the replacement of sed, in which & and \1 refer to the match.
func toTemplate(text string) string {
	return reference.ReplaceAllStringFunc(text, func(s string) string {
		if _, err := strconv.Atoi(s[1:]); err == nil {
			return "${" + s[1:] + "}"
		}
		switch s {
		case "&":
			return "${0}"
		case "$", `\$`:
			return "$$"
		case `\n`:
			return "\n"
		}
		return s[1:]
	})
}

func editLines(out io.Writer, files []string, edits []edit) error {
	return eachLine(files, func(line string) {
		for _, e := range edits {
			switch m := e.pattern.FindStringSubmatchIndex(line); {
			case m == nil:
			case e.delete:
				return
			case e.all:
				line = e.pattern.ReplaceAllString(line, e.template)
			default:
				line = line[:m[0]] + string(e.pattern.ExpandString(nil, e.template, line, m)) + line[m[1]:]
			}
		}
		fmt.Fprintln(out, line)
	})
}
