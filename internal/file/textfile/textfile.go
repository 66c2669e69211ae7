// Package textfile reads text files as different editors and operating systems save them.
//
// # Invariants
//
//   - a file in UTF-8 without byte order mark and with line feeds is returned unchanged
//   - bytes that are not UTF-8 are kept or refused, never replaced
//   - lines keep their numbers
//
// Not here: the meaning of the lines (the callers).
package textfile

import (
	"fmt"
	"io"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// decoder removes a byte order mark, and converts the UTF-16 that it announces. Windows PowerShell writes that when output is
// redirected to a file.
func decoder() transform.Transformer { return unicode.BOMOverride(transform.Nop) }

// NewReader decodes a stream.
func NewReader(r io.Reader) io.Reader { return transform.NewReader(r, decoder()) }

// NewUTF8Reader decodes a stream, and fails at the first byte that is not UTF-8.
func NewUTF8Reader(r io.Reader) io.Reader {
	return transform.NewReader(NewReader(r), encoding.UTF8Validator)
}

// Decode decodes the content of a file, and keeps its line endings.
func Decode(data string) string {
	text, _, _ := transform.String(decoder(), data) // this decoder has no errors
	return text
}

// Text is Decode with line feeds at the ends of lines. Files that were joined by cat have a byte order mark in a later line, which
// a parser would take for a part of a key.
func Text(data string) string {
	text := Decode(data)
	for _, end := range []string{"\r\n", "\r", "\n\ufeff"} {
		text = strings.ReplaceAll(text, end, "\n")
	}
	return text
}

// CheckedText is Text, but refuses binary data, and UTF-16 that is damaged or has no byte order mark.
func CheckedText(data string) (string, error) {
	const replacement = string(utf8.RuneError)
	text := Text(data)
	if before, _, found := strings.Cut(text, "\x00"); found {
		return "", wrongLine(before, "has a NUL byte, as in binary data or in UTF-16 without a byte order mark")
	}
	if before, _, found := strings.Cut(text, replacement); found && !strings.Contains(data, replacement) {
		return "", wrongLine(before, "has a damaged UTF-16 character")
	}
	return text, nil
}

// UTF8 is CheckedText, but also refuses bytes that are not UTF-8. It is for parsers that would replace them, such as encoding/json.
func UTF8(data string) (string, error) {
	text, err := CheckedText(data)
	if err != nil {
		return "", err
	}
	if _, n, err := transform.String(encoding.UTF8Validator, text); err != nil {
		return "", wrongLine(text[:n], "has a character in an old encoding")
	}
	return text, nil
}

func wrongLine(before, why string) error {
	return fmt.Errorf("line %d %s; save the file as UTF-8", 1+strings.Count(before, "\n"), why)
}
