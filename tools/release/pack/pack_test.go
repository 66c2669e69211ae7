package pack

import (
	"archive/tar"
	"archive/zip"
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"encoding/base64"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"strings"
	"testing"
	"time"
)

var names = Names{"Acme.Trial", "@acme/trial", "com.acme", "https://example.test/trial", "https://example.test/files/"}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// written returns all files of a release whose programs are the names of their platforms.
func written(t *testing.T, local bool, platforms ...Platform) map[string]string {
	r := &Release{Names: names, Version: "v1.2.0-rc.1", Time: time.Unix(1e9, 0), Source: os.DirFS("../../../packages"), Local: local}
	for _, p := range platforms {
		r.Programs = append(r.Programs, Program{p, []byte(p.String()), []File{text("LICENSE", "free")}})
	}
	dir := t.TempDir()
	err := errors.Join(r.WriteWheels(dir), r.WriteNPM(dir), r.writeRepository(dir, nil), r.WriteCI(dir, must(r.WriteArchives(dir))))
	if err != nil {
		t.Fatal(err)
	}
	return contents(os.DirFS(dir))
}

func contents(dir fs.FS) map[string]string {
	files := map[string]string{}
	return must(files, fs.WalkDir(dir, ".", func(name string, d fs.DirEntry, err error) error {
		if err == nil && !d.IsDir() {
			files[name] = string(must(fs.ReadFile(dir, name)))
		}
		return err
	}))
}

func unzip(data string) map[string]string {
	return contents(must(zip.NewReader(strings.NewReader(data), int64(len(data)))))
}

func untar(data string) map[string]string {
	files := map[string]string{}
	r := tar.NewReader(must(gzip.NewReader(bytes.NewBufferString(data))))
	for h, err := r.Next(); err == nil; h, err = r.Next() {
		files[h.Name] = string(must(io.ReadAll(r)))
	}
	return files
}

func has(t *testing.T, text string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(text, part) {
			t.Errorf("%q is not in:\n%s", part, text)
		}
	}
}

func TestAReleaseHasTheSameBytesEachTime(t *testing.T) {
	if !maps.Equal(written(t, false, Platforms...), written(t, false, Platforms...)) {
		t.Error("two builds differ")
	}
}

func TestAWheelListsItsFiles(t *testing.T) {
	const stem = "acme_trial-1.2.0rc1"
	wheel := unzip(written(t, false, Platforms...)[stem+"-py3-none-win_arm64.whl"])
	has(t, wheel[stem+".data/scripts/simrun.exe"], "windows/arm64")
	has(t, wheel[stem+".dist-info/METADATA"], "Name: Acme.Trial\n", names.Homepage)
	record := wheel[stem+".dist-info/RECORD"]
	delete(wheel, stem+".dist-info/RECORD")
	for name, data := range wheel {
		sum := sha256.Sum256([]byte(data))
		has(t, record, name+",sha256="+base64.RawURLEncoding.EncodeToString(sum[:]))
	}
}

func TestEachPlatformGetsItsOwnProgram(t *testing.T) {
	files := written(t, false, Platforms...)
	has(t, untar(files["acme-trial-1.2.0-rc.1.tgz"])["package/package.json"], `"name": "@acme/trial"`, `"@acme/trial-darwin-x64": "1.2.0-rc.1"`)
	has(t, untar(files["acme-trial-darwin-x64-1.2.0-rc.1.tgz"])["package/bin/simrun"], "darwin/amd64")

	var pom struct {
		Artifacts []string `xml:"profiles>profile>dependencies>dependency>artifactId"`
	}
	must(0, xml.Unmarshal([]byte(files["com/acme/trial-junit/1.2.0-rc.1/trial-junit-1.2.0-rc.1.pom"]), &pom))
	for i, p := range Platforms {
		jar := unzip(files[fmt.Sprintf("com/acme/%s/1.2.0-rc.1/%[1]s-1.2.0-rc.1.jar", pom.Artifacts[i])])
		has(t, jar["META-INF/simrun/"+p.id()+"/"+Program{Platform: p}.file().Path], p.String())
	}

	const archive = "simrun-v1.2.0-rc.1-linux-amd64.tar.gz"
	sum := fmt.Sprintf("%x", sha256.Sum256([]byte(files[archive])))
	has(t, files["action/archives.txt"], "Linux-X64 "+sum+" https://example.test/files/"+archive+"\n")
	has(t, files["gitlab-ci.yml"], sum, "https://example.test/files/"+archive)
}

func TestLocalPackagesNeedNoRegistry(t *testing.T) {
	files := written(t, true, Platforms[0])
	has(t, unzip(files["acme_trial-1.2.0rc1-py3-none-linux_x86_64.whl"])["acme_trial-1.2.0rc1.dist-info/WHEEL"], "Tag: py3-none-linux_x86_64\n")
	npm := untar(files["acme-trial-1.2.0-rc.1.tgz"])
	has(t, npm["package/bin/simrun"], "linux/amd64")
	if m := npm["package/package.json"]; strings.Contains(m, "Dependencies") || strings.Contains(m, "private") {
		t.Errorf("package.json has %s", m)
	}
}

func TestVersionsForPython(t *testing.T) {
	for version, want := range map[string]string{"1.0.0": "1.0.0", "1.0.0-beta2": "1.0.0b2", "1.0.0-dev.3": "1.0.0.dev3", "1.0.0-My-try": "1.0.0.dev0+my.try"} {
		if got := pythonVersion(version); got != want {
			t.Errorf("%s is %s, want %s", version, got, want)
		}
	}
}

func TestWrongNamesAreRefused(t *testing.T) {
	n := names
	must(0, n.Check())
	for _, field := range []*string{&n.Python, &n.NPM, &n.MavenGroup, &n.Homepage, &n.Downloads} {
		for _, end := range []string{" x", "\n", "<", "'"} {
			n = names
			*field += end
			if n.Check() == nil {
				t.Errorf("%q was accepted", *field)
			}
		}
	}
}
