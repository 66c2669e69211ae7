package sasl

import (
	"maps"
	"strings"
	"testing"
)

var jaasCases = []struct {
	text    string
	options map[string]string
	err     string
}{
	{text: `a.B required;`, options: map[string]string{}},
	{text: `a.B Optional user="x y" password='a"b;c=d' ;`, options: map[string]string{"user": "x y", "password": `a"b;c=d`}},
	{text: "a.B required\r\n\tuser = \"x\" // one\n /* two; */ \"user_a@b\"=hunter2-_$;\n", options: map[string]string{"user": "x", "user_a@b": "hunter2-_$"}},
	{text: `a.B required p="\\\"\n\101\477\q" e="" u="http://h/ü";`, options: map[string]string{"p": "\\\"\nA'7q", "e": "", "u": "http://h/ü"}},
	{text: `a.B required password="hunter2"`, err: "write a login module"},
	{text: `a.B required password="hunter2;`, err: "no end"},
	{text: `a.B password="hunter2";`, err: "there must be required"},
	{text: `a.B required hunter2;`, err: `name="value"`},
	{text: `a.B required password=;`, err: `name="value"`},
	{text: `a.B required a="b"="hunter2";`, err: `name="value"`},
	{text: `a.B required; c.D required password="hunter2";`, err: "only one"},
	{text: ``, err: "write a login module"},
}

func TestJAASConfigs(t *testing.T) {
	for _, c := range jaasCases {
		j, err := ParseJAAS(c.text)
		if c.err == "" && (err != nil || j.Class != "a.B" || !maps.Equal(j.Options, c.options)) {
			t.Errorf("%s: %q, %v", c.text, j, err)
		}
		if c.err != "" && (err == nil || !strings.Contains(err.Error(), c.err) || strings.Contains(err.Error(), "hunter2")) {
			t.Errorf("%s: %v, want %q", c.text, err, c.err)
		}
	}
}
