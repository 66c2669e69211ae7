package main

import (
	"bytes"
	"io"
	"log"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-containerregistry/pkg/name"
	"github.com/google/go-containerregistry/pkg/registry"
	"github.com/google/go-containerregistry/pkg/v1/layout"
	"github.com/google/go-containerregistry/pkg/v1/remote"
	"github.com/google/go-containerregistry/pkg/v1/tarball"
	"github.com/google/go-containerregistry/pkg/v1/validate"
)

func smallPrograms(arch string) (*programs, error) {
	return &programs{simrun: []byte("simrun " + arch), toolbox: []byte("toolbox"), licenses: map[string][]byte{"A": nil, "B": nil}, time: time.Unix(1e9, 0).UTC()}, nil
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func TestFilesAndRegistryHaveTheSameValidImage(t *testing.T) {
	t.Setenv("HOME", t.TempDir()) // without credentials
	t.Setenv("DOCKER_CONFIG", t.TempDir())
	server := httptest.NewServer(registry.New(registry.Logger(log.New(io.Discard, "", 0))))
	defer server.Close()
	tag, err := name.NewTag(server.Listener.Addr().String() + "/kafka/trial:0.2.0")
	check(t, err)
	first, second := t.TempDir(), t.TempDir()
	var out bytes.Buffer
	for _, dir := range []string{first, second, second} {
		check(t, run([]string{"-o", dir, "-tag", tag.String(), "-push"}, &out, io.Discard, smallPrograms))
	}
	for _, file := range []string{"trial-linux-amd64.tar", "trial-linux-arm64.tar", "oci/index.json"} {
		a, _ := os.ReadFile(filepath.Join(first, file))
		b, _ := os.ReadFile(filepath.Join(second, file))
		if len(a) == 0 || !bytes.Equal(a, b) {
			t.Errorf("two builds have different files %s", file)
		}
	}
	pushed, err := remote.Index(tag)
	check(t, err)
	check(t, validate.Index(pushed))
	digest, err := pushed.Digest()
	check(t, err)
	if !strings.HasPrefix(out.String(), tag.String()+"@"+digest.String()) {
		t.Errorf("the registry has %s, and the output is\n%s", digest, &out)
	}
	top, err := layout.ImageIndexFromPath(filepath.Join(first, "oci"))
	check(t, err)
	written, err := top.ImageIndex(digest)
	check(t, err)
	check(t, validate.Index(written))
	list, err := written.IndexManifest()
	check(t, err)
	if len(list.Manifests) != 2 {
		t.Fatalf("the index has %v", list.Manifests)
	}
	for _, m := range list.Manifests {
		loaded, err := tarball.ImageFromPath(filepath.Join(first, "trial-linux-"+m.Platform.Architecture+".tar"), &tag)
		check(t, err)
		check(t, validate.Image(loaded))
		img, err := written.Image(m.Digest)
		check(t, err)
		a, _ := loaded.ConfigName()
		if b, _ := img.ConfigName(); a != b {
			t.Errorf("%s: the tar file has the image %s, the layout has %s", m.Platform, a, b)
		}
	}
}

func TestWrongFlagsAreRejectedWithAReason(t *testing.T) {
	for args, want := range map[string]string{
		"":                             "-o is missing",
		"-o dist":                      "absolute path",
		"-push":                        "-push needs a -tag with registry",
		"-push -tag Trial":             "lower case",
		"-o /x -platforms linux/riscv": "the platforms are",
		"-o /x more":                   "unknown argument",
	} {
		if _, err := parseFlags(strings.Fields(args), io.Discard, io.Discard); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, want %q", args, err, want)
		}
	}
}
