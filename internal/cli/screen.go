package cli

import (
	"io"
	"os"
	"regexp"
	"runtime"
	"strings"
	"unicode/utf8"

	"golang.org/x/term"

	"trial/internal/text/escape"
)

// LineWidth is the greatest width of printed text, in columns.
const LineWidth = 80

// Screen prints text for people. Lines have at most 80 columns. Colours are used only on a terminal.
type Screen struct {
	W        io.Writer
	terminal bool
	Width    int
	colours  *escape.Writer // w if colours are used, else nil
}

// NewScreen returns the screen for an output of Execute.
func NewScreen(w io.Writer) *Screen {
	s := &Screen{W: w, Width: LineWidth}
	f := terminalOf(w)
	if f == nil {
		return s
	}
	s.terminal = true
	if columns, _, err := term.GetSize(int(f.Fd())); err == nil && columns >= 40 {
		s.Width = min(columns, LineWidth)
	}
	// The console of older Windows versions prints colour codes as text. Windows Terminal does not.
	old := runtime.GOOS == "windows" && os.Getenv("WT_SESSION") == ""
	if os.Getenv("NO_COLOR") == "" && os.Getenv("TERM") != "dumb" && !old {
		s.colours, _ = w.(*escape.Writer)
	}
	return s
}

// Columns returns the width of the terminal that an output of Execute writes to. It is 0 for a file or a pipe.
func Columns(w io.Writer) int {
	f := terminalOf(w)
	if f == nil {
		return 0
	}
	columns, _, _ := term.GetSize(int(f.Fd())) // 0 after an error
	return columns
}

// terminalOf returns the terminal that an output of Execute writes to, or nil if there is none.
func terminalOf(w io.Writer) *os.File {
	if e, ok := w.(*escape.Writer); ok {
		if f, ok := e.Raw().(*os.File); ok && term.IsTerminal(int(f.Fd())) {
			return f
		}
	}
	return nil
}

// Colour is the code of a colour or of a font weight in terminals (ECMA-48, SGR).
type Colour string

// The colours.
const (
	Red   Colour = "1;31"
	Green Colour = "32"
	cyan  Colour = "36"
	Bold  Colour = "1"
)

// Paint returns a text in a colour, if the screen has colours.
func (s *Screen) Paint(c Colour, text string) string {
	if s.colours == nil || text == "" {
		return text
	}
	return s.colours.Paint(string(c), text)
}

// Verdict colours the first word of a result: pass or another verdict.
func (s *Screen) Verdict(sentence string) string {
	word, _, _ := strings.Cut(sentence, ":")
	c := Red
	if word == "pass" {
		c = Green
	}
	return s.Paint(c, word) + sentence[len(word):]
}

// Say prints text, with line breaks between words. indent is the indentation of the lines after the
// first one, in columns.
func (s *Screen) Say(indent int, text string) {
	_, _ = io.WriteString(s.W, Fill(text, s.Width, indent)+"\n") // errors of the output are ignored, as in fmt.Println
}

// Command prints a command of simrun after its name. In a file it stays on one line. On a terminal a
// long one is broken where a shell continues it.
func (s *Screen) Command(indent int, name, line string) {
	space := strings.Repeat(" ", indent)
	text := space + name + ": "
	if s.terminal && Width(text+line) > s.Width {
		text = space + name + ":\n  " + space
		line = continued(line, s.Width-indent-2, indent+4)
	}
	_, _ = io.WriteString(s.W, text+s.Paint(cyan, line)+"\n")
}

// Plan prints the text of a plan. ParsePlan joins the lines that it breaks.
func (s *Screen) Plan(text string) {
	lines := strings.Split(text, "\n")
	for i, l := range lines {
		switch {
		case strings.HasPrefix(l, "#"):
			lines[i] = strings.ReplaceAll(Fill(l, s.Width-2, 0), "\n", "\n# ")
		case !strings.Contains(l, `"`): // a line break in a quoted value would change it
			lines[i] = continued(l, s.Width, 11)
		}
	}
	_, _ = io.WriteString(s.W, strings.Join(lines, "\n"))
}

// continued breaks a line between words and ends every part but the last with a backslash.
func continued(line string, columns, indent int) string {
	return strings.ReplaceAll(Fill(line, columns-2, indent), "\n", " \\\n")
}

var colourCode = regexp.MustCompile("\x1b\\[[0-9;]*m")

// Width returns the number of columns of a text without line breaks.
func Width(text string) int { return utf8.RuneCountInString(colourCode.ReplaceAllString(text, "")) }

// Paragraphs breaks the lines of a text again. Paragraphs with an indented line stay as they are.
func Paragraphs(text string) string {
	list := strings.Split(text, "\n\n")
	for i, p := range list {
		if !strings.HasPrefix(p, " ") && !strings.Contains(p, "\n ") {
			list[i] = Fill(strings.ReplaceAll(p, "\n", " "), LineWidth, 0)
		}
	}
	return strings.Join(list, "\n\n")
}

// Fill replaces spaces by line breaks so that no line is longer than the given number of columns. Words
// that are longer stay whole. Existing line breaks and spaces at the start of lines stay.
func Fill(text string, columns, indent int) string {
	var out []string
	for _, line := range strings.Split(text, "\n") {
		start := len(line) - len(strings.TrimLeft(line, " "))
		used := start
		var b strings.Builder
		b.WriteString(line[:start])
		for i, word := range strings.Split(line[start:], " ") {
			n := Width(word)
			switch {
			case i == 0:
			case used+1+n > columns && word != "":
				b.WriteString("\n" + strings.Repeat(" ", indent))
				used = indent
			default:
				b.WriteByte(' ')
				used++
			}
			b.WriteString(word)
			used += n
		}
		out = append(out, b.String())
	}
	return strings.Join(out, "\n")
}
