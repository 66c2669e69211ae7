package page

import (
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

func TestBuiltPagesBelongToTheSources(t *testing.T) {
	for _, page := range []string{"report", "timeline", "live", "cluster"} {
		want, err := os.ReadFile("dist/" + page + ".sources")
		if err != nil {
			t.Fatal(err)
		}
		if got := sourcesOf(t, page); got != strings.TrimSpace(string(want)) {
			t.Errorf("dist/%s.html is out of date: run `npm ci && npm run build` in sim/page", page)
		}
	}
}

// sourcesOf computes the hash that build.mjs writes beside a page.
func sourcesOf(t *testing.T, page string) string {
	paths := []string{"build.mjs", "package-lock.json", "tsconfig.json"}
	for _, dir := range []string{"src/lib", "src/" + page} {
		err := filepath.WalkDir(dir, func(p string, d fs.DirEntry, err error) error {
			if err == nil && !d.IsDir() {
				paths = append(paths, filepath.ToSlash(p))
			}
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	slices.Sort(paths)
	hash := sha256.New()
	for _, p := range paths {
		text, err := os.ReadFile(p)
		if err != nil {
			t.Fatal(err)
		}
		io.WriteString(hash, p+"\x00")
		hash.Write(text)
		hash.Write([]byte{0})
	}
	return hex.EncodeToString(hash.Sum(nil))
}

func TestPagesNeedNothingFromOutside(t *testing.T) {
	// An address in a text or a namespace loads nothing; these do. A link to data: has its content in itself.
	remote := regexp.MustCompile(`(?i)<link[^>]*href="([^d]|d[^a])|@import|url\(["']?(https?:)?//|\bsrc=|<(iframe|img|object|embed)\b`)
	for name, html := range map[string][]byte{"report": report, "timeline": timeline, "live": live, "cluster": cluster} {
		if at := remote.FindIndex(html); at != nil {
			t.Errorf("the %s page loads something: %q", name, html[at[0]:min(len(html), at[1]+60)])
		}
	}
}

func TestDataCannotEndItsElement(t *testing.T) {
	data := []byte(`{"run":{"title":"</script><script>alert(1)</script><!--"}}`)
	var b bytes.Buffer
	if err := Timeline(&b, data); err != nil {
		t.Fatal(err)
	}
	if n := strings.Count(b.String(), "</script>"); n != strings.Count(string(timeline), "</script>") {
		t.Errorf("%d ends of scripts in the file", n)
	}
	_, rest, _ := strings.Cut(b.String(), `id="data">`)
	text, _, _ := strings.Cut(rest, "<")
	packed, err := gzip.NewReader(base64.NewDecoder(base64.StdEncoding, strings.NewReader(text)))
	if err != nil {
		t.Fatal(err)
	}
	if got, err := io.ReadAll(packed); err != nil || !bytes.Equal(got, data) {
		t.Errorf("the file has %q, %v", got, err)
	}
}
