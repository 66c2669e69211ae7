package main

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"trial/tools/release/releasetest"
)

// releases runs the command in a repository.
func releases(t *testing.T, dir string, args ...string) (string, error) {
	t.Helper()
	t.Chdir(dir)
	var out, log bytes.Buffer
	err := run(args, &out, &log)
	return out.String() + log.String(), err
}

func TestWhatTheGoCommandRefusesIsRefusedWithAReason(t *testing.T) {
	for _, c := range []struct{ module, version, want string }{
		{"", "v0.2.0", "are needed"},
		{"trial", "v0.2.0", "missing dot in first path element"},
		{"https://example.test/trial", "v0.2.0", "without https://"},
		{"example.test/tri al", "v0.2.0", "invalid char ' '"},
		{"example.test/trial/", "v0.2.0", "trailing slash"},
		{"example.test/trial", "0.2.0", "as in v0.2.0"},
		{"example.test/trial", "v0.2", "as in v0.2.0"},
		{"example.test/trial", "v0.2.0+build", "as in v0.2.0"},
		{"example.test/trial", "v0.0.0-20261223183137-31129fcbef48", "without a tag"},
		{"example.test/trial", "v2.0.0", "-module example.test/trial/v2"},
		{"example.test/trial/v2", "v0.2.0", "-module example.test/trial"},
		{"example.test/trial/v2", "v3.0.0", "-module example.test/trial/v3"},
		{"example.test/trial/v2", "v2.1.0", ""},
		{"example.test/trial", "v1.0.0-rc.1", ""},
	} {
		err := checkVersion(c.module, c.version)
		if c.want == "" && err != nil || c.want != "" && (err == nil || !strings.Contains(err.Error(), c.want)) {
			t.Errorf("%s %s: %v, want %q", c.module, c.version, err, c.want)
		}
	}
	for _, args := range [][]string{{"-o", ""}, {"extra"}, {"-platforms", "plan9/amd64"}, {"-packages", "ruby"}, {"-npm-name", "A b"}, {"-local"}} {
		if err := run(append([]string{"-module", "example.test/a", "-version", "v0.1.0", "-o", t.TempDir()}, args...), t.Output(), t.Output()); err == nil {
			t.Errorf("%q was accepted", args)
		}
	}
}

func TestAReleaseHasTheCommittedFilesUnderItsOwnPath(t *testing.T) {
	src := releasetest.Repository(t, releasetest.Small)
	releasetest.Write(t, src, map[string]string{"sim/new.go": "package sim\n", "NOTICE": "changed\n"})
	out := t.TempDir()
	said, err := releases(t, src, "-module", "example.test/team/small", "-version", "v0.2.0", "-o", out, "-platforms", "none")
	if err != nil || !strings.Contains(said, "only committed files") {
		t.Fatalf("%v: %s", err, said)
	}
	repo := filepath.Join(out, "repository")
	files := strings.Fields(releasetest.Git(t, repo, "ls-files"))
	if len(files) != len(releasetest.Small) {
		t.Errorf("released are %q", files)
	}
	want := strings.NewReplacer(
		"module small\n", "module example.test/team/small\n",
		"module small/sim/client\n", "module example.test/team/small/sim/client\n",
		"module small/tests\n", "module example.test/team/small/tests\n",
		`module small\n`, `module example.test/team/small\n`,
		"require small ", "require example.test/team/small ",
		"replace small ", "replace example.test/team/small ",
		"\texample.com/a v1.0.0\n\tsmall ", "\texample.com/a v1.0.0\n\texample.test/team/small ",
		`"small/`, `"example.test/team/small/`,
		`\tsmall/`, `\texample.test/team/small/`,
		"`small/", "`example.test/team/small/",
		"is small/", "is example.test/team/small/",
		"example.test/kafka/trial/cmd/simrun@v0.1.0", "example.test/team/small/cmd/simrun@v0.2.0",
	)
	for name, text := range releasetest.Small {
		got, err := os.ReadFile(filepath.Join(repo, name))
		if err != nil || string(got) != want.Replace(text) {
			t.Errorf("%s: %v\n%s\nwant\n%s", name, err, got, want.Replace(text))
		}
	}
}

// The address of a release may already have a repository.
func TestAReleaseIsAddedToAClone(t *testing.T) {
	src, out := releasetest.Repository(t, releasetest.Small), t.TempDir()
	repo := filepath.Join(out, "repository")
	release := func(version string) error {
		_, err := releases(t, src, "-module", "example.test/small", "-version", version, "-o", out, "-platforms", "none")
		return err
	}
	change := func(text string) {
		releasetest.Write(t, src, map[string]string{"NOTICE": text})
		releasetest.Git(t, src, "-c", "user.name=A", "-c", "user.email=a@example.com", "commit", "-qam", text)
	}
	log := func() string { return releasetest.Git(t, repo, "log", "--format=%s") }
	for _, text := range []string{"a draft", "the release"} {
		change(text)
		if err := release("v0.1.0"); err != nil || log() != "Release v0.1.0" {
			t.Fatalf("%s: %v, the log is %s", text, err, log())
		}
	}
	releasetest.Git(t, repo, "tag", "v0.1.0")
	change("more")
	if err := release("v0.1.0"); err == nil || !strings.Contains(err.Error(), "choose the next one") {
		t.Errorf("a published version was replaced: %v", err)
	}
	if err := release("v0.2.0"); err != nil || log() != "Release v0.2.0\nRelease v0.1.0" {
		t.Errorf("%v, the log is %s", err, log())
	}
	if list, _ := os.ReadFile(filepath.Join(out, "proxy/example.test/small/@v/list")); string(list) != "v0.1.0\nv0.2.0\n" {
		t.Errorf("the proxy lists %q", list)
	}
	releasetest.Write(t, repo, map[string]string{"go.mod": "module example.test/other\n"})
	if err := release("v0.3.0"); err == nil || !strings.Contains(err.Error(), "not committed") {
		t.Errorf("changes were overwritten: %v", err)
	}
	releasetest.Git(t, repo, "-c", "user.name=A", "-c", "user.email=a@example.com", "commit", "-qam", "other")
	if err := release("v0.3.0"); err == nil || !strings.Contains(err.Error(), "has the module example.test/other") {
		t.Errorf("another module was overwritten: %v", err)
	}
}

// tools/image is a nested module that requires the main module.
func TestANestedModuleRequiresTheMajorVersionOfTheRelease(t *testing.T) {
	r, err := newRenamer([]file{{path: "go.mod", data: []byte("module small\n")}, {path: "sim/sim.go"}}, "example.test/small/v2", "v2.1.0")
	if err != nil {
		t.Fatal(err)
	}
	got := string(r.rename("nested/go.mod", []byte("module nested\n\nrequire small v0.0.0\n")))
	if want := "module nested\n\nrequire example.test/small/v2 v2.0.0\n"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestNamesFollowFromTheModule(t *testing.T) {
	r := &release{module: "git.example.test/team/trial.git/v2", version: "v2.1.0"}
	r.nameAfterModule()
	if r.names.MavenGroup != "test.example.git.team.trial" || r.names.Downloads != "https://git.example.test/team/trial/releases/download/v2.1.0" {
		t.Errorf("%+v", r.names)
	}
}
