//go:build unix

package oci

import (
	"bytes"
	"fmt"
	"io"
	"log"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-containerregistry/pkg/name"
	"github.com/google/go-containerregistry/pkg/registry"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/layout"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/remote"
	"github.com/klauspost/compress/zstd"
)

const recordedText = "the right image\n"

// recordedDocker returns a store with the recorded Docker and an empty registry, and the folder in which that Docker runs.
func recordedDocker(t *testing.T) (s *Store, dir string) {
	own := platform
	platform.Architecture = "amd64"
	t.Cleanup(func() { platform = own })
	t.Setenv(buildKitVariable, "")
	t.Setenv("RECORDED", ok(filepath.Abs("testdata/docker")))
	server := httptest.NewServer(registry.New(registry.Logger(log.New(io.Discard, "", 0))))
	t.Cleanup(server.Close)
	s = newStore(t, "")
	s.Mirror = server.Listener.Addr().String()
	return s, install(t, `. "$RECORDED/docker.sh"`, "exit 1")
}

// recordedFiles returns the members of a recorded archive.
func recordedFiles(t *testing.T, image string) map[string][]byte {
	a := ok(newStore(t, noEngine).openArchive("testdata/docker/" + image + ".tar.gz"))
	defer a.close()
	files := map[string][]byte{}
	for name, m := range a.members {
		if m.size > 0 {
			files[name] = ok(io.ReadAll(ok(a.open(name))))
		}
	}
	return files
}

func writeFiles[T string | []byte](dir string, files map[string]T) string {
	for name, content := range files {
		ok(0, os.MkdirAll(filepath.Dir(dir+"/"+name), 0o755))
		ok(0, os.WriteFile(dir+"/"+name, []byte(content), 0o644))
	}
	return dir
}

func TestTheImagesOfBothStoresAreRead(t *testing.T) {
	for _, image := range []string{"plain", "attested", "mixed", "classic"} {
		s, dir := recordedDocker(t)
		im := ok(s.Get(t.Context(), image+":1", ""))
		ok(s.Get(t.Context(), image+":1", ""))
		saves := bytes.Count(ok(os.ReadFile(dir+"/calls")), []byte("save"))
		ofFile := ok(newStore(t, noEngine).Get(t.Context(), "docker-archive:"+image+".tar.gz", "testdata/docker"))
		if !strings.HasPrefix(im.text("text"), recordedText) || ofFile.ID != im.ID || saves != 1 {
			t.Errorf("%s has %q after %d saves, and the ids %s and %s", image, im.text("text"), saves, im.ID, ofFile.ID)
		}
	}
}

func TestEachLayerHasItsOwnCompression(t *testing.T) {
	a, b := tarOf("a=1"), tarOf("b=2")
	pack := func(plain []byte) string { return string(ok(zstd.NewWriter(nil)).EncodeAll(plain, nil)) }
	archive := tarOf(`manifest.json=[{"Config": "c", "Layers": ["1/layer.tar", "2", "3/layer.tar"]}]`,
		"c="+string(ok(imageOf(a, b, a).RawConfigFile())), "1/layer.tar->../3/layer.tar", "2="+pack(b), "3/layer.tar="+string(a))
	dir := writeFiles(t.TempDir(), map[string]string{"whole": pack(archive), "cut": string(archive[:1100])})
	s := newStore(t, noEngine)
	if got := list(ok(s.Get(t.Context(), "docker-archive:whole", dir)).Files, ""); got != "a=1 b=2 " {
		t.Error(got)
	}
	_, err := s.Get(t.Context(), "docker-archive:cut", dir)
	expectError(t, err, "unexpected EOF")
	s.limits.bytes = 1000
	_, err = s.Get(t.Context(), "docker-archive:whole", dir)
	expectError(t, err, "too large")
}

