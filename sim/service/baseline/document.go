package baseline

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"

	"trial/internal/data/xslices"
	"trial/internal/file/textfile"
	"trial/internal/file/yamlfile"
)

// document is a file of mistakes as its lines. An edit changes as few of them as it can, because an encoder of YAML would move
// comments, and would change quotes and line ends.
type document struct {
	lines []string // with their ends
	end   string   // of new lines
	root  *yaml.Node
	list  List
	nodes []*yaml.Node // of list
}

var wholeLine, lineEnd = regexp.MustCompile(`[^\r\n]*(\r\n|\r|\n)|[^\r\n]+`), regexp.MustCompile(`\r\n|\r|\n`)

func parse(data string) (d document, err error) {
	text := textfile.Decode(data) // an edited file is saved as UTF-8, because git cannot merge UTF-16
	d.lines, d.end = wholeLine.FindAllString(text, -1), cmp.Or(lineEnd.FindString(text), "\n")
	if n := len(d.lines); n > 0 && !lineEnd.MatchString(d.lines[n-1]) {
		d.lines[n-1] += d.end
	}
	d.root, err = yamlfile.Decode(data, &d.list)
	if err == nil && len(d.list) > 0 {
		d.nodes = xslices.Filter(d.root.Content[0].Content, func(n *yaml.Node) bool { return n.ShortTag() != "!!null" })
	}
	return d, err
}

func (d document) text() string { return strings.Join(d.lines, "") }

// span is a range of indexes of lines.
type span struct{ from, to int }

func isComment(line string) bool { return strings.HasPrefix(strings.TrimSpace(line), "#") }

func hasData(line string) bool {
	return !isComment(line) && !slices.Contains([]string{"", "---", "..."}, strings.TrimSpace(line))
}

// trimmed leaves out the comments and empty lines at the end of a span, which belong to what follows.
func (d document) trimmed(s span) span {
	for s.to > s.from && !hasData(d.lines[s.to-1]) {
		s.to--
	}
	return s
}

// indexOf returns the first line of a node. YAML also counts some characters of Unicode as line ends.
func (d document) indexOf(n *yaml.Node) int { return min(n.Line, len(d.lines)) - 1 }

// entry returns the lines of an entry, from its dash.
func (d document) entry(i int) span {
	dash := func(n *yaml.Node) int {
		at := d.indexOf(n)
		for at > 0 && !strings.HasPrefix(strings.TrimSpace(d.lines[at]), "-") {
			at--
		}
		return at
	}
	if i+1 < len(d.nodes) {
		return d.trimmed(span{dash(d.nodes[i]), dash(d.nodes[i+1])})
	}
	return d.trimmed(span{dash(d.nodes[i]), len(d.lines)})
}

// field is a key of an entry with its value.
type field struct {
	key, value *yaml.Node
	span
}

func (d document) fields(i int) (list []field) {
	end := d.entry(i).to
	for _, pair := range slices.Backward(slices.Collect(slices.Chunk(d.nodes[i].Content, 2))) {
		from := d.indexOf(pair[0])
		list, end = append(list, field{pair[0], pair[1], d.trimmed(span{from, max(from, end)})}), from
	}
	slices.Reverse(list)
	return list
}

func fieldOf(list []field, key string) *field {
	return xslices.Find(list, func(f *field) bool { return f.key.Value == key })
}

// commentOf returns the comment in a line, or "". Only the parser knows whether a # is within quotes.
func commentOf(line string, n *yaml.Node) (comment string) {
	line = strings.TrimSpace(line)
	if isComment(line) {
		return line
	} else if !strings.Contains(line, "#") {
		return ""
	}
	all := xslices.Map(n.Content, func(child *yaml.Node) string { return commentOf(line, child) })
	for _, text := range append(all, strings.Split(n.HeadComment+"\n"+n.LineComment+"\n"+n.FootComment, "\n")...) {
		if text = strings.TrimSpace(text); len(text) > len(comment) && strings.HasSuffix(line, text) {
			comment = text
		}
	}
	return comment
}

