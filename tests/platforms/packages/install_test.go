package packages

import (
	"crypto/sha256"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"

	"trial/tests/internal/suite"
	"trial/tools/release/pack"
	"trial/tools/release/releasetest"
)

const address, tag = "example.test/kafka/trial", "v0.2.0"

// The user has no network. The module comes from the release, and its dependencies from the local module cache.
func TestUsersInstallARelease(t *testing.T) {
	t.Run("small", func(t *testing.T) { install(t, releasetest.Repository(t, releasetest.Small), "none") })
	t.Run("whole", func(t *testing.T) { install(t, suite.Path(), "") })
}

// user is a new user with an empty module cache.
type user struct {
	dir string
	env []string
}

func newUser(t *testing.T, env ...string) *user {
	dir := t.TempDir()
	// Without cgo, the dependencies are those that the release has compiled. Two seeds need no optimizer.
	const flags = "GOFLAGS=-modcacherw -trimpath -vet=off -ldflags=-w '-gcflags=" + address + "/...=-N -l -dwarf=false'"
	return &user{dir, slices.Concat(os.Environ(), []string{"GOPATH=" + dir + "/go", "GOMODCACHE=" + dir + "/go/mod", "GOBIN=" + dir, flags, "CGO_ENABLED=0",
		"GOWORK=off", "GOSUMDB=off", "GOTOOLCHAIN=local", "SIM_RUNS=", "SIM_SEED=", "SIM_PLAN="}, env)}
}

// sh runs a command line in the user's directory and returns its output.
func (u *user) sh(t *testing.T, line string) string {
	t.Helper()
	words := strings.Fields(line)
	name := words[0]
	if name == "simrun" {
		name = filepath.Join(u.dir, name)
	}
	cmd := exec.Command(name, words[1:]...)
	cmd.Dir, cmd.Env = u.dir, u.env
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%s: %v\n%s", line, err, out)
	}
	return string(out)
}

func install(t *testing.T, src, packages string) {
	out := t.TempDir()
	platform := runtime.GOOS + "/" + runtime.GOARCH
	if !slices.ContainsFunc(pack.Platforms, func(p pack.Platform) bool { return p.OS+"/"+p.Arch == platform }) {
		t.Skip("no release is for " + platform)
	}
	release(t, src, "-module", address, "-version", tag, "-o", out, "-platforms", platform, "-packages", packages)
	repo := filepath.Join(out, "repository")
	commit := releasetest.Git(t, repo, "rev-parse", "HEAD")
	releasetest.Git(t, repo, "tag", tag)
	// "go get" reads more go.mod files than a build. This command puts them into the cache.
	graph, err := exec.Command("go", "-C", src, "mod", "graph").CombinedOutput()
	if err != nil {
		t.Fatalf("%v\n%s", err, graph)
	}
	cache, err := exec.Command("go", "env", "GOMODCACHE").Output()
	if err != nil {
		t.Fatal(err)
	}
	needs := "file://" + filepath.ToSlash(strings.TrimSpace(string(cache))) + "/cache/download"

	fromProxy := newUser(t, "GOPROXY=file://"+filepath.ToSlash(out)+"/proxy,"+needs)
	fromGit := newUser(t, append(host(t, repo), "GOPROXY="+needs+",direct")...)
	for _, u := range []*user{fromProxy, fromGit} {
		u.sh(t, "go install "+address+"/cmd/simrun@"+tag)
		if got := u.sh(t, "simrun version"); !strings.Contains(got, tag) {
			t.Errorf("simrun version: %s", got)
		}
		if got := u.sh(t, "simrun run --seeds 2"); !strings.Contains(got, "2 pass") {
			t.Errorf("simrun run: %s", got)
		}
	}
	sum := func(u *user) string {
		hash, err := os.ReadFile(filepath.Join(u.dir, "go/mod/cache/download", address, "@v", tag+".ziphash"))
		if err != nil {
			t.Fatal(err)
		}
		return string(hash)
	}
	if a, b := sum(fromProxy), sum(fromGit); a != b {
		t.Errorf("the proxy has the checksum %s and the commit %s", a, b)
	}
	testsWith(t, fromProxy)
	unpack(t, filepath.Join(out, "archives"), commit)
}

