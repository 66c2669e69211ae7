package unittests_test

import (
	"archive/zip"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"trial/sim/service/digest"
)

type files = map[string]string

// checkout writes files, in which ROOT stands for the folder, and returns the digest of a shard that has read some of them.
func checkout(t *testing.T, all files, command, read string) *digest.Digest {
	dir := filepath.Join(t.TempDir(), "app")
	for name, text := range all {
		file := filepath.Join(dir, name)
		err := os.MkdirAll(filepath.Dir(file), 0o777)
		if err == nil {
			err = os.WriteFile(file, []byte(strings.ReplaceAll(text, "ROOT", dir)), 0o666)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	r := digest.New(digest.Project{Dir: dir, Root: dir, Ignored: []string{filepath.Join(dir, "out")}, IsSecret: func(file string) bool { return filepath.Base(file) == "secret" }})
	r.Set("the command", strings.NewReplacer("ROOT", dir, "ABOVE", filepath.Dir(dir)).Replace(command))
	for name := range strings.FieldsSeq(read) {
		r.AddFiles(filepath.Join(dir, name))
	}
	return &r.Digest
}

func jar(year int, entries files) string {
	var b strings.Builder
	w := zip.NewWriter(&b)
	for name, text := range entries {
		f, _ := w.CreateHeader(&zip.FileHeader{Name: name, Modified: time.Date(year, 1, 1, 0, 0, 0, 0, time.UTC)})
		_, _ = f.Write([]byte(text))
	}
	_ = w.Close()
	return b.String()
}

func TestOnlyTheContentOfWhatHasRunCounts(t *testing.T) {
	if filepath.Separator != '/' {
		t.Skip("shards need virtual time, which has the paths of Linux")
	}
	build := func(year int, class string) string {
		at := time.Duration(year).String()
		return jar(year, files{"META-INF/MANIFEST.MF": "Main-Class: A\r\nBuild-Time: " + at + "\r\n", "META-INF/maven/pom.properties": at, "lib/b.jar": jar(year, files{"B.class": class})})
	}
	const command = "ROOT/venv/bin/serve --config=ABOVE/config --path /api/v1"
	const read = "app.py venv/bin/serve venv/pyvenv.cfg app.jar ../config ../env/site-packages/k.py ../jdk/bin/java ../jdk/lib/modules secret out/log"
	old := files{"late/retry.py": "1", "README": "1"}
	for name := range strings.FieldsSeq(read) {
		old[name] = "#!ROOT/venv/bin/python"
	}
	old["app.jar"] = build(2025, "b")
	for name, c := range map[string]struct {
		changed                  files
		moreArgs, moreRead, want string
	}{
		"another path":            {},
		"stamps":                  {changed: files{"app.jar": build(2026, "b"), "venv/pyvenv.cfg": "2"}},
		"files that do not count": {changed: files{"README": "2", "new": "2", "secret": "2", "out/log": "2", "../jdk/lib/modules": "2"}},
		"a further read":          {changed: files{"late/__pycache__/retry.cpython-312.pyc": "2"}, moreRead: "late/__pycache__/retry.cpython-312.pyc"},
		"a source":                {changed: files{"app.py": "2"}, want: "app.py"},
		"a class in a nested jar": {changed: files{"app.jar": build(2025, "c")}, want: "app.jar"},
		"a file that one reads":   {changed: files{"late/retry.py": "2"}, moreRead: "late/__pycache__/retry.cpython-312.pyc", want: "late/retry.py"},
		"a file that one has":     {changed: files{"local.ini": "2"}, moreRead: "local.ini", want: "local.ini"},
		"a library":               {changed: files{"../env/site-packages/k.py": "2"}, want: ".../site-packages/k.py"},
		"a file of the command":   {changed: files{"../config": "2"}, want: "../config; file 1 in the command"},
		"the path of a URL":       {moreArgs: "0", want: "the command"},
	} {
		now := maps.Clone(old)
		maps.Copy(now, c.changed)
		a, b := checkout(t, old, command, read), checkout(t, now, command+c.moreArgs, read+" "+c.moreRead)
		if got := strings.Join(a.Differences(b), "; "); got != c.want {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
		if a.Read["secret"]+a.Nearby["secret"] != "" {
			t.Error("a secret has a checksum")
		}
	}
}

func TestCodeAfterAnExecutableCounts(t *testing.T) {
	shell, _ := os.ReadFile("/bin/sh")
	a, b := checkout(t, files{"app": string(shell) + "print('first release')"}, "", "app"), checkout(t, files{"app": string(shell) + "print('other release')"}, "", "app")
	if len(a.Differences(b)) != 1 {
		t.Error(a, b)
	}
}