// edit replaces some lines. The new ones have no indentation yet.
type edit struct {
	span
	indent int
	lines  []string
}

// apply makes edits that do not overlap, and keeps the comments of the replaced lines. It fails unless the result has the entries want.
func (d document) apply(want List, edits ...edit) (document, error) {
	slices.SortStableFunc(edits, func(a, b edit) int { return cmp.Or(a.from-b.from, a.to-b.to) })
	parts, done := []string{}, 0
	for _, e := range edits {
		if e.from < done {
			return d, errLayout
		}
		parts, done = append(parts, d.lines[done:e.from]...), e.to
		comments := xslices.Map(d.lines[e.from:e.to], func(line string) string { return commentOf(line, d.root) })
		lines := xslices.Map(e.lines, func(line string) string { return strings.TrimSuffix(line, "\n") })
		if len(comments) > 0 && comments[0] != "" && len(lines) > 0 {
			lines[0], comments[0] = lines[0]+" "+comments[0], ""
		}
		for _, line := range append(xslices.Filter(comments, isComment), lines...) {
			if line != "" {
				parts = append(parts, strings.Repeat(" ", e.indent))
			}
			parts = append(parts, line, d.end)
		}
	}
	next, err := parse(strings.Join(append(parts, d.lines[done:]...), ""))
	if err != nil || encode(next.list) != encode(want) {
		return d, errLayout
	}
	return next, nil
}

var errLayout = errors.New("the edit does not fit the layout of the file")

func encode(list List) string {
	var b bytes.Buffer
	out := yaml.NewEncoder(&b)
	out.SetIndent(2)
	_ = errors.Join(out.Encode(list), out.Close()) // an entry has only texts and numbers
	return b.String()
}

// escaped matches how the encoder writes an emoji.
var escaped = regexp.MustCompile(`\\\\|\\U[0-9A-F]{8}`)

// render returns a document that has only some entries.
func render(list ...Entry) document {
	text := encode(list)
	d, err := parse(escaped.ReplaceAllStringFunc(text, func(escape string) string {
		code, err := strconv.ParseInt(escape[2:], 16, 32)
		if err != nil {
			return escape
		}
		return string(rune(code))
	}))
	if err != nil || encode(d.list) != text { // the backslash was a part of the text
		d, _ = parse(text)
	}
	return d
}

// indent returns that of the dashes of the entries.
func (d document) indent() int {
	if len(d.nodes) == 0 {
		return 0
	}
	return d.root.Content[0].Column - 1
}

// insert adds entries in the order of the trials and ids. So the order does not depend on that of the commands, and two branches
// seldom add at the same line.
func (d document) insert(entries List) (document, error) {
	if len(entries) == 0 {
		return d, nil
	}
	rank := func(e Entry) string { return e.Trial + "\x00" + cmp.Or(e.Label, e.ID()) }
	slices.SortStableFunc(entries, func(a, b Entry) int { return cmp.Compare(rank(a), rank(b)) })
	end := len(d.lines)
	if end > 0 && strings.TrimSpace(d.lines[end-1]) == "..." {
		end--
	}
	var want List
	var edits []edit
	i, needsGap := 0, end > 0 && strings.TrimSpace(d.lines[end-1]) != ""
	for _, e := range entries {
		for ; i < len(d.list) && rank(d.list[i]) <= rank(e); i++ {
			want = append(want, d.list[i])
		}
		at, lines := end, render(e).lines
		if k := slices.Index(lines, fmt.Sprintf("  version: %d\n", e.Version)); k >= 0 { // it must differ between entries; see Entry
			lines[k] = fmt.Sprintf("  version: %d # of %s\n", e.Version, cmp.Or(e.Label, e.ID()))
		}
		switch {
		case i < len(d.list):
			at, lines = d.headOf(i), append(lines, "")
		case needsGap:
			lines = slices.Insert(lines, 0, "")
		default:
			needsGap = true
		}
		want, edits = append(want, e), append(edits, edit{span{at, at}, d.indent(), lines})
	}
	return d.applyOrRewrite(append(want, d.list[i:]...), edits)
}

