// Package kubeyaml parses the files that kubectl accepts, and recognizes templates that a tool must render first.
//
// Not here: what the resources mean (sim/strimzi, sim/service/spec).
package kubeyaml

import (
	"errors"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"

	"trial/internal/file/yamlfile"
)

// MostValues keeps the parser below 1 GB of memory. It needs about 200 bytes for each value and comment.
const MostValues = 1_500_000

// Values estimates the number of values and comments of a text by its punctuation.
func Values(text string) (n int) {
	for i := range len(text) {
		switch text[i] {
		case ':', ',', '[', '{', '?', '#':
			n++
		case '-':
			if i+1 < len(text) && (text[i+1] <= ' ' || text[i+1] > '~') { // white space, also that of Unicode
				n++
			}
		}
	}
	return n
}

// Documents returns the JSON objects of a text, or else its YAML documents before the first syntax error. Like kubectl it accepts
// a comment that is not UTF-8. It refuses such a key or value, which kubectl would change.
func Documents(text string) ([]*yaml.Node, error) {
	valid := strings.ToValidUTF8(text, "\ufffd")
	docs, err := parse(valid)
	if valid != text && slices.ContainsFunc(docs, hasReplacement) {
		return nil, errors.New("a key or a value is not UTF-8")
	}
	return docs, err
}

func hasReplacement(n *yaml.Node) bool {
	return strings.Contains(n.Value, "\ufffd") || slices.ContainsFunc(n.Content, hasReplacement)
}

func parse(text string) (docs []*yaml.Node, err error) {
	if objects, isJSON := jsonValues(text); isJSON {
		return objects, nil
	}
	all, err := yamlfile.Documents(text)
	for _, doc := range all {
		docs = append(docs, doc.Content...)
	}
	return docs, err
}

// Mistake says why a text is not valid YAML.
type Mistake struct {
	Line     int // 0 if it is not known
	Reason   string
	Template bool // the text must be rendered
}

// Explain describes an error of Documents. Unlike yamlfile.Explain, it knows templates. use is as for Advice.
func Explain(text string, err error, use string) Mistake {
	n := 0
	for line := range strings.Lines(text) {
		n++
		if hasAction(line) && Advice(line, use) != "" {
			return Mistake{n, Advice(line, use), true}
		}
	}
	e := yamlfile.Explain(text, err)
	return Mistake{Line: e.Line, Reason: e.Reason}
}

var quantityForm = regexp.MustCompile(`^(\d*\.?\d+(?:[eE]\+?\d{1,2})?)(?:m|([kKMGTPE])(i?))?$`)

// Quantity returns the value of a quantity, such as 100Gi, or 0 if it is none.
func Quantity(s string) float64 {
	m := quantityForm.FindStringSubmatch(s)
	if m == nil {
		return 0
	}
	n, _ := strconv.ParseFloat(m[1], 64) // the form is that of a number
	if strings.HasSuffix(s, "m") {
		return n / 1000
	}
	base := 1000.0
	if m[3] != "" {
		base = 1024
	}
	return n * math.Pow(base, map[string]float64{"k": 1, "K": 1, "M": 2, "G": 3, "T": 4, "P": 5, "E": 6}[m[2]])
}
