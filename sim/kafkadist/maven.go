package kafkadist

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"
)

// fetchLimit is the time limit for one download.
const fetchLimit = 15 * time.Minute

// Fetch returns the folder of the cache with the given name. If it is missing, Maven fills it with
// artifacts (GROUP:NAME:VERSION) and their dependencies. progress may be nil.
func Fetch(name string, artifacts []string, progress io.Writer) (string, error) {
	cache, err := CacheDir()
	if err != nil {
		return "", err
	}
	dir := filepath.Join(cache, name)
	if exists(dir) {
		return dir, nil
	}
	mvn, err := exec.LookPath("mvn")
	if err != nil {
		return "", errors.New("mvn is not in PATH: install Maven, which downloads the jars")
	}
	if err := os.MkdirAll(cache, 0o755); err != nil {
		return "", err
	}
	tmp, err := os.MkdirTemp(cache, "fetching-")
	if err != nil {
		return "", err
	}
	defer os.RemoveAll(tmp)
	if progress != nil {
		fmt.Fprintf(progress, "Maven downloads %s to %s, once\n", name, cache)
	}
	libs, err := runMaven(mvn, tmp, artifacts)
	if err == nil {
		err = os.Rename(libs, dir)
	}
	if err != nil && !exists(dir) { // another process may have finished first
		return "", err
	}
	return dir, nil
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}

// runMaven downloads artifacts to a new folder in tmp, and returns that folder.
func runMaven(mvn, tmp string, artifacts []string) (string, error) {
	project, libs := filepath.Join(tmp, "pom.xml"), filepath.Join(tmp, "libs")
	if err := os.WriteFile(project, []byte(pom(artifacts)), 0o644); err != nil {
		return "", err
	}
	ctx, cancel := context.WithTimeout(context.Background(), fetchLimit)
	defer cancel()
	cmd := exec.CommandContext(ctx, mvn, "-q", "-B", "-f", project, "dependency:copy-dependencies", "-DoutputDirectory="+libs)
	cmd.WaitDelay = time.Second
	out, err := cmd.CombinedOutput()
	switch {
	case err == nil:
		return libs, nil
	case ctx.Err() != nil:
		return "", fmt.Errorf("mvn did not finish in %v", fetchLimit)
	}
	return "", mavenError(string(out), artifacts, err)
}

// mavenError tells an unknown version from other failures, such as a missing network.
func mavenError(out string, artifacts []string, exit error) error {
	for _, a := range artifacts {
		i := strings.LastIndex(a, ":")
		jar := a[:i] + ":jar" + a[i:]
		for _, text := range []string{"Could not find artifact " + jar, "Failure to find " + jar, jar + " was not found"} {
			if strings.Contains(out, text) {
				return fmt.Errorf("the repository of Maven has no %s: check the version", a)
			}
		}
	}
	if _, rest, ok := strings.Cut(out, "[ERROR]"); ok {
		out = rest
	}
	first, _, _ := strings.Cut(strings.TrimSpace(out), "\n")
	return fmt.Errorf("mvn failed (%w): %.600s", exit, first)
}

// pom returns a project that depends on artifacts. It excludes Logback, which ZooKeeper would bring
// as a second logger.
func pom(artifacts []string) string {
	var b strings.Builder
	b.WriteString("<project><modelVersion>4.0.0</modelVersion><groupId>trial</groupId><artifactId>jars</artifactId><version>1</version><dependencies>\n")
	for _, a := range artifacts {
		group, rest, _ := strings.Cut(a, ":")
		name, version, _ := strings.Cut(rest, ":")
		fmt.Fprintf(&b, "<dependency><groupId>%s</groupId><artifactId>%s</artifactId><version>%s</version>", group, name, version)
		b.WriteString("<exclusions><exclusion><groupId>ch.qos.logback</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>\n")
	}
	b.WriteString("</dependencies></project>\n")
	return b.String()
}
