package files

import (
	"encoding/json"
	"fmt"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/sr"

	"trial/sim/service/formats"
)

// generated returns the generated record of a schema as JSON. The first file is the schema.
func generated(t *testing.T, namesAndTexts ...string) (string, error) {
	dir := t.TempDir()
	for i := 0; i < len(namesAndTexts); i += 2 {
		err := os.WriteFile(filepath.Join(dir, namesAndTexts[i]), []byte(namesAndTexts[i+1]), 0o666)
		if err != nil {
			t.Fatal(err)
		}
	}
	s, err := formats.Read(filepath.Join(dir, namesAndTexts[0]), "")
	if err != nil {
		return "", err
	}
	r := formats.NewRegistry()
	id, err := r.Add("orders-value", s)
	if err != nil {
		return "", err
	}
	data, err := s.Encode(id, "", recordSample)
	if err != nil {
		return "", err
	}
	return r.Decode(string(data)), nil
}

const commented = `/* A licence, with "quotes
 * and // slashes. */
{"type": "record", "name": "Order", "doc": "see \"http://wiki\" /* here */", "fields": [
  {"name": "id", "type": "string"}, // the key, too
  {"name": "cents", /**/ "type": "long"}
]} // the end`

func TestOrdinarySchemasAreRead(t *testing.T) {
	var wide []byte
	for _, b := range []byte(commented) {
		wide = append(wide, b, 0)
	}
	const order = `{"cents":123,"id":"rec-7"}`
	for name, c := range map[string][2]string{
		"comments.avsc": {commented, order},
		"windows.AVSC":  {"\ufeff" + strings.ReplaceAll(commented, "\n", "\r\n"), order},
		"wide.avsc":     {"\xff\xfe" + string(wide), order},
		"avro.json":     {commented, order},
		"comments.JSON": {`{"$id": "http://shop/order", /* always */ "const": 1}`, "1"},
		"windows.proto": {"\ufeff// A licence.\r\nsyntax = \"proto3\";\r\nmessage A { string id = 1; }", `{"id":"rec-7"}`},

		// These contain themselves, and have an end.
		"tree.avsc": {`{"type": "record", "name": "A", "fields": [{"name": "l", "type": ["A", "int"]}, {"name": "r", "type": ["A", "int"]}]}`, `{"l":123,"r":123}`},
		"tree.json": {`{"oneOf": [{"required": ["l", "r"], "type": "object", "properties": {"l": {"$ref": "#"}, "r": {"$ref": "#"}}}, {"type": "integer"}]}`, `"r":123`},
		"list.json": {`{"type": ["object", "null"], "required": ["next"], "properties": {"next": {"$ref": "#"}}}`, `{"next":null}`},
	} {
		if got, err := generated(t, name, c[0]); err != nil || !strings.Contains(got, c[1]) {
			t.Errorf("%s: %.200s, %v", name, got, err)
		}
	}
}

func TestTheRegistryHasNoComments(t *testing.T) {
	r, w := formats.NewRegistry(), httptest.NewRecorder()
	err := r.AddText("orders-value", "order.avsc", commented)
	r.ServeHTTP(w, httptest.NewRequest("GET", "/subjects/orders-value/versions/1", nil))
	var s sr.Schema
	_ = json.Unmarshal(w.Body.Bytes(), &s)
	if err != nil || !json.Valid([]byte(s.Schema)) || !strings.Contains(s.Schema, `\"http://wiki\" /* here */`) {
		t.Errorf("%v: %s", err, s.Schema)
	}
}

func TestAMistakeInASchemaHasItsLine(t *testing.T) {
	_, err := generated(t, "order.avsc", strings.Replace(commented, `"long"}`, `"long",}`, 1))
	if err == nil || !strings.Contains(err.Error(), "line 5") {
		t.Error(err)
	}
}

// levels repeats a format with the numbers of 60 levels and of their next ones.
func levels(format string) string {
	var b strings.Builder
	for i := range 60 {
		fmt.Fprintf(&b, format, i, i+1)
	}
	return b.String()
}

func TestSchemasWithoutAnEndAreRefused(t *testing.T) {
	doubling := func(level string) string {
		level = strings.ReplaceAll(level, "NEXT", `{"$ref": "#/$defs/%[2]d"}`)
		return `{"$ref": "#/$defs/0", "$defs": {` + levels(`"%[1]d": `+level+`,`) + `"60": {"type": "integer"}}}`
	}
	var fields string
	for i := range 200 {
		fields += fmt.Sprintf("A a%d = %[1]d;", i+1)
	}
	avroLevels := `{"type": "fixed", "name": "R60", "size": 100000}`
	for i := 59; i >= 0; i-- {
		avroLevels = fmt.Sprintf(`{"type": "record", "name": "R%d", "fields": [{"name": "a", "type": %s}, {"name": "b", "type": "R%d"}]}`, i, avroLevels, i+1)
	}
	const endless, tooLarge, costly = "nested too deeply", "more than a million values", "more than a million schemas"
	for name, c := range map[string]struct{ text, want string }{
		"tree.json":    {`{"required": ["l", "r"], "properties": {"l": {"$ref": "#"}, "r": {"$ref": "#"}}}`, endless},
		"itself.json":  {`{"allOf": [{"$ref": "#"}, {"$ref": "#"}]}`, endless},
		"lists.json":   {`{"type": "array", "minItems": 2, "items": {"$ref": "#"}}`, endless},
		"items.json":   {`{"type": "array", "minItems": 2000000000}`, tooLarge},
		"length.json":  {`{"type": "string", "minLength": 2000000000}`, tooLarge},
		"product.json": {`{"type": "array", "minItems": 900000, "items": {"type": "string", "minLength": 900000}}`, tooLarge},
		"all.json":     {doubling(`{"allOf": [NEXT, NEXT]}`), endless},
		"not.json":     {doubling(`{"not": NEXT, "if": NEXT}`), costly},
		"tree.avsc":    {`{"type": "record", "name": "A", "fields": [{"name": "l", "type": ["A"]}, {"name": "r", "type": "A"}]}`, endless},
		"fixed.avsc":   {`{"type": "fixed", "name": "A", "size": 2000000000}`, tooLarge},
		"levels.avsc":  {avroLevels, tooLarge},
		"wide.proto":   {`syntax = "proto3"; message A {` + fields + `}`, tooLarge},
	} {
		if _, err := generated(t, name, c.text); !strings.Contains(fmt.Sprint(err), c.want) {
			t.Errorf("%s: %.200v", name, err)
		}
	}
}

// Each file imports both files of the next level, so there are 2^60 paths to the last ones.
func TestEachImportIsReadOnce(t *testing.T) {
	const head = `syntax = "proto3";`
	imports := func(level int) string {
		return fmt.Sprintf(`%s import "a%d.proto"; import "b%[2]d.proto";`, head, level)
	}
	files := []string{"order.proto", imports(0) + "message A { string id = 1; }", "a60.proto", head, "b60.proto", head}
	for i := range 60 {
		files = append(files, fmt.Sprintf("a%d.proto", i), imports(i+1), fmt.Sprintf("b%d.proto", i), imports(i+1))
	}
	if got, err := generated(t, files...); got != `{"id":"rec-7"}` || err != nil {
		t.Errorf("%q, %v", got, err)
	}
	_, err := generated(t, "a0.proto", imports(0), "b0.proto", head)
	if err == nil || !strings.Contains(err.Error(), "cycle") {
		t.Errorf("a file that imports itself: %v", err)
	}
}
