// Package yamlfile reads the YAML files of users, so that all have the same limits, and the same message for the same mistake.
//
// Not here: encodings and line ends (internal/file/textfile), the templates of Kubernetes tools (internal/file/kubeyaml), and the meaning of keys.
package yamlfile

import (
	"errors"
	"fmt"
	"io"
	"strings"

	"go.yaml.in/yaml/v3"

	"trial/internal/file/textfile"
)

// MostBytes limits a file with one document.
const MostBytes = textfile.MiB

// Error says what is wrong with a text.
type Error struct {
	Line   int // 0 if it is not known
	Reason string
}

func (e *Error) Error() string { return fmt.Sprintf("line %d: %s", max(e.Line, 1), e.Reason) }

func errorAt(n *yaml.Node, format string, args ...any) error {
	return &Error{n.Line, fmt.Sprintf(format, args...)}
}

// In adds the name of a file to an error. One with a line gets the form that editors can open.
func In(file string, err error) error {
	if e, is := errors.AsType[*Error](err); is {
		return fmt.Errorf("%s:%d: %s", file, max(e.Line, 1), e.Reason)
	}
	return fmt.Errorf("%s: %w", file, err)
}

// Documents returns those of a text before its first syntax error. Explain describes that error.
func Documents(text string) (docs []*yaml.Node, err error) {
	for decoder := yaml.NewDecoder(strings.NewReader(text)); ; {
		doc := new(yaml.Node)
		err := decoder.Decode(doc)
		if errors.Is(err, io.EOF) {
			return docs, nil
		} else if err != nil {
			return docs, err
		}
		docs = append(docs, doc)
	}
}

// Parse returns the only document of a file. That of an empty file has no content.
func Parse(data string) (*yaml.Node, error) {
	text, err := textfile.CheckedText(data)
	if err != nil {
		return nil, err
	}
	if e := conflict.find(text); e != nil { // YAML may take a marker for a text
		return nil, e
	}
	docs, err := Documents(text)
	if err != nil {
		return nil, Explain(text, err)
	}
	only := new(yaml.Node)
	for _, doc := range docs {
		switch {
		case len(doc.Content) == 0 || isNull(doc.Content[0]):
		case len(only.Content) > 0:
			return nil, errorAt(doc.Content[0], "a second document begins here; remove the --- before it, and write all in one")
		default:
			only = doc
		}
	}
	c := checker{lines: strings.Split(text, "\n"), sizes: map[*yaml.Node]int{}}
	_, err = c.check(only, false)
	return only, err
}

func isNull(n *yaml.Node) bool { return n.ShortTag() == "!!null" }
