package try

import (
	"os"
	"os/exec"
	"regexp"
	"runtime"
	"strings"
	"testing"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/layout"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/static"
	"github.com/google/go-containerregistry/pkg/v1/types"

	"trial/internal/cli"
	"trial/sim/testkit/testapp"
	"trial/sim/testkit/trytest"
	"trial/tests/internal/trials"
)

// writeShellImage writes an image with bash, the libraries of the test service, and files of the current folder.
func writeShellImage(t *testing.T, dir string, files ...string) {
	libraries, _ := exec.Command("ldd", "/bin/bash", trials.App(t)).Output() // it fails for a static binary
	args := append([]string{"-chf-", "--hard-dereference", "/bin/bash"}, regexp.MustCompile(`/\S+\.so\S*`).FindAllString(string(libraries), -1)...)
	layer := static.NewLayer(trytest.Must(exec.Command("tar", append(args, files...)...).Output()), types.OCIUncompressedLayer)
	base := trytest.Must(mutate.ConfigFile(empty.Image, &v1.ConfigFile{OS: "linux", Architecture: runtime.GOARCH, Config: v1.Config{User: "1000", Env: []string{"PATH=/bin:/"}}}))
	trytest.Must(0, trytest.Must(layout.Write(dir, empty.Index)).AppendImage(trytest.Must(mutate.AppendLayers(base, layer))))
}

func TestALoadCommandRunsInAnImageOfTheProject(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Chdir(t.TempDir())
	t.Setenv("TRIAL_CACHE", t.TempDir())
	t.Setenv("TRIAL_CONTAINER_ENGINE", "none")
	t.Setenv("VERB", "post")
	trytest.Must(0, os.WriteFile("post-order", []byte("#!/bin/bash\n"+trials.PostOrder), 0o755))
	trytest.Must(0, os.WriteFile("smoke", []byte("#!/bin/bash\n$VERB-order"), 0o755))
	writeShellImage(t, "bare")
	writeShellImage(t, "tools", "post-order")
	try := func(image, load string) (int, string) {
		trytest.Must(0, os.WriteFile("compose.yaml", []byte(`services:
  app:
    image: oci:`+image+`
    command: /app `+testapp.Service+` api shop early
    ports: ["8080:8080"]
    environment: {PORT: 8080}
    volumes: ["`+trials.App(t)+`:/app"]
    healthcheck: {test: [CMD, n0n], interval: 1s} # nothing waits for it
  tests: {image: "oci:tools", profiles: [test]}
x-trial:
  load: {command: ./smoke, repeat: false, `+load+`}
  promises: [at-least-once: {topic: orders}]`), 0o644))
		return trials.JSON(t, "try", "-v", "--faults", strings.Replace(trials.LossOfShop, "app-1", "app", 1), "--shrink-runs", "0")
	}
	const lost = "broken: {kind: lost, promise: ~to orders}"
	const inTests = "service: tests, environment: {VERB: post}"
	code, output := try("tools", "")
	trytest.Expect(t, code, trytest.Unbroken(output), cli.ExitUsage, "cannot find post-order on this computer", "service: app}")
	code, onHost := try("bare", inTests)
	trytest.ExpectJSON(t, code, onHost, cli.ExitFail, lost, "debug: ~--debug, confirm: ~--confirm, hash: ~^0x")

	t.Setenv("TRIAL_CACHED_IMAGES", "other=sha256:0") // as in Trial's own image
	code, output = try("bare", inTests)
	trytest.ExpectJSON(t, code, output, cli.ExitFail, "hash: '"+trials.Read(t, onHost).Hash+"'")
	if strings.Contains(output, "--debug") || strings.Contains(output, "--confirm") {
		t.Errorf("the container offers what it cannot do: %s", output)
	}
	code, output = try("tools", "")
	trytest.ExpectJSON(t, code, output, cli.ExitFail, lost, "remarks: [{code: load-command, text: '~image of app.* post-order'}]")
	code, output = try("bare", "")
	trytest.Expect(t, code, trytest.Unbroken(output), cli.ExitUsage, "cannot find post-order in Trial's image")
}
