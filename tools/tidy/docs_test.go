package tidy

import (
	"os"
	"slices"
	"testing"
	"testing/fstest"
)

func TestALinkNeedsItsHeading(t *testing.T) {
	tree := &Tree{Root: t.TempDir()}
	err := os.CopyFS(tree.Root, fstest.MapFS{
		"README.md": {Data: []byte("# Top\n" +
			"[a](#top) [a](docs/a.md#kafkas-errors) [a](docs/a.md#the---strict-flag) [a](docs/a.md#limits-1) [a](docs/a.md#see-top)\n" +
			"[a](main.go#L3) [a](https://example.test/a.md#gone)\n" +
			"[a](#limits) [a](docs/a.md#limits-2) [a](docs/a.md#a-comment)\n")},
		"CONTRIBUTING.md": {},
		"CHANGELOG.md":    {},
		"docs/a.md": {Data: []byte("# Kafka's errors\r\n## The `--strict` flag\n## Limits\n```sh\n# a comment\n```\n### Limits\n" +
			"## See [top](../README.md#top)\n")},
		"main.go": {},
	})
	if err != nil {
		t.Fatal(err)
	}
	want := []string{
		"README.md:4: link to #limits: no such heading",
		"README.md:4: link to docs/a.md#limits-2: no such heading",
		"README.md:4: link to docs/a.md#a-comment: no such heading",
	}
	if bad, err := tree.Documents(); err != nil || !slices.Equal(bad, want) {
		t.Errorf("%q, %v; want %q", bad, err, want)
	}
}