func TestAnIndexMayListAbsentPlatforms(t *testing.T) {
	dir, images := t.TempDir(), []v1.Image{imageOf(tarOf("a=foreign")), imageOf(tarOf("a=v3")), imageOf(tarOf("a=plain"))}
	var index v1.ImageIndex = empty.Index
	for i, name := range []string{"linux/s390x", platform.String() + "/v3", platform.String()} {
		index = mutate.AppendManifests(index, mutate.IndexAddendum{Add: images[i], Descriptor: v1.Descriptor{Platform: ok(v1.ParsePlatform(name))}})
	}
	ok(0, ok(layout.Write(dir, empty.Index)).AppendIndex(index))
	for i, want := range []string{"plain", "v3"} {
		if got := ok(newStore(t, noEngine).Get(t.Context(), "oci:.", dir)).text("a"); got != want {
			t.Errorf("%s, want %s", got, want)
		}
		ok(0, os.Remove(dir+"/blobs/sha256/"+ok(images[2-i].Digest()).Hex))
	}
	_, err := newStore(t, noEngine).Get(t.Context(), "oci:.", dir)
	expectError(t, err, "--platform")
}

func TestOnlyTheSameImageReplacesTheCopyOfAnEngine(t *testing.T) {
	s, _ := recordedDocker(t)
	t.Setenv("SAVE_FAILS", "no space left on device")
	tag, older := ok(name.NewTag(s.Mirror+"/library/plain:1")), imageOf(tarOf("text=older"))
	ok(0, remote.Write(tag, older))
	s.Pull = pullAlways
	ok(s.Get(t.Context(), "plain:1", "")) // now the cache has the older one, too
	s.Pull = ""
	_, err := s.Get(t.Context(), "plain:1", "")
	expectError(t, err, "no space left")
	expectError(t, err, "has a different image with this name")

	index := ok(layout.ImageIndexFromPath(writeFiles(t.TempDir(), recordedFiles(t, "plain"))))
	ok(0, remote.Write(tag, ok(index.Image(ok(index.IndexManifest()).Manifests[0].Digest))))
	ok(0, remote.Write(tag, older))
	im := ok(s.Get(t.Context(), "plain:1", ""))
	if !strings.HasPrefix(im.text("text"), recordedText) || !strings.Contains(fmt.Sprint(s.Progress), "the copy in docker cannot be used") {
		t.Error(im.text("text"), s.Progress)
	}

	_, err = s.Get(t.Context(), "absent:1", "")
	expectError(t, err, s.Mirror+" does not have it")
	t.Setenv("INSPECT_FAILS", "no space left on device")
	_, err = s.Get(t.Context(), "plain:1", "")
	expectError(t, err, "docker may have it")
}

func TestAnArchiveHasMorePlatformsThanThatOfItsEngine(t *testing.T) {
	s, _ := recordedDocker(t)
	withZstd := ok(s.Get(t.Context(), "docker-archive:z.tar.gz", "testdata/docker"))
	own := ok(s.Get(t.Context(), "oci-archive:multi.tar.gz", "testdata/docker"))
	platform.Architecture = "arm64"
	other := ok(s.Get(t.Context(), "docker-archive:multi.tar.gz:multi:1", "testdata/docker"))
	if withZstd.ID != own.ID || other.ID == own.ID {
		t.Error(withZstd.ID, own.ID, other.ID)
	}
	_, err := s.Get(t.Context(), "docker-archive:z.tar.gz", "testdata/docker")
	expectError(t, err, `it is for "linux/amd64"`)
}

func TestAStoppedEngineMayHaveANewerImage(t *testing.T) {
	s, dir := recordedDocker(t)
	for _, image := range []string{"plain:1", "db:1"} {
		ok(0, remote.Write(ok(name.NewTag(s.Mirror+"/library/"+image)), imageOf()))
		ok(s.Get(t.Context(), image, ""))
	}
	t.Setenv("STOPPED", "1")
	ok(s.Get(t.Context(), "db:1", ""))
	ok(s.Get(t.Context(), "plain:1", ""))
	ok(s.Build(t.Context(), Build{Context: dir}, "app", "db:1", nil))
	if len(s.Doubts) != 2 || !strings.Contains(s.Doubts[0].Text, "may have a different plain:1") || !strings.Contains(s.Doubts[1].Text, "app was not built") {
		t.Errorf("%v", s.Doubts)
	}
}
