package reader

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"trial/internal/cli"
	"trial/sim/linux/supervisor"
	"trial/tests/internal/suite"
)

// quoted is a command in the docs, with the output that is quoted after it.
type quoted struct {
	doc    string
	line   int
	cmd    string
	output string // "" if none is quoted
}

// begins matches the start of a line that is a command.
var begins = regexp.MustCompile(`^(\$ |simrun( |$)|([A-Z_]+=\S+ )*go (run|test|build|vet) |kcat |kafka-[a-z-]+\.sh )`)

// commands returns the commands in the code blocks of a text. If a block has lines that
// start with "$ ", these are the commands, and the lines after them are output. In
// other blocks, each line that begins like a command is one. It ends at the first two
// spaces; the text after them is a remark.
func commands(doc, text string) []quoted {
	var list []quoted
	var block []string
	start := 0
	end := func() {
		dollar := slices.ContainsFunc(block, func(s string) bool { return strings.HasPrefix(s, "$ ") })
		for i, s := range block {
			cmd, prompt := strings.CutPrefix(s, "$ ")
			switch {
			case dollar && !prompt && len(list) > 0:
				list[len(list)-1].output += s + "\n"
			case dollar == prompt && begins.MatchString(s):
				cmd, _, _ = strings.Cut(cmd, "  ")
				list = append(list, quoted{doc: doc, line: start + i + 1, cmd: cmd})
			}
		}
		block = nil
	}
	fenced, isTutorial := false, false
	for i, line := range strings.Split(text, "\n") {
		fence := strings.HasPrefix(line, "```")
		indented, deep := strings.CutPrefix(line, "    ")
		switch {
		case fence && fenced:
			end()
			fenced = false
		case fence:
			fenced, start, isTutorial = true, i+1, line == "```sh" || line == "```console"
		case fenced && isTutorial:
		case fenced:
			block = append(block, line)
		case deep:
			if block == nil {
				start = i
			}
			block = append(block, indented)
		case block != nil:
			end()
		}
	}
	return list
}

// bad matches quoted output that reports a failure.
var bad = regexp.MustCompile(`fail: rule|, the same rule \(| loses +[0-9]|--- FAIL|(?m)^FAIL: `)

func (c quoted) status() int {
	if bad.MatchString(c.output) {
		return cli.ExitFail
	}
	return cli.ExitPass
}

var goRun = regexp.MustCompile(`^go run .*\./cmd/simrun`)

// asQuoted returns the output of a command without reports of progress and notes about this computer,
// and with the commands that simrun prints if it is started as in the docs.
func (c quoted) asQuoted(out string) string {
	out = progress.ReplaceAllString(out, "")
	for _, m := range supervisor.MissingMechanisms() {
		note := strings.ReplaceAll(regexp.QuoteMeta("note: "+m.Note()), " ", `\s+`)
		out = regexp.MustCompile(note+`\n`).ReplaceAllString(out, "")
	}
	if start := goRun.FindString(c.cmd); start != "" {
		out = strings.ReplaceAll(out, ": simrun ", ": "+start+" ")
	}
	return out
}

// unlike returns the first part of the quoted output that is missing in the real
// output, or is in the wrong order. Parts are separated by "..."; line breaks do not
// matter.
func unlike(quoted, output string) string {
	fold := func(s string) string { return strings.Join(strings.Fields(s), " ") }
	rest := fold(output)
	for i, part := range strings.Split(quoted, "...") {
		part = fold(part)
		k := strings.Index(rest, part)
		if k < 0 || i == 0 && k > 0 {
			return part
		}
		rest = rest[k+len(part):]
	}
	if last := strings.TrimSpace(quoted); last != "" && !strings.HasSuffix(last, "...") && rest != "" {
		return "(the end of the output; it goes on)" + rest[:min(len(rest), 200)]
	}
	return ""
}

// number matches numbers, which may change in quoted output.
var number = regexp.MustCompile(`0x[0-9a-f]+|[0-9][0-9.,]*[0-9]|[0-9]`)

// renumbered returns the quoted text with the numbers of the real output, if everything
// else is equal.
func renumbered(quoted, output string) (string, bool) {
	var pattern strings.Builder
	last := 0
	literal := func(s string) {
		for i, part := range strings.Split(s, "...") {
			if i > 0 {
				pattern.WriteString(`[\s\S]*?`)
			}
			pattern.WriteString(regexp.MustCompile(`\s+`).ReplaceAllString(regexp.QuoteMeta(part), `\s+`))
		}
	}
	places := number.FindAllStringIndex(quoted, -1)
	for _, at := range places {
		literal(quoted[last:at[0]])
		pattern.WriteString("(" + number.String() + ")")
		last = at[1]
	}
	literal(quoted[last:])
	m := regexp.MustCompile(`^\s*` + pattern.String()).FindStringSubmatch(output + "\n")
	if m == nil {
		return quoted, false
	}
	var b strings.Builder
	last = 0
	for i, at := range places {
		b.WriteString(quoted[last:at[0]])
		b.WriteString(m[i+1])
		last = at[1]
	}
	b.WriteString(quoted[last:])
	return b.String(), true
}

func (c quoted) update(t *testing.T, output string) string {
	t.Helper()
	now, ok := renumbered(c.output, output)
	if !ok || now == c.output {
		return c.output
	}
	path := suite.Path(c.doc)
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, []byte(strings.Replace(string(text), c.output, now, 1)), 0o644); err != nil {
		t.Fatal(err)
	}
	t.Logf("%s:%d: %s: rewritten", c.doc, c.line, c.cmd)
	return now
}
