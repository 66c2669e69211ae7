// Package pagetest (internal) reads the data of a page for tests.
//
// Not here: tests in a browser (tests/platforms/browsers).
package pagetest

import (
	"compress/gzip"
	"encoding/base64"
	"encoding/json"
	"os"
	"strings"
	"testing"
)

// Read returns the data in the file of a page. It needs no browser.
func Read[Doc any](t testing.TB, file string) Doc {
	t.Helper()
	html, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	_, data, _ := strings.Cut(string(html), `id="data">`)
	data, _, _ = strings.Cut(data, "<")
	return Unpack[Doc](t, data)
}

// Unpack returns the value of compressed data, such as a timeline in a report.
func Unpack[Doc any](t testing.TB, data string) (d Doc) {
	t.Helper()
	text, err := gzip.NewReader(base64.NewDecoder(base64.StdEncoding, strings.NewReader(data)))
	if err == nil {
		err = json.NewDecoder(text).Decode(&d)
	}
	if err != nil {
		t.Fatalf("the data of a page: %v", err)
	}
	return d
}
