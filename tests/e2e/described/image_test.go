//go:build linux && (amd64 || arm64)

package described

import (
	"archive/tar"
	"bytes"
	"crypto/sha256"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"testing"

	"trial/sim/cluster/run"
	"trial/tests/internal/example"
	"trial/tests/internal/leasebroker"
)

func tarOf(files map[string][]byte) []byte {
	var b bytes.Buffer
	w := tar.NewWriter(&b)
	for _, name := range slices.Sorted(maps.Keys(files)) {
		example.Must(0, w.WriteHeader(&tar.Header{Name: name, Mode: 0o755, Size: int64(len(files[name]))}))
		example.Must(w.Write(files[name]))
	}
	example.Must(0, w.Close())
	return b.Bytes()
}

// writeImage returns an image that has only the test binary and its libraries.
func writeImage(t *testing.T) string {
	self := example.Must(os.Executable())
	files := map[string][]byte{"usr/bin/own": example.Must(os.ReadFile(self))}
	libraries, _ := exec.Command("ldd", self).Output() // it fails for a static program
	for _, path := range regexp.MustCompile(`/\S+`).FindAllString(string(libraries), -1) {
		files[path[1:]] = example.Must(os.ReadFile(path))
	}
	layer, file := tarOf(files), filepath.Join(t.TempDir(), "image.tar")
	example.Must(0, os.WriteFile(file, tarOf(map[string][]byte{
		"manifest.json": []byte(`[{"Config": "config.json", "Layers": ["layer.tar"]}]`),
		"layer.tar":     layer,
		"config.json": fmt.Appendf(nil, `{"os": "linux", "architecture": %q, "rootfs": {"type": "layers", "diff_ids": ["sha256:%x"]},
			"config": {"Entrypoint": ["own"], "Cmd": ["broker"], "User": "7", "Env": ["DATA=/data"], "Volumes": {"/data": {}}}}`, runtime.GOARCH, sha256.Sum256(layer)),
	}), 0o666))
	return "docker-archive:" + file
}

func TestNodesAndServicesCanBeImages(t *testing.T) {
	t.Setenv("TRIAL_CACHE", t.TempDir())
	t.Setenv("TRIAL_CONTAINER_ENGINE", "none")
	image := writeImage(t)
	for keys, user := range map[string]string{"": "user 7", ", start: own 'broker', user: '8'": "user 8"} {
		e := example.Must(leasebroker.Load(t, fmt.Sprintf(`services: {store: {image: %q, command: journal, port: 8080}}
node: {image: %[1]q, environment: {LISTEN: "{{.Host}}:{{.Port}}", STORE: "http://store:8080"}%s}`, image, keys)))
		r := run.Run(leasebroker.Plan(e, "3s kill n1 for 1s\n8s stop n1 for 1s"), run.RunOptions{})
		leasebroker.Expect(t, r, user+` has the data in /data; a shell: false`, `n1 has ended: signal 15`, `got 00:00:13`)
	}
}
