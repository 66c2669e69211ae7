package verdict

import "fmt"

// Note is a remark that does not affect the verdict.
type Note struct {
	// Code identifies the kind of note in JSON. Unlike Text, it must not change between releases.
	Code string `json:"code"`
	Text string `json:"text"`
	// Verbose marks a note that the user cannot act on. Only a verbose report prints it.
	Verbose bool `json:"verbose,omitempty"`
}

// Notef returns a note that the user can act on.
func Notef(code, format string, args ...any) Note {
	return Note{Code: code, Text: fmt.Sprintf(format, args...)}
}

// Detailf returns a note that only a verbose report prints.
func Detailf(code, format string, args ...any) Note {
	return Note{Code: code, Text: fmt.Sprintf(format, args...), Verbose: true}
}

// Each returns a note like n for each text that is not empty.
func (n Note) Each(texts ...string) (list []Note) {
	for _, text := range texts {
		if n.Text = text; text != "" {
			list = append(list, n)
		}
	}
	return list
}
