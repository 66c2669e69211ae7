// Package configfile (internal) reads the configs with which a node starts: properties files, and the values of
// Kafka's config providers.
//
// # Invariants
//
//   - a value from a provider is never searched for placeholders
//   - errors and warnings contain no value of a config or a provider
//
// Not here: the meaning of configs (host/serve). Values that clients send never get here.
package configfile

import (
	"fmt"

	"github.com/magiconair/properties"

	"trial/internal/file/textfile"
)

// Read reads a server.properties in Java's syntax, as Kafka does (Utils.loadProps).
func Read(path string) (map[string]string, error) {
	data, err := textfile.ReadSmall(path)
	if err != nil {
		return nil, err
	}
	set, err := parse(path, data, properties.ISO_8859_1)
	if err == nil && len(set) == 0 {
		return nil, fmt.Errorf("%s has no configs", path)
	}
	return set, err
}

// parse parses the content of a properties file. Unlike Java, it accepts a byte order mark, which overrides the encoding.
func parse(path string, data []byte, encoding properties.Encoding) (map[string]string, error) {
	decode := textfile.CheckedText
	if hasMark := textfile.Decode(string(data)) != string(data); hasMark || encoding == properties.UTF8 {
		decode, encoding = textfile.UTF8, properties.UTF8
	}
	text, err := decode(string(data))
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	loader := properties.Loader{Encoding: encoding, DisableExpansion: true}
	p, err := loader.LoadBytes([]byte(text + "\n")) // a backslash may be the last character
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return p.Map(), nil
}
