package command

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
	"trial/internal/testkit/tier"
	"trial/try/internal/spec"
)

// postOrder is a script for bash that needs no other program.
const postOrder = `exec 3<>/dev/tcp/127.0.0.1/8080 || exit 1
printf 'POST /orders HTTP/1.1\r\nHost: a\r\nAuthorization: t-a\r\nContent-Length: 2\r\nConnection: close\r\n\r\n{}' >&3
read -r -d '' response <&3
[[ $response =~ o[0-9]+ ]] && echo "acked $BASH_REMATCH"
`

func TestAProgramThatTheLoadLacksIsAnErrorOfTheSetUp(t *testing.T) {
	needVirtualTime(t)
	tier.Need(t, tier.Long, "it runs many programs")
	t.Parallel()
	const lacks = "finds no n0n on this computer.*service: NAME"
	for _, c := range []struct {
		command, script string
		code            int
		want            string
	}{
		{"n0n", "", cli.ExitUsage, lacks},
		{"docker compose run app ls", "", cli.ExitUsage, "service: NAME"},
		{"sh smoke", "set -e; n0n a; echo done", cli.ExitUsage, lacks},
		{"sh smoke", "/opt/n0n | cat; echo acked 1", cli.ExitUsage, lacks},
		{"sh smoke", "until n0n 2>/dev/null; do :; done", cli.ExitUsage, lacks},
		{"bash smoke", "until a=$(n0n 2>&1); do sleep 1; done", cli.ExitUsage, lacks},
		{"sh smoke", "command -v n0n || exit 1", cli.ExitUsage, lacks},
		{"bash smoke", postOrder + "echo | n0n | grep a", cli.ExitUsage, lacks},
		{"bash smoke", "n0n\n" + postOrder, cli.ExitPass, "finds no n0n on this computer, and goes on"},
		{"bash smoke", "command -v n0n\n" + strings.Replace(postOrder, "8080", "8090", 1), cli.ExitFail, "has sent nothing"},
	} {
		code, output := tryFile(t, `
services: {app: {command: SERVICE api shop, port: 8080, replicas: 1}}
load: {command: `+c.command+`, repeat: false}
promises: [at-least-once: {topic: orders}]`, map[string]string{"smoke": c.script}, "--faults", "none")
		expect(t, code, c.script+"\n"+unbroken(output), c.code, c.want)
	}
}

func TestAProgramThatAnotherCommandLacksIsAnErrorOfTheSetUp(t *testing.T) {
	needVirtualTime(t)
	tier.Need(t, tier.Long, "it runs many programs")
	t.Parallel()
	for _, c := range []struct{ db, condition, promise, want string }{
		{"command: sleep 1000, healthcheck: {test: n0n || exit 1, interval: 1s}", "healthy", "topic: invoices", "its health check"},
		{"command: sleep 1000, ready: {command: n0n}", "healthy", "topic: invoices", "a command"},
		{"command: sleep 1000, ready: {command: n0n | grep up}", "healthy", "topic: invoices", "a command"},
		{"command: n0n || exit 1", "completed_successfully", "topic: invoices", "its command"},
		{"command: sleep 1000", "started", "rows: n0n | grep ., on: db", "the command of rows"},
	} {
		code, output := tryFile(t, `
services:
  db: {`+c.db+`}
  app: {command: SERVICE, replicas: 1, depends_on: {db: {condition: service_`+c.condition+`}}}
load: {topic: orders}
promises: [at-least-once: {`+c.promise+`}]`, nil, "--faults", "none")
		expect(t, code, unbroken(output), cli.ExitUsage, "db cannot run "+c.want, "n0n")
	}
}

// writeShellImage writes an image with bash, the libraries of the test binary, and files of the current folder.
func writeShellImage(dir string, files ...string) {
	libraries, _ := exec.Command("ldd", "/bin/bash", testBinary()).Output() // it fails for a static binary
	args := append([]string{"-chf-", "--hard-dereference", "/bin/bash"}, regexp.MustCompile(`/\S+\.so\S*`).FindAllString(string(libraries), -1)...)
	layer := static.NewLayer(fatal(exec.Command("tar", append(args, files...)...).Output()), types.OCIUncompressedLayer)
	base := fatal(mutate.ConfigFile(empty.Image, &v1.ConfigFile{OS: "linux", Architecture: runtime.GOARCH, Config: v1.Config{User: "1000", Env: []string{"PATH=/bin:/"}}}))
	fatal(0, fatal(layout.Write(dir, empty.Index)).AppendImage(fatal(mutate.AppendLayers(base, layer))))
}

func TestALoadCommandRunsInAnImageOfTheProject(t *testing.T) {
	needVirtualTime(t)
	tier.Need(t, tier.Long, "it runs many programs")
	t.Chdir(t.TempDir())
	t.Setenv("TRIAL_CACHE", t.TempDir())
	t.Setenv("TRIAL_CONTAINER_ENGINE", "none")
	t.Setenv("VERB", "post")
	fatal(0, os.WriteFile("post-order", []byte("#!/bin/bash\n"+postOrder), 0o755))
	fatal(0, os.WriteFile("smoke", []byte("#!/bin/bash\n$VERB-order"), 0o755))
	writeShellImage("bare")
	writeShellImage("tools", "post-order")
	try := func(image, load string) (int, string) {
		fatal(0, os.WriteFile("compose.yaml", []byte(`services:
  app:
    image: oci:`+image+`
    command: /app `+serviceFlag+` api shop early
    ports: ["8080:8080"]
    environment: {PORT: 8080}
    volumes: ["`+testBinary()+`:/app"]
    healthcheck: {test: [CMD, n0n], interval: 1s} # nothing waits for it
  tests: {image: "oci:tools", profiles: [test]}
x-trial:
  load: {command: ./smoke, repeat: false, `+load+`}
  promises: [at-least-once: {topic: orders}]`), 0o644))
		code, stdout, stderr := simrun(t, "try", "-v", "--faults", strings.Replace(lossOfShop, "app-1", "app", 1), "--shrink-runs", "0")
		return code, unbroken(stdout + stderr)
	}
	const inTests = "service: tests, environment: {VERB: post}"
	code, output := try("tools", "")
	expect(t, code, output, cli.ExitUsage, "finds no post-order on this computer", "service: app}")
	code, onHost := try("bare", inTests)
	expect(t, code, onHost, cli.ExitFail, "not in orders", "--debug", "--confirm", "hash: ")

	t.Setenv(spec.HandoverVariable, "other=sha256:0")
	code, output = try("bare", inTests)
	expect(t, code, output, cli.ExitFail, regexp.MustCompile(`hash: \w+`).FindString(onHost))
	if strings.Contains(output, "--debug") || strings.Contains(output, "--confirm") {
		t.Errorf("the container offers what it cannot do: %s", output)
	}
	code, output = try("tools", "")
	expect(t, code, output, cli.ExitFail, "not in orders", "runs in the image of app, because it needs post-order")
	code, output = try("bare", "")
	expect(t, code, output, cli.ExitUsage, "finds no post-order in Trial's image")
}