// headOf returns the first line of the comments about an entry. Those at the top are about the file.
func (d document) headOf(i int) int {
	dash := d.entry(i).from
	at := dash
	for at > 0 && isComment(d.lines[at-1]) && strings.IndexByte(d.lines[at-1], '#') <= d.indent() {
		at--
	}
	if at == 0 {
		return dash
	}
	return at
}

// applyOrRewrite writes all entries anew if an edit does not fit, as in a file with JSON.
func (d document) applyOrRewrite(want List, edits []edit) (document, error) {
	next, err := d.apply(want, edits...)
	if err == nil {
		return next, nil
	}
	all := d.trimmed(span{max(slices.IndexFunc(d.lines, hasData), 0), len(d.lines)})
	return d.apply(want, edit{all, 0, render(want...).lines})
}

// replace changes the entries that differ from want. It writes them anew only if their keys do not have their own lines.
func (d document) replace(want List) (document, error) {
	var ofKeys, ofEntries []edit
	for i, e := range want {
		if !reflect.DeepEqual(e, d.list[i]) {
			ofKeys, ofEntries = append(ofKeys, d.changes(i, e)...), append(ofEntries, edit{d.entry(i), d.indent(), render(e).lines})
		}
	}
	if len(ofEntries) == 0 {
		return d, nil
	}
	next, err := d.apply(want, ofKeys...)
	if err == nil {
		return next, nil
	}
	return d.applyOrRewrite(want, ofEntries)
}

// changes returns the edits of the keys in which an entry differs from e.
func (d document) changes(i int, e Entry) (edits []edit) {
	before, after := render(d.list[i]), render(e)
	own, indent := d.fields(i), d.nodes[i].Column-1
	at := d.entry(i).to
	for _, f := range after.fields(0) {
		old, lines := fieldOf(own, f.key.Value), after.linesOf(f.key.Value)
		switch {
		case slices.Equal(lines, before.linesOf(f.key.Value)):
		case old == nil:
			edits = append(edits, edit{span{at, at}, indent, lines})
		case f.value.Kind == yaml.SequenceNode && old.value.Kind == yaml.SequenceNode && (f.value.Style|old.value.Style)&yaml.FlowStyle == 0:
			edits = append(edits, d.newItems(old, f.value.Content, after)...)
		case old.from == d.entry(i).from:
			edits = append(edits, edit{old.span, d.indent(), append([]string{"- " + lines[0]}, after.lines[f.from+1:f.to]...)})
		default:
			edits = append(edits, edit{old.span, indent, lines})
		}
		if old != nil {
			at = old.to
		}
	}
	for _, old := range own {
		if before.linesOf(old.key.Value) != nil && after.linesOf(old.key.Value) == nil {
			edits = append(edits, edit{old.span, indent, nil})
		}
	}
	return edits
}

// linesOf returns the lines of a key in a rendered entry, without their indentation.
func (d document) linesOf(key string) []string {
	f := fieldOf(d.fields(0), key)
	if f == nil {
		return nil
	}
	return xslices.Map(d.lines[f.from:f.to], func(line string) string { return line[min(len("- "), len(line)):] })
}

// newItems returns the edits that add to a list the items of a rendered one that it lacks.
func (d document) newItems(old *field, items []*yaml.Node, from document) (edits []edit) {
	at := old.from + 1
	for _, item := range items {
		k := slices.IndexFunc(old.value.Content, func(n *yaml.Node) bool { return n.Value == item.Value })
		if k >= 0 {
			at = d.indexOf(old.value.Content[k]) + 1
		} else {
			edits = append(edits, edit{span{at, at}, old.value.Column - 1, []string{strings.TrimSpace(from.lines[from.indexOf(item)])}})
		}
	}
	return edits
}
