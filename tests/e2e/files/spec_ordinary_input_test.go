package files

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"trial/internal/data/xslices"
	"trial/sim/service"
	"trial/sim/service/promise"
	"trial/sim/service/spec"
)

// completeLoad completes a file with a load and further keys.
func completeLoad(t *testing.T, keys string, files ...string) (*spec.Spec, error) {
	self, _ := os.Executable()
	s, err := readTrial(t, "services: {app: {port: 80, command: ['"+self+"']}}\npromises: [once: {topic: out}]\nload: "+keys, files...)
	if err != nil {
		return nil, err
	}
	return s, s.Complete()
}

func TestIDsHaveTheirLengthAndNeverRepeat(t *testing.T) {
	s, err := completeLoad(t, `{topic: in, key: {{hex:8}}, value: {a: "ORD-{{n:06}}", b: {{n: 8}}, c: "{{ hex:64 }}", d: x}}`)
	if err != nil {
		t.Fatal(err)
	}
	l, seen := s.Loads[0], map[string]bool{}
	form := regexp.MustCompile(`^[a-f]\d[\da-f]{6}{"a":"ORD-\d{6}","b":"\d{8}","c":"[\da-f]{64}",`)
	for n := range 1000 {
		x := l.Record(n, n, spec.DefaultDate)
		if !form.MatchString(x.Key.Text+x.Value.Text) || seen[x.Key.Text] {
			t.Fatal(shown(x))
		}
		seen[x.Key.Text] = true
	}
	varied := xslices.Union(xslices.Map(s.Variations(), func(x service.Input) string { return x.Field }))
	if slices.Sort(varied); !slices.Equal(varied, []string{service.Timestamp, "d"}) {
		t.Errorf("situations vary the fields %q", varied)
	}
}

func TestAPlaceholderWithAnUnknownFormatIsNotSentSilently(t *testing.T) {
	for _, p := range []string{"{{uuid|hex}}", "{{n:08d}}", "{{n:+8}}", "{{id:8}}", "{{hex:2}}", "{{n:999}}", "{{random(1,9)}}"} {
		for _, load := range []string{`{topic: in, key: "%s"}`, `{topic: in, headers: {a: "%s"}}`, `{request: "POST /%s"}`, `{command: [sh, "%s"]}`} {
			_, err := completeLoad(t, fmt.Sprintf(load, p))
			if err == nil || !strings.Contains(err.Error(), "no placeholder "+p) {
				t.Errorf("%s in %s: %v", p, load, err)
			}
		}
		_, remarks, err := loadOf(t, `"`+p+`"`)
		if err != nil || len(remarks) != 1 {
			t.Errorf("%s in a file: %v, %q", p, err, remarks)
		}
	}
}

func TestWithoutARegistryRecordsArePlain(t *testing.T) {
	// In both records the byte after the id is the digit 2.
	for _, c := range []struct{ file, schema, sent string }{
		{"a.proto", `syntax = "proto3"; message A { string id = 1; string n = 6; }`, "\n\x05rec-12\x19"},
		{"a.avsc", `{"type":"record","name":"A","fields":[{"name":"id","type":"string"},{"name":"n","type":"string"}]}`, "\nrec-12"},
	} {
		long := strings.Repeat("x", 25)
		keys := fmt.Sprintf("{topic: in, schema: %s, value: {id: {{id}}, n: %s}}\nschema_registry: false\ntopics: {out: {schema: %[1]s}}", c.file, long)
		s, err := completeLoad(t, keys, c.file, c.schema)
		if err != nil {
			t.Fatal(err)
		}
		x, err := s.Loads[0].Encoded(s.Loads[0].Record(0, 1, spec.DefaultDate), 0, 1, spec.DefaultDate)
		sent, asJSON := x.Value.Text, `{"id":"rec-1","n":"`+long+`"}`
		if err != nil || sent != c.sent+long || s.Registry {
			t.Errorf("%s: %q, %v, registry: %t", c.file, sent, err, s.Registry)
		}
		for topic, want := range map[string]string{"in": asJSON, "out": asJSON, "other": sent} {
			if got := s.DecodePlain(promise.Record{Topic: topic, Value: sent}).Value; got != want {
				t.Errorf("%s in %s: %q", c.file, topic, got)
			}
		}
		for _, known := range [][]string{{"rec-1", "rec-12"}, nil} {
			got := s.PlainStrings(sent, func(id string) bool { return slices.Contains(known, id) })
			if len(got) == 0 || got[0] != "rec-1" {
				t.Errorf("%s has the strings %q", c.file, got)
			}
		}
	}
}

func TestTheNoteAboutAManifestIsShort(t *testing.T) {
	manifest := "kind: Deployment\nmetadata: {name: app}\nspec:\n template:\n  spec:\n   containers:\n   - name: app\n"
	for i := range 1000 {
		manifest += fmt.Sprintf("     k%d: 1\n", i)
	}
	_, notes := readService(t, "command: app\nmanifest: k8s.yaml", "k8s.yaml", manifest)
	if len(notes) != 1 || !strings.HasSuffix(notes[0], "k49 and more") {
		t.Errorf("%.500q", notes)
	}
}
