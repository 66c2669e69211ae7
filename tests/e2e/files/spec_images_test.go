//go:build linux && (amd64 || arm64)

package files

import (
	"fmt"
	"io"
	"log"
	"net/http/httptest"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/google/go-containerregistry/pkg/name"
	"github.com/google/go-containerregistry/pkg/registry"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/remote"

	"trial/sim/service/spec"
)

// serveImage makes the image shop, which has no files, the only one that a spec can get.
func serveImage(t *testing.T) {
	server := httptest.NewServer(registry.New(registry.Logger(log.New(io.Discard, "", 0))))
	t.Cleanup(server.Close)
	t.Setenv("TRIAL_REGISTRY_MIRROR", server.Listener.Addr().String())
	t.Setenv("TRIAL_CONTAINER_ENGINE", "none")
	t.Setenv("TRIAL_CACHE", t.TempDir())
	im, _ := mutate.ConfigFile(empty.Image, &v1.ConfigFile{OS: "linux", Architecture: runtime.GOARCH, Config: v1.Config{
		Entrypoint: []string{"entry"}, Cmd: []string{"cmd"}, User: "7", WorkingDir: "/app", StopSignal: "SIGINT", Volumes: map[string]struct{}{"/data": {}},
		Healthcheck: &v1.HealthConfig{Test: []string{"CMD-SHELL", "check"}, Interval: time.Second}}})
	tag, _ := name.NewTag(server.Listener.Addr().String() + "/library/shop")
	err := remote.Write(tag, im)
	if err != nil {
		t.Fatal(err)
	}
}

func specWithKeys(t *testing.T, keys string) *spec.Spec {
	file := filepath.Join(t.TempDir(), "trial.yaml")
	_ = os.WriteFile(file, []byte("services: {app: {"+keys+"}}\nload: [topic: a]\npromises: [once: {topic: b}]"), 0o600)
	s, err := spec.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func readCompose(t *testing.T, services string) *spec.Spec {
	file := filepath.Join(t.TempDir(), "compose.yaml")
	_ = os.WriteFile(file, []byte("services: {"+services+"}\nx-trial: {load: [topic: a]}"), 0o600)
	s, err := spec.ReadProject(file)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func TestATmpfsReplacesAVolumeOfTheImage(t *testing.T) {
	serveImage(t)
	s := readCompose(t, "app: {image: shop, tmpfs: /data, x-trial: {user: '8'}}")
	err := s.Complete()
	if v := s.Services[0]; err != nil || len(v.Volumes) > 0 || len(v.Container.Root.Tmpfs) != 1 {
		t.Errorf("%v: the volumes %v, and %+v", err, v.Volumes, v.Container)
	}
}

func TestSQLServerIsRefusedBeforeAnyPull(t *testing.T) {
	serveImage(t)
	s := readCompose(t, "app: {image: shop}, db: {image: 'mssql/server:2022'}")
	_, _, handover := s.HandOverImages()
	for _, err := range []error{handover, s.Complete()} {
		if !strings.Contains(fmt.Sprint(err), "service db cannot run: SQL Server") {
			t.Error(err)
		}
	}
	if pulled, _ := filepath.Glob(os.Getenv("TRIAL_CACHE") + "/images/*"); len(pulled) > 0 {
		t.Errorf("the cache has %v", pulled)
	}
}

func TestAServiceAndItsImageAreMerged(t *testing.T) {
	serveImage(t)
	for keys, want := range map[string]string{
		"":                                 "[entry cmd] /app 7 SIGINT [/data] [/bin/sh -c check] 1s",
		"command: a b":                     "[entry a b]",
		"entrypoint: e":                    "[e] /app",
		"entrypoint: [], command: a":       "[a] /app",
		"working_dir: /w, user: '8'":       "/w 8",
		"stop_signal: HUP":                 "SIGHUP",
		"healthcheck: {disable: true}":     "[/data] []",
		"healthcheck: {interval: 5s}":      "check] 5s",
		"volumes: ['.:/a', '.:/b:ro', /c]": "[/c /data /a]",
		"volumes: [data]":                  "must be an absolute path",
		"user: eve":                        `the image shop of service app: it has no user "eve"`,
	} {
		s := specWithKeys(t, "image: shop, "+keys)
		err := s.Complete()
		got := fmt.Sprint(err)
		if v := s.Services[0]; err == nil {
			got = fmt.Sprintln(v.Command, v.Dir, v.Container.Root.User.UID, v.StopSignal.Name, v.Volumes, v.HealthCommand, v.Health.Interval)
		}
		if !strings.Contains(got, want) {
			t.Errorf("%s: %s, want %s", keys, got, want)
		}
	}
}

func TestPinnedImagesReplaceBuildsAndAreRecorded(t *testing.T) {
	serveImage(t)
	s := specWithKeys(t, "build: .")
	_, err := s.PinImages(t.Context())
	if err == nil || !strings.Contains(err.Error(), "a pod cannot build") {
		t.Error(err)
	}
	pins, err := specWithKeys(t, "image: shop").PinImages(t.Context())
	if err == nil {
		t.Setenv("TRIAL_IMAGES", pins)
		err = s.Complete()
	}
	if err != nil {
		t.Fatal(err)
	}
	was := s.RecordImages()
	lines := spec.CompareImages(was, map[string]spec.ImageRecord{"app": {ID: "other"}})
	if len(lines) != 1 || !strings.HasSuffix(lines[0], strings.TrimPrefix(pins, "app=")) || spec.CompareImages(was, was) != nil || len(s.RecordVariables(1)) > 0 {
		t.Error(pins, lines)
	}
}
