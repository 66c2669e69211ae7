//go:build unix

package oci

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/compose-spec/compose-go/v2/types"
)

func buildWithAllKeys(dir string) Build {
	return Build{Context: dir, Args: []string{"A=$b"}, More: &MoreKeys{
		Sources: types.Secrets{"f": {File: "/token"}, "v": {Environment: "V", Content: "sesame"}},
		BuildConfig: types.BuildConfig{
			Secrets: []types.ServiceSecretConfig{{Source: "f"}, {Source: "v", Target: "npm"}}, SSH: types.SSHConfig{{ID: "default"}, {ID: "git", Path: "/key"}},
			AdditionalContexts: types.Mapping{"common": dir}, Network: "host", ExtraHosts: types.HostsList{"h": {"192.0.2.1"}},
			Labels: types.Labels{"a": "b"}, Tags: []string{"also:1"}, CacheFrom: []string{"old"}, NoCacheFilter: []string{"stage"},
			Entitlements: []string{"network.host"}, Privileged: true, ShmSize: 1024, NoCache: true, Pull: true,
			Ulimits: map[string]*types.UlimitsConfig{"nofile": {Single: 9}},
		}}}
}

func expectIn(t *testing.T, file string, texts ...string) {
	t.Helper()
	got := string(firstFile(file))
	for _, text := range texts {
		if !strings.Contains(got, text) {
			t.Errorf("no %s in\n%s", text, got)
		}
	}
}

// A new version of compose-go may add a key.
func TestEachKeyOfABuildHasAFlag(t *testing.T) {
	known := strings.Fields("context dockerfile dockerfile_inline target args")
	known = append(known, "cache_to", "provenance", "sbom", "platforms", "isolation", "-") // project.Summary names these
	for _, f := range buildWithAllKeys("").More.flags() {
		known = append(known, f.key)
	}
	for field := range reflect.TypeFor[types.BuildConfig]().Fields() {
		if key, _, _ := strings.Cut(field.Tag.Get("json"), ","); !slices.Contains(known, key) {
			t.Errorf("build.%s has no flag", key)
		}
	}
}

func TestComposeGetsABuildWithMoreKeys(t *testing.T) {
	s, dir := recordedDocker(t)
	built := ok(s.Build(t.Context(), buildWithAllKeys(t.TempDir()), "", "app", nil))
	expectIn(t, dir+"/stdin", `"A":"$$b"`, `"ssh":["default","git=/key"]`, `"network":"host"`, `"f":{"file":"/token"}`, `"v":{"environment":"TRIAL_SECRET_76"}`)
	expectIn(t, dir+"/env", "TRIAL_SECRET_76=sesame")
	if strings.Contains(string(firstFile(dir+"/stdin"))+string(firstFile(dir+"/calls")), "sesame") {
		t.Error("the secret is not only in the environment")
	}
	s.Pull = pullAlways
	if ok(s.Get(t.Context(), "also:1", "")) != built || ok(s.Get(t.Context(), "app:latest", "")) != built {
		t.Error("the tags do not name the build")
	}
}

func TestBakeMayReadADockerfileThatHasMoved(t *testing.T) {
	s, dir := recordedDocker(t)
	t.Setenv("COMPOSE_RELEASE", "v2.40.0")
	context := writeFiles(t.TempDir(), map[string]string{"Dockerfile": "FROM base", "simrun-try/output.log": ""})
	ok(s.Build(t.Context(), buildWithAllKeys(context), "", "app", []string{context + "/simrun-try"}))
	expectIn(t, dir+"/stdin", `"common":"/`, `"trial-dockerfile":"/`)
}

