//go:build unix

package oci

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"fmt"
	"io"
	"log"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-containerregistry/pkg/authn"
	"github.com/google/go-containerregistry/pkg/name"
	"github.com/google/go-containerregistry/pkg/registry"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/layout"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/remote"
	"github.com/google/go-containerregistry/pkg/v1/static"
	"github.com/google/go-containerregistry/pkg/v1/tarball"
	"github.com/google/go-containerregistry/pkg/v1/types"

	"trial/sim/linux/supervisor"
)

func ok[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// tarOf takes entries such as dir/, file=text, link->target and hard=>target.
func tarOf(entries ...string) []byte {
	var b bytes.Buffer
	w := tar.NewWriter(&b)
	for _, e := range entries {
		name, text, _ := strings.Cut(e, "=")
		h := &tar.Header{Name: name, Size: int64(len(text)), Mode: 0o755}
		for arrow, kind := range map[string]byte{"->": tar.TypeSymlink, "=>": tar.TypeLink} {
			if name, target, is := strings.Cut(e, arrow); is {
				h, text = &tar.Header{Name: name, Linkname: target, Typeflag: kind}, ""
			}
		}
		ok(0, w.WriteHeader(h))
		ok(io.WriteString(w, text))
	}
	ok(0, w.Close())
	return b.Bytes()
}

func imageOf(layers ...[]byte) v1.Image {
	im := ok(mutate.ConfigFile(empty.Image, &v1.ConfigFile{OS: "linux", Architecture: platform.Architecture}))
	for _, b := range layers {
		im = ok(mutate.AppendLayers(im, static.NewLayer(b, types.OCIUncompressedLayer)))
	}
	return im
}

func newStore(t *testing.T, engine string) *Store {
	return ok(Open(t.TempDir(), Options{Engine: engine, Progress: &strings.Builder{}}))
}

func list(dir *supervisor.RootFile, at string) (text string) {
	for _, name := range slices.Sorted(maps.Keys(dir.Entries)) {
		if f := dir.Entries[name]; f.Content != "" {
			text += fmt.Sprintf("%s%s=%s ", at, name, ok(os.ReadFile(f.Content)))
		} else {
			text += list(f, at+name+"/")
		}
	}
	return text
}

func expectError(t *testing.T, err error, want string) {
	t.Helper()
	if err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("%v, want %s", err, want)
	}
}

func TestLayersAreStacked(t *testing.T) {
	im := ok(newStore(t, noEngine).add(imageOf(
		tarOf("./", "a=1", "gone=2", "d/old=3", "usr/lib/x=4", "lib->usr/lib", "hard=>a", "was/dir=5"),
		tarOf("a=6", ".wh.gone", "d/new=7", "d/.wh..wh..opq", "usr/", "lib/y=8", "was=9"),
	), "", "", ""))
	if got, want := list(im.Files, ""), "a=6 d/new=7 hard=1 usr/lib/x=4 usr/lib/y=8 was=9 "; got != want {
		t.Errorf("%s, want %s", got, want)
	}
	if !im.HasProgram("x", "/bin:/lib") || im.HasProgram("lib", "/usr") {
		t.Error("HasProgram is wrong")
	}
}

func TestLinksStayInTheImage(t *testing.T) {
	outside := t.TempDir()
	im := ok(newStore(t, noEngine).add(imageOf(tarOf("out->"+outside, "out/a=1", "up->../../..", "up/b=2", outside+"/c=3")), "", "", ""))
	if got := im.text(outside+"/a") + im.text("/b") + im.text("/out/c"); got != "123" || len(ok(os.ReadDir(outside))) > 0 {
		t.Errorf("the image has %q, and the host %v", got, ok(os.ReadDir(outside)))
	}
}

