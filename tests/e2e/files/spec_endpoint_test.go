package files

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"trial/sim/service/spec"
)

func TestACallGetsTheResponseThatFitsBest(t *testing.T) {
	const endpoint = `endpoint: {responses: {/stock: 200 false, GET /items: 404, /items: {status: 201, body: {cost: $5}}, /items/*/price: {body: 404}}}`
	for name, text := range map[string]string{
		"trial.yaml":   "services: {app: {command: sh}}\n" + endpoint,
		"compose.yaml": "services: {app: {image: shop}}\nx-trial:\n  " + endpoint,
	} {
		file := filepath.Join(t.TempDir(), name)
		err := os.WriteFile(file, []byte(text), 0o666)
		if err != nil {
			t.Fatal(err)
		}
		s, err := spec.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		err = (&spec.Flags{Responses: []string{"/stock=200 true", "/stock/a%20b=409 a=b, c", "/soap=200 <done/>"}}).Apply(s)
		if err != nil {
			t.Fatal(err)
		}
		for call, want := range map[string]string{
			"GET /":              `200|{"ok":true}|application/json`,
			"GET /stock/7":       "200|true|application/json",
			"GET /stock/a b":     "409|a=b, c|text/plain; charset=utf-8",
			"GET /items/7":       "404||",
			"PUT /items/7":       `201|{"cost":"$5"}|application/json`,
			"GET /items/7/price": "200|404|application/json",
			"POST /soap":         "200|<done/>|text/xml; charset=utf-8",
		} {
			method, path, _ := strings.Cut(call, " ")
			r := s.ResponseTo(method, path)
			if got := fmt.Sprintf("%d|%s|%s", r.Status, r.Body, r.ContentType()); got != want {
				t.Errorf("%s: %s gets %s, want %s", name, call, got, want)
			}
		}
	}
}

func TestAWrongResponseIsRefused(t *testing.T) {
	for text, want := range map[string]string{
		"/a": "as in '/stock=200 true'", "a=200": "path prefix", "/a?b=c=200": "without a query", "/a/{id}=200": "/items/*/price",
		"/a=true": "needs a status", "/a=302": "needs a status", "/a=2000": "needs a status", "/a=204 x": "no body", "/%=200": "%25",
		"PSOT /a=500": "not a known HTTP method",
	} {
		err := (&spec.Flags{Responses: []string{text}}).Apply(new(spec.Spec))
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %q", text, err, want)
		}
	}
}
