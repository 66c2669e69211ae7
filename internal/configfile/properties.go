// Package configfile reads the configs with which a node starts: properties files, and the values of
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
	"bytes"
	"fmt"
	"os"

	"github.com/magiconair/properties"
)

// Read reads a server.properties in Java's syntax, as Kafka does (Utils.loadProps).
func Read(path string) (map[string]string, error) {
	data, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	set, err := parse(path, data, properties.ISO_8859_1)
	if err == nil && len(set) == 0 {
		return nil, fmt.Errorf("%s has no configs", path)
	}
	return set, err
}

// parse parses the content of a properties file. It skips a byte order mark, which some editors add.
func parse(path string, data []byte, encoding properties.Encoding) (map[string]string, error) {
	if bytes.HasPrefix(data, []byte("\xff\xfe")) || bytes.HasPrefix(data, []byte("\xfe\xff")) || bytes.IndexByte(data[:min(len(data), 2)], 0) >= 0 {
		return nil, fmt.Errorf("%s is a file in UTF-16: save it as UTF-8", path)
	}
	for _, end := range []string{"\r\n", "\r"} { // after a backslash the library accepts only \n
		data = bytes.ReplaceAll(data, []byte(end), []byte("\n"))
	}
	data = append(data, '\n') // a backslash may be the last character
	loader := properties.Loader{Encoding: encoding, DisableExpansion: true}
	p, err := loader.LoadBytes(bytes.TrimPrefix(data, []byte("\ufeff")))
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return p.Map(), nil
}
