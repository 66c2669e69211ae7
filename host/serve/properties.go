package serve

import (
	"bytes"
	"fmt"
	"os"

	"github.com/magiconair/properties"
)

// ReadProperties reads a server.properties in Java's syntax, as Kafka does (Utils.loadProps). It
// skips a byte order mark, which some editors add.
func ReadProperties(path string) (map[string]string, error) {
	data, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	if bytes.HasPrefix(data, []byte("\xff\xfe")) || bytes.HasPrefix(data, []byte("\xfe\xff")) || bytes.IndexByte(data[:min(len(data), 2)], 0) >= 0 {
		return nil, fmt.Errorf("%s is a file in UTF-16: save it as UTF-8", path)
	}
	for _, end := range []string{"\r\n", "\r"} { // after a backslash the library accepts only \n
		data = bytes.ReplaceAll(data, []byte(end), []byte("\n"))
	}
	data = append(data, '\n') // a backslash may be the last character
	loader := properties.Loader{Encoding: properties.ISO_8859_1, DisableExpansion: true}
	p, err := loader.LoadBytes(bytes.TrimPrefix(data, []byte("\ufeff")))
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	if p.Len() == 0 {
		return nil, fmt.Errorf("%s has no configs", path)
	}
	set := map[string]string{}
	for _, name := range p.Keys() {
		set[name], _ = p.Get(name)
	}
	if err := (&Config{Own: set}).checkPlaceholders(); err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return set, nil
}
