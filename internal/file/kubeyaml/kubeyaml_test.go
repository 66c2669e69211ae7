package kubeyaml

import (
	"strings"
	"testing"
)

func TestQuantitiesOfKubernetes(t *testing.T) {
	for text, want := range map[string]float64{ // unordered: separate cases
		"1Ki": 1024, "1.5Ti": 1.5 * (1 << 40), "500M": 5e8, "1e9": 1e9, "123": 123, "1288490188800m": 1288490188.8, "100GB": 0, "": 0,
	} {
		if got := Quantity(text); got != want {
			t.Errorf("%q: %v, want %v", text, got, want)
		}
	}
}

func TestDocumentsOfYAMLAndJSON(t *testing.T) {
	for _, text := range []string{"kind: A\n---\n# caf\xe9\nkind: B\n", `{"kind": "A"} {"kind": "B"}`} {
		docs, err := Documents(text)
		if err != nil || len(docs) != 2 || docs[1].Content[1].Value != "B" {
			t.Errorf("%q: %d documents, %v", text, len(docs), err)
		}
	}
}

func TestExplainNamesTheLineAndTheTool(t *testing.T) {
	for _, c := range []struct {
		text, want string
		line       int
	}{{"a: 1\n{{- if .Values.b }}\nb: 2\n", "helm template NAME CHART > out", 2}, {"a:\n  b: 1\n\tc: 2\n", "a tab", 3}, {"a: 1\nb: c: d\n", "not valid YAML", 2},
		{"a: 1\nb: [caf\xe9]\n", "UTF-8", 2}, {"{\n\"a\": \"caf\xe9\"}", "UTF-8", 2}} {
		_, err := Documents(c.text)
		if m := Explain(c.text, err, "> out"); m.Line != c.line || !strings.Contains(m.Reason, c.want) {
			t.Errorf("%q: %+v", c.text, m)
		}
	}
}
