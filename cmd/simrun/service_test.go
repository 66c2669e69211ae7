package main

import (
	"compress/gzip"
	"encoding/base64"
	"encoding/json"
	"log"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"sync"
	"testing"

	"trial/sim/report/timeline"
)

func fatal[T any](v T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return v
}

func needVirtualTime(t *testing.T) {
	if runtime.GOOS != "linux" || runtime.GOARCH != "amd64" && runtime.GOARCH != "arm64" {
		t.Skip("virtual time needs Linux on amd64 or arm64")
	}
}

func testBinary() string { return fatal(os.Executable()) }

func expect(t *testing.T, code int, output string, wantCode int, patterns ...string) {
	t.Helper()
	if code != wantCode || !regexp.MustCompile("(?s)"+strings.Join(patterns, ".*")).MatchString(output) {
		t.Errorf("exit code %d, want %d and %q:\n%s", code, wantCode, patterns, output)
	}
}

// timelineData returns the data of a page.
func timelineData(t *testing.T, file string) (d timeline.Doc) {
	_, data, _ := strings.Cut(string(fatal(os.ReadFile(file))), `id="data">`)
	data, _, _ = strings.Cut(data, "<")
	if err := json.NewDecoder(fatal(gzip.NewReader(base64.NewDecoder(base64.StdEncoding, strings.NewReader(data))))).Decode(&d); err != nil {
		t.Fatal(err)
	}
	return d
}

// The test binary of try/command is a service with the argument -service, and with words that select what it does.
var (
	appSource = fatal(filepath.Abs("../../try/command"))
	appFolder string // TestMain removes it
	testApp   = sync.OnceValue(func() string {
		appFolder = fatal(os.MkdirTemp("", "simrun-app"))
		app := filepath.Join(appFolder, "app")
		out, err := exec.Command("go", "test", "-C", appSource, "-c", "-o", app).CombinedOutput()
		if err != nil {
			log.Fatalf("%v: %s", err, out)
		}
		return app
	})
)