func TestBadImagesAreRefused(t *testing.T) {
	changed := tarOf("a=1")
	forged := imageOf(changed)
	ok(forged.RawConfigFile())
	changed[512]++
	for want, im := range map[string]v1.Image{
		"leads out of the image":          imageOf(tarOf("a/../../b=1")),
		"not a file in the image":         imageOf(tarOf("a=>../../b")),
		"is in no directory":              imageOf(tarOf("loop->loop", "loop/a=1")),
		"damaged: unexpected EOF":         imageOf(tarOf("a=12345")[:514]),
		"content has the digest":          forged,
		"too large":                       imageOf(tarOf("a=" + strings.Repeat("0", 2<<20))),
		"1 MB in 3 files":                 imageOf(tarOf("a", "b", "c", "d")),
		"--platform " + platform.String(): ok(mutate.ConfigFile(empty.Image, &v1.ConfigFile{OS: "linux", Architecture: "s390x"})),
	} {
		s := newStore(t, noEngine)
		s.limits = limits{bytes: 1 << 20, entries: 3}
		_, err := s.add(im, "", "key", "")
		expectError(t, err, want)
		if s.recall("key") != nil || len(ok(filepath.Glob(s.dir+"/new*"))) > 0 {
			t.Errorf("%s: something is left", want)
		}
	}
}

func TestALayerIsUnpackedOnceUnlessTheCacheIsDamaged(t *testing.T) {
	s, base := newStore(t, noEngine), tarOf("a=1")
	ok(s.add(imageOf(base), "x", "", ""))
	im := ok(s.add(imageOf(base, tarOf("b=2")), "y", "", ""))
	ok(0, os.Truncate(im.Files.Entries["a"].Content, 0))
	im = ok(s.add(imageOf(base), "z", "", ""))
	want := "unpacking x: layer 1 of 1\nunpacking y: layer 2 of 2\nunpacking z: layer 1 of 1\n"
	if fmt.Sprint(s.Progress) != want || im.text("a") != "1" {
		t.Error(s.Progress, im.text("a"))
	}
}

func TestUsers(t *testing.T) {
	im := ok(newStore(t, noEngine).add(imageOf(tarOf("etc/passwd=root:x:0:0::/root:\ndb:x:70:71::/db:\n", "etc/group=ssl:x:9:a,db\nnone:x:8:\n")), "", "", ""))
	for text, want := range map[string]string{"": "{0 0 [0]}/root", "db": "{70 71 [71 9]}/db", "70:none": "{70 8 [8]}/db", "5": "{5 0 [0]}/",
		"x": `no user "x"`, "db:x": `no group "x"`} {
		if got := fmt.Sprint(im.User(text)); !strings.Contains(got, want) {
			t.Errorf("%q: %s, want %s", text, got, want)
		}
	}
}

func TestARegistryWithCredentials(t *testing.T) {
	inner := registry.New(registry.Logger(log.New(io.Discard, "", 0)))
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if _, password, _ := r.BasicAuth(); password != "b" {
			w.Header().Set("WWW-Authenticate", "Basic")
			w.WriteHeader(http.StatusUnauthorized)
			return
		}
		inner.ServeHTTP(w, r)
	}))
	defer server.Close()
	s, home := newStore(t, noEngine), t.TempDir()
	s.Mirror = server.Listener.Addr().String()
	for _, variable := range []string{"DOCKER_CONFIG", "XDG_RUNTIME_DIR", "XDG_CONFIG_HOME", "REGISTRY_AUTH_FILE"} {
		t.Setenv(variable, home)
	}
	push := func(text string) {
		ok(0, remote.Write(ok(name.NewTag(s.Mirror+"/library/db:1")), imageOf(tarOf("a="+text)), remote.WithAuth(&authn.Basic{Username: "a", Password: "b"})))
	}
	get := func(reference string) string { return ok(s.Get(t.Context(), reference, "")).text("a") }
	push("1")
	ok(0, os.WriteFile(home+"/config.json", []byte("{}"), 0o600))
	_, err := s.Get(t.Context(), "db:1", "")
	expectError(t, err, "docker login")
	for _, login := range [][2]string{{"/containers/auth.json", s.Mirror + "/library"}, {"/config.json", s.Mirror}} { // of Podman, of Docker
		ok(0, os.RemoveAll(home+"/containers"))
		ok(0, os.Mkdir(home+"/containers", 0o700))
		ok(0, os.WriteFile(home+login[0], fmt.Appendf(nil, `{"auths": {%q: {"auth": "YTpi"}}}`, login[1]), 0o600))
		ok(s.Pin(t.Context(), "db:1"))
	}
	_, err = s.Get(t.Context(), "db:2", "")
	expectError(t, err, "does not have it")
	_, err = s.Get(t.Context(), "--help", "")
	expectError(t, err, "not an image name")

	digest := ok(s.Get(t.Context(), "db:1", "")).Digest
	push("2")
	got := get("db:1")
	s.Pull = pullAlways
	got += get("db:1") + get("db:1@"+digest)
	if got != "121" {
		t.Errorf("from the cache, pulled again, and by digest: %s", got)
	}
}