// testsWith writes a test in the user's module, and adds simrun as a tool of the module.
func testsWith(t *testing.T, u *user) {
	t.Helper()
	releasetest.Write(t, u.dir, map[string]string{"go.mod": "module example.com/shop\n\ngo 1.27\n", "shop_test.go": `package shop

import (
	"testing"
	"time"

	"` + address + `/sim/simtest"
)

func TestShop(t *testing.T) {
	cfg := simtest.Config{Topics: []simtest.Topic{{Name: "orders", Partitions: 1}}}
	simtest.Run(t, cfg, func(c *simtest.Cluster) {
		shop := c.Producer("shop")
		shop.SendEvery(time.Second, 5, "orders", func(i int) (key, value string) { return "", "order" })
		c.Await(shop.Settled())
	})
}
`})
	u.sh(t, "go get "+address+"/sim/simtest@"+tag)
	if got := u.sh(t, "go test -v -short ."); !strings.Contains(got, "--- PASS: TestShop") {
		t.Errorf("go test: %s", got)
	}
	u.sh(t, "go get -tool "+address+"/cmd/simrun@"+tag)
	if got := u.sh(t, "go tool simrun run --seeds 2"); !strings.Contains(got, "2 pass") {
		t.Errorf("go tool simrun: %s", got)
	}
}

// unpack verifies the checksum of the archive and runs simrun from it.
func unpack(t *testing.T, dir, commit string) {
	t.Helper()
	sums, err := os.ReadFile(filepath.Join(dir, "simrun-"+tag+".sha256"))
	if err != nil {
		t.Fatal(err)
	}
	want, name, _ := strings.Cut(strings.TrimSpace(string(sums)), "  ")
	archive, err := os.ReadFile(filepath.Join(dir, name))
	if err != nil {
		t.Fatal(err)
	}
	if got := fmt.Sprintf("%x", sha256.Sum256(archive)); got != want {
		t.Errorf("%s has the checksum %s, not %s", name, got, want)
	}
	if !strings.HasSuffix(name, ".tar.gz") {
		return // not every tar can read a zip file
	}
	u := newUser(t)
	u.sh(t, "tar xzf "+filepath.Join(dir, name))
	if got := u.sh(t, "simrun version"); !strings.Contains(got, tag) || !strings.Contains(got, commit) {
		t.Errorf("simrun from the archive: %s", got)
	}
	for _, name := range []string{"LICENSE", "NOTICE", "LICENSES-OF-DEPENDENCIES"} {
		if _, err := os.Stat(filepath.Join(u.dir, name)); err != nil {
			t.Error(err)
		}
	}
}

// Users can also require the source by its git address, with its original module path.
func TestTheSourceIsUsedFromAGitAddress(t *testing.T) {
	src := releasetest.Repository(t, releasetest.Small)
	commit := releasetest.Git(t, src, "rev-parse", "HEAD")
	u := newUser(t, append(host(t, src), "GOPROXY=direct")...)
	releasetest.Write(t, u.dir, map[string]string{
		"go.mod":  "module example.com/shop\n\ngo 1.27\n\nrequire small v0.0.0\n\nreplace small => " + address + " " + commit + "\n",
		"shop.go": "package shop\n\nimport _ \"small/sim/simtest\"\n",
	})
	u.sh(t, "go mod tidy")
	if got := u.sh(t, "go run small/cmd/simrun run"); !strings.Contains(got, "2 pass") {
		t.Errorf("simrun run: %s", got)
	}
}

// host simulates the web server of the address. The go command queries it through a proxy for the
// location of the repository. git is configured to use a local directory for that location.
func host(t *testing.T, repo string) []string {
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) {
		if req.Method != http.MethodGet || req.Host != "example.test" {
			http.Error(w, "no such host", http.StatusNotFound)
			return
		}
		fmt.Fprintf(w, `<meta name="go-import" content="%s git http://%s.git">`, address, address)
	}))
	t.Cleanup(s.Close)
	return []string{
		"HTTP_PROXY=" + s.URL, "HTTPS_PROXY=" + s.URL, "http_proxy=" + s.URL, "https_proxy=" + s.URL, "NO_PROXY=", "no_proxy=", "GOINSECURE=example.test",
		"GIT_CONFIG_COUNT=1", "GIT_CONFIG_KEY_0=url.file://" + filepath.ToSlash(repo) + ".insteadOf", "GIT_CONFIG_VALUE_0=http://" + address + ".git",
	}
}
