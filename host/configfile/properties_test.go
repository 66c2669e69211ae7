package configfile

import (
	"testing"

	"github.com/magiconair/properties"
)

func TestPropertiesAreReadHoweverTheyWereSaved(t *testing.T) {
	for name, data := range map[string]string{
		"ISO 8859-1, as in Java": "a=\\\r\n \xf6\r\n",
		"byte order mark":        "\ufeffa=\\u00f6",
		"UTF-8 with a mark":      "\ufeffa=ö",
		"UTF-16":                 "\xff\xfea\x00=\x00\xf6\x00\r\x00\n\x00",
	} {
		if set, err := parse(name, []byte(data), properties.ISO_8859_1); err != nil || len(set) != 1 || set["a"] != "ö" {
			t.Errorf("%s: %q, %v", name, set, err)
		}
	}
}

func TestAProviderRefusesAFileThatIsNotUTF8(t *testing.T) {
	if set, err := parse("secrets", []byte("a=\xf6"), properties.UTF8); err == nil {
		t.Errorf("it was read as %q", set)
	}
}