func TestFlagsServeAnEngineWhoseComposeCannotBuild(t *testing.T) {
	s, dir := recordedDocker(t)
	context := writeFiles(t.TempDir(), map[string]string{"Dockerfile": "FROM base"})
	b, base := buildWithAllKeys(context), &Build{Context: context, Inline: "FROM inline"}
	b.More.AdditionalContexts["base"], b.More.Services = "service:base", map[string]*Build{"base": base} // the recorded Compose is too old
	ok(s.Build(t.Context(), b, "", "app", nil))
	expectIn(t, dir+"/calls", "build --load --file=- --tag="+base.ownTag()+" "+context+"\nbuild --load --tag=app --build-arg=A=$b --secret=id=f,src=/token "+
		"--secret=id=npm,env=TRIAL_SECRET_76 --ulimit=nofile=9:9 --ssh=default --ssh=git=/key --build-context=base=docker-image://"+base.ownTag())
	expectIn(t, dir+"/stdin", "FROM inline")
	expectIn(t, dir+"/env", "TRIAL_SECRET_76=sesame")

	t.Setenv(buildKitVariable, "0")
	_, err := s.Build(t.Context(), b, "", "app", nil)
	expectError(t, err, "unknown flag: --secret\nthe build has secrets, ssh, additional_contexts")

	args, _ := (&builder{engine: engines[1], store: s}).arguments(step{Build: b})
	if slices.Contains(args, "--allow=security.insecure") || !strings.Contains(fmt.Sprint(s.Progress), "podman builds without build.privileged") {
		t.Error(args, s.Progress)
	}
	_, err = newStore(t, noEngine).Build(t.Context(), b, "", "", nil)
	expectError(t, err, "needs Docker, Podman or Buildah")
}

func TestTheLegacyBuilderIsRecognized(t *testing.T) {
	recordedDocker(t)
	withBuildx := engines[0].mayUseLegacyBuilder(t.Context())
	t.Setenv("NO_PLUGINS", "1")
	if withBuildx || !engines[0].mayUseLegacyBuilder(t.Context()) {
		t.Errorf("with Buildx: %v", withBuildx)
	}
}

// visible lists what a builder takes from a context.
func visible(context, ignoreFile string) (names []string) {
	f := newFolder(context, firstFile(ignoreFile, context+"/.dockerignore"))
	ok(0, fs.WalkDir(os.DirFS(context), ".", func(name string, e fs.DirEntry, err error) error {
		if !f.ignores(name) {
			names = append(names, fmt.Sprint(name, " ", ok(e.Info()).Mode()))
		}
		return err
	}))
	return names
}

func TestNoBuilderSeesTheOutputOfTrial(t *testing.T) {
	install(t, "exit 1", "exit 1")
	for _, x := range []*builder{{engine: engines[0]}, {engine: engines[0], legacy: true}, {engine: engines[1]}} {
		for _, inline := range []string{"", "FROM a"} {
			dir := writeFiles(t.TempDir(), map[string]string{"Dockerfile": "FROM a", ".dockerignore": ".env\nDockerfile\nlib\n!lib/*.jar",
				".env": "", "lib/a.jar": "", "lib/b": "", "src/main": ""})
			ok(0, os.Symlink("src/main", dir+"/link"))
			want := visible(dir, "")
			writeFiles(dir, map[string]string{"out[1]/run.json": "", "new/junit.xml": ""})
			x.store, x.outputs = newStore(t, noEngine), []string{dir + "/out[1]", dir + "/new/junit.xml", dir + "/src/absent", filepath.Dir(dir)}
			more := &MoreKeys{BuildConfig: types.BuildConfig{AdditionalContexts: types.Mapping{"root": dir}}}
			s := ok(x.addSteps(nil, Build{Context: dir, Inline: inline, More: more}, ""))[0]
			if x.name == "docker" && !x.legacy {
				s.ignoreFile = s.Dockerfile + dockerIgnore
			}
			for _, got := range [][]string{visible(s.Context, s.ignoreFile), visible(s.More.AdditionalContexts["root"], "")} {
				if !slices.Equal(got, want) {
					t.Errorf("%s, legacy %v, inline %q:\n%q, want\n%q", x.name, x.legacy, inline, got, want)
				}
			}
			if s.Dockerfile != "" {
				expectIn(t, s.Dockerfile, "FROM a")
			}
			x.removeFolders()
			if left := ok(os.ReadDir(x.store.dir)); len(left) > 0 || more.AdditionalContexts["root"] != dir {
				t.Error(left, more.AdditionalContexts)
			}
		}
	}
}

func TestTheSnapOfDockerGetsNoFileFromTheCache(t *testing.T) {
	home := writeFiles(t.TempDir(), map[string]string{"snap/bin/docker": ""})
	ok(0, os.Chmod(home+"/snap/bin/docker", 0o700))
	t.Setenv("HOME", home)
	t.Setenv("PATH", home+"/snap/bin")
	if dir := ok((&builder{engine: engines[0]}).workDir()); filepath.Dir(dir) != home {
		t.Error(dir)
	}
}
