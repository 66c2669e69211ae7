package yamlfile_test

import (
	"strings"
	"testing"

	"trial/internal/file/yamlfile"
)

type sample struct {
	Name  string   `yaml:"name"`
	Count int32    `yaml:"count"`
	Parts []sample `yaml:"parts"`
}

func TestSavedFormsAreRead(t *testing.T) {
	for _, text := range []string{"\ufeffcount: 3\r\n", `{"count": "3"}`, "---\n---\ncount: 3\n---\n", "parts: [&a {count: 3}]\n<<: [*a]",
		"count: 3\nname: note:\u00a0text", "count: 3\nname: |\n  a:\u00a0b\n  \tc"} {
		var got sample
		_, err := yamlfile.Decode(text, &got)
		if err != nil || got.Count != 3 {
			t.Errorf("%q: %+v, %v", text, got, err)
		}
	}
}

func TestAnErrorNamesItsLineAndItsCause(t *testing.T) {
	for _, c := range [][2]string{
		{"name:\u00a0a\ncount: 1", "f:1: there is a no-break space"},
		{"parts:\n- count:\u00a01", "f:2: there is a no-break space"},
		{"parts:\n\t- {}", "f:2: there is a tab"},
		{"# a\u00a0b\nname: a: b", "f:2: this is not valid YAML"},
		{"count: 1\nname: caf\xe9", "f:2: there is a character in an old encoding"},
		{"count: 1\n\x1a", "f:2: there is a control character"},
		{"name: “a: b”", "f:1: there are typographic quotes"},
		{"name: a\n---\ncount: 1", "f:3: a second document"},
		{"name: a\nname: b", "f:2: name appears twice"},
		{strings.Repeat("name: a\n", 4000), "name appears twice"},
		{"parts: &a [{parts: *a}]", "f:1: aliases expand"},
		{"parts: [{cont: 1}]", "f:1: an entry has no field cont; did you mean count?"},
		{"count: many", `f:1: "many" is no number`},
		{"name: {{.Host}}", "put text in quotes"},
		{"parts: a", "a list belongs here"},
	} {
		_, err := yamlfile.Decode(c[0], new(sample))
		if err == nil || !strings.Contains(yamlfile.In("f", err).Error(), c[1]) {
			t.Errorf("%.40q: %v, want %q", c[0], err, c[1])
		}
	}
}
