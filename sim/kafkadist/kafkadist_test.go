package kafkadist

import (
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"
)

func write(t *testing.T, dir, name, text string) string {
	t.Helper()
	path := filepath.Join(dir, name)
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, []byte(text), 0o755); err != nil {
		t.Fatal(err)
	}
	return path
}

func script(t *testing.T, dir, name, text string) string {
	t.Helper()
	if runtime.GOOS == "windows" {
		t.Skip("it needs a shell")
	}
	return write(t, dir, name, "#!/bin/sh\nPATH=/bin:/usr/bin\n"+text+"\n")
}

func wantError(t *testing.T, err error, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if err == nil || !strings.Contains(err.Error(), part) {
			t.Errorf("got error %v, want one with %q", err, part)
		}
	}
}

func TestVersions(t *testing.T) {
	for text, want := range map[string]string{
		"3.9": "3.9.0", "2.1.1": "2.1.1", "0.10.2.2": "0.10.2.2", "0.11": "0.11.0.0",
		"": "", "4": "", "4.4.0.1": "", "../4.4": "", "latest": "",
	} {
		if _, full, err := parse(text); full != want || (err != nil) != (want == "") {
			t.Errorf("%q: got %q, %v, want %q", text, full, err, want)
		}
	}
	if v := (Version{3, 5, 2}); !v.AtLeast(2, 8) || !v.AtLeast(3, 5) || v.AtLeast(3, 6) || v.AtLeast(4, 0) {
		t.Errorf("%v is compared wrongly", v)
	}
}

func TestOpen(t *testing.T) {
	dir := t.TempDir()
	_, err := Open(dir)
	wantError(t, err, "no broker jar")
	want := []string{write(t, dir, "libs/kafka_2.13-4.4.0.jar", ""), write(t, dir, "libs/log4j-core-2.25.1.jar", "")}
	write(t, dir, "libs/kafka_2.13-4.4.0-test-sources.jar", "")
	write(t, dir, "libs/kafka_2.13-4.4.0.jar.asc", "")
	for _, folder := range []string{dir, filepath.Join(dir, "libs")} {
		if r, err := Open(folder); err != nil || r.Version != (Version{4, 4, 0}) || !r.Log4j2 || !slices.Equal(r.Jars, want) {
			t.Errorf("%s: %+v, %v", folder, r, err)
		}
	}
	write(t, dir, "libs/kafka_2.11-0.10.2.2.jar", "")
	_, err = Open(dir)
	wantError(t, err, "several")
}

func TestGetCachesOnlyCompleteDownloads(t *testing.T) {
	cache, bin := t.TempDir(), t.TempDir()
	t.Setenv("TRIAL_CACHE", cache)
	t.Setenv("PATH", bin)
	_, err := Get("3.9", nil)
	wantError(t, err, "install Maven")
	const download = `for a; do out=${a#*=}; done; mkdir "$out"; touch "$out/kafka_2.13-3.9.0.jar"`
	for output, want := range map[string]string{
		"Could not find artifact org.apache.kafka:kafka_2.13:jar:3.9.0 in central": "check the version",
		"Could not transfer artifact": "Could not transfer",
	} {
		script(t, bin, "mvn", download+"; echo '[ERROR] "+output+"'; exit 1")
		_, err = Get("3.9", nil)
		wantError(t, err, want)
	}
	get := func() {
		if r, err := Get("3.9", nil); err != nil || r.Version != (Version{3, 9, 0}) || r.Log4j2 {
			t.Errorf("%+v, %v", r, err)
		}
	}
	script(t, bin, "mvn", download)
	var all sync.WaitGroup
	for range 4 {
		all.Go(get)
	}
	all.Wait()
	t.Setenv("PATH", "")
	get()
	if left, _ := os.ReadDir(cache); len(left) != 1 {
		t.Errorf("the cache has %v", left)
	}
}

func TestTheFirstSuitableJDKIsChosen(t *testing.T) {
	dir := t.TempDir()
	write(t, dir, "17/release", "JAVA_VERSION=\"17.0.9\"\n")
	programs := []string{
		filepath.Join(dir, "missing"),
		script(t, dir, "17/bin/java", "exit 1"),
		script(t, dir, "8/bin/java", `echo 'openjdk full version "1.8.0_472-b08"' >&2`),
	}
	for v, want := range map[Version]int{{4, 4}: 17, {3, 0}: 17, {2, 8}: 8, {1, 1}: 8} {
		if jdk, err := chooseJDK(v, programs); err != nil || jdk.Major != want {
			t.Errorf("Kafka %v: %+v, %v, want JDK %d", v, jdk, err, want)
		}
	}
	t.Setenv("TRIAL_CACHE", dir)
	_, err := chooseJDK(Version{2, 1, 1}, programs[:2])
	wantError(t, err, "needs JDK 8 to 13", "found JDK 17 at", "jdk8 openjdk=8")
	t.Setenv("TRIAL_JAVA_HOME", filepath.Join(dir, "8"))
	t.Setenv("JAVA_HOME", filepath.Join(dir, "17"))
	if jdk, err := (&Release{Version: Version{3, 9}}).JDK(); err != nil || jdk.Major != 8 {
		t.Errorf("with TRIAL_JAVA_HOME: %+v, %v", jdk, err)
	}
}