func TestFilesHaveTheSameImage(t *testing.T) {
	dir, source := t.TempDir(), imageOf(tarOf("a=1"))
	ok(0, tarball.WriteToFile(dir+"/docker.tar", ok(name.NewTag("db:1")), source))
	folder := ok(layout.Write(dir+"/layout", empty.Index))
	ok(0, folder.AppendImage(imageOf()))
	ok(0, folder.AppendImage(source, layout.WithAnnotations(map[string]string{"org.opencontainers.image.ref.name": "v1"})))
	var archive bytes.Buffer
	packed := gzip.NewWriter(&archive)
	w := tar.NewWriter(packed)
	ok(0, w.AddFS(os.DirFS(dir+"/layout")))
	ok(0, w.Close())
	ok(0, packed.Close())
	ok(0, os.WriteFile(dir+"/oci.tar", archive.Bytes(), 0o600))
	for _, reference := range []string{"docker-archive:docker.tar", "docker-archive:docker.tar:db:1", "oci:layout:v1", "oci-archive:oci.tar:v1"} {
		if im := ok(newStore(t, noEngine).Get(t.Context(), reference, dir)); im.ID != ok(source.ConfigName()).String() || im.text("a") != "1" {
			t.Errorf("%s: %+v", reference, im)
		}
	}
	_, err := newStore(t, noEngine).Get(t.Context(), "oci:layout", dir)
	expectError(t, err, `"v1"`)
}

func TestBytecodeOfPython(t *testing.T) {
	const lib = "usr/local/lib/python3.13/"
	s, sources := newStore(t, noEngine), tarOf(lib+"os.py=12345", lib+"abc.py", lib+"re.py")
	slim := ok(s.add(imageOf(sources), "", "", ""))
	full := ok(s.add(imageOf(sources, tarOf(lib+"__pycache__/os.pyc", lib+"__pycache__/abc.pyc")), "", "", ""))
	venv := ok(s.add(imageOf(tarOf(lib+"site-packages/a.py")), "", "", ""))
	if !slim.LacksBytecode() || full.LacksBytecode() || venv.LacksBytecode() {
		t.Error(slim.LacksBytecode(), full.LacksBytecode(), venv.LacksBytecode())
	}
	open := &Image{Files: OpenForBytecode(slim.Files)}
	if open.walk(lib+"__pycache__", false).Mode&0o777 != 0o777 || open.text(lib+"os.py") != "12345" || slim.walk(lib+"__pycache__", false) != nil {
		t.Error("only the copy must have a directory for bytecode")
	}
	header := func(time, size byte) []byte { return []byte{8: time, 12: size, 15: 0} }
	for _, c := range []struct {
		name     string
		bytecode []byte
		want     bool
	}{
		{"os.cpython-313.opt-1.pyc", header(0, 5), true},
		{"os.cpython-313.pyc", header(1, 5), false},
		{"os.cpython-313.pyc", header(0, 6), false},
		{"os.cpython-313.pyc", nil, false},
		{"os.cpython-313.pyc.1234", header(0, 5), false},
		{"mounted.cpython-313.pyc", header(0, 5), false},
	} {
		if slim.HasSourceOf("/"+lib+"__pycache__/"+c.name, c.bytecode) != c.want {
			t.Errorf("%+v", c)
		}
	}
}
